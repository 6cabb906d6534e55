package io.cartwheel.resp.acl;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes the cluster's users. A node in a minority makes the change too, so that a right can be
 * revoked there, and reports that it has not reached a majority. Safe for use by all threads;
 * callbacks run on any loop.
 */
public final class UserChanges {
  private final SystemDatabase system;
  private final UserStore store;
  private final Supplier<RuleContext> context;
  private final Clock clock;
  private final Supplier<@Nullable String> refusalToClose;

  /** Null at a member. */
  private final @Nullable GatewayLogins gateway;

  /**
   * How a change has ended; well if it has neither an error nor a failure.
   *
   * @param deleted how many users it has deleted
   * @param error one line without an error code
   */
  public record Outcome(int deleted, @Nullable String error, @Nullable Failure failure) {
    static Outcome refused(@Nullable String error) {
      return new Outcome(0, error, null);
    }
  }

  @FunctionalInterface
  private interface Edit {
    void apply(Draft draft) throws RuleException;
  }

  UserChanges(
      SystemDatabase system,
      UserStore store,
      Supplier<RuleContext> context,
      Clock clock,
      @Nullable GatewayLogins gateway,
      Supplier<@Nullable String> refusalToClose) {
    this.refusalToClose = refusalToClose;
    this.system = system;
    this.store = store;
    this.context = context;
    this.clock = clock;
    this.gateway = gateway;
  }

  /** ACL SETUSER: applies all of the rules, or none. */
  public void set(String name, List<String> words, Consumer<Outcome> done) {
    if (name.isEmpty() || !Words.isOne(name)) {
      done.accept(
          Outcome.refused("Usernames can't contain spaces or null characters, or be empty"));
      return;
    }
    RuleContext own = context.get();
    write(
        draft -> {
          RuleContext now =
              gateway != null && name.equals(User.DEFAULT_NAME)
                  ? gateway.withAgreedPassword(own)
                  : own;
          User user = draft.before.get(name);
          user = user != null ? user : User.created(clock.wallMillis(), now);
          for (String rule : Words.withSelectorsJoined(words)) {
            try {
              user = user.with(rule, now);
            } catch (RuleException e) {
              throw new RuleException(
                  "Error in ACL SETUSER modifier '" + rule + "': " + e.getMessage());
            }
          }
          draft.put.put(name, user.named(name, now.settings()));
        },
        done);
  }

  /** ACL DELUSER. A name that is unknown here is deleted too: a cut-off node may know it. */
  public void delete(List<String> names, Consumer<Outcome> done) {
    if (names.contains(User.DEFAULT_NAME)) {
      done.accept(Outcome.refused("The 'default' user cannot be removed"));
    } else {
      write(draft -> draft.deleted.addAll(names), done);
    }
  }

  /** ACL LOAD. A user that stays keeps its connections. */
  void replaceAll(Map<String, User> users, Consumer<Outcome> done) {
    if (gateway != null) {
      done.accept(
          Outcome.refused(
              "this is a gateway, whose aclfile is its own; send ACL LOAD to a member"));
      return;
    }
    long nowMillis = clock.wallMillis();
    write(
        draft -> {
          draft.put.put(User.DEFAULT_NAME, User.DEFAULT);
          users.forEach((name, user) -> {
            User before = draft.before.get(name);
            draft.put.put(
                name, user.createdAt(before == null ? nowMillis : before.createdMillis()));
          });
          draft.deleted.addAll(draft.before.keySet());
          draft.deleted.removeAll(draft.put.keySet());
        },
        done);
  }

  /**
   * CONFIG SET has changed {@code requirepass}. If the default user has passwords of its own, the
   * new one replaces them at all nodes; otherwise, and at a gateway, the setting is all there is to
   * change.
   */
  public void onRequirepassSet(Consumer<Outcome> done) {
    User known = store.usersOf(store.stored()).getOrDefault(User.DEFAULT_NAME, User.DEFAULT);
    if (gateway != null || known.passwords().kind() == Passwords.Kind.OF_SETTING) {
      done.accept(new Outcome(0, null, null));
      return;
    }
    AclSettings settings = context.get().settings();
    write(
        draft -> {
          User user = draft.before.getOrDefault(User.DEFAULT_NAME, User.DEFAULT);
          draft.put.put(
              User.DEFAULT_NAME,
              user.with(settings.requirepass()).named(User.DEFAULT_NAME, settings));
        },
        done);
  }

  private void write(Edit edit, Consumer<Outcome> done) {
    Draft draft = new Draft();
    system.writeEvenInMinority(
        contents -> draft.changesOf(edit, contents), result -> done.accept(draft.outcome(result)));
  }

  private void requireProtection(@Nullable User newDefault) throws RuleException {
    String refusal =
        newDefault == null || newDefault.isOpenAt(context.get().settings().requirepass())
            ? null
            : refusalToClose.get();
    if (refusal != null) {
      throw new RuleException(refusal);
    }
  }

  /** One change, from its edit to its outcome. On the system database's loop. */
  private final class Draft {
    final Map<String, User> before = new TreeMap<>();
    final Map<String, User> put = new TreeMap<>();
    final List<String> deleted = new ArrayList<>();
    private @Nullable Outcome refusal;

    List<Change> changesOf(Edit edit, Contents contents) {
      if (!system.hasCopy()) {
        // Whoever reaches a new node could otherwise plant users in the cluster that it joins.
        refusal = new Outcome(0, null, new Failure.NotReady("this node has not loaded the users"));
        return List.of();
      }
      StoredUsers stored = store.stored().after(contents);
      Map<String, User> all = new TreeMap<>();
      try {
        if (stored.isUnused()) {
          // The first change also stores the users of the ACL file, which it would otherwise end.
          all.putAll(gateway == null ? store.initial() : gateway.agreedFileUsers());
        }
        before.put(User.DEFAULT_NAME, User.DEFAULT);
        before.putAll(all);
        before.putAll(stored.users());
        edit.apply(this);
        requireProtection(put.get(User.DEFAULT_NAME));
      } catch (RuleException e) {
        refusal = Outcome.refused(e.getMessage());
        return List.of();
      }
      all.putAll(put);
      return stored.changing(all, deleted);
    }

    Outcome outcome(Result<Contents> result) {
      if (refusal != null) {
        return refusal;
      } else if (result.failure() != null) {
        return new Outcome(0, null, result.failure());
      }
      StoredUsers stored = store.stored().after(result.value());
      for (Map.Entry<String, User> written : put.entrySet()) {
        if (stored.overrules(written.getKey(), written.getValue())) {
          return Outcome.refused(
              ("user '" + written.getKey() + "' was changed at another node at the same time;")
                  + " only what both changes allow holds, so check it and repeat yours");
        }
      }
      return new Outcome(
          (int) deleted.stream().distinct().filter(before::containsKey).count(), null, null);
    }
  }
}
