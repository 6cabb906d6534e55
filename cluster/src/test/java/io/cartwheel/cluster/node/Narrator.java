package io.cartwheel.cluster.node;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.BulkReadMessages;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.FetchMessages;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.WriteBatch.Operation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells what nodes do, in lines that a person can follow. A row is its context and its siblings,
 * {@code {a2 b1} b1=book}: the first two writes of actor a and the first of b are known, and what
 * b's first one wrote is there. Actors get letters in the order in which they appear.
 */
final class Narrator {
  private final List<String> lines = new ArrayList<>();
  private final Map<Long, String> actors = new HashMap<>();
  private boolean tellsExchanges;

  void clear() {
    lines.clear();
  }

  List<String> lines() {
    return List.copyOf(lines);
  }

  void add(String line) {
    lines.add(line);
  }

  /** Also what nodes say to compare their rows. */
  void tellExchanges() {
    tellsExchanges = true;
  }

  void onSent(NodeName from, NodeName to, Message message, boolean arrives) {
    boolean isExchange = message.getClass().getSimpleName().contains("Compare");
    boolean isAboutLinks =
        message instanceof Control
            || message instanceof EventMessages.LinkState
            || message instanceof EventMessages.Notified;
    if (!isAboutLinks && (tellsExchanges || !isExchange)) {
      add(from + " > " + to + "  " + words(message) + (arrives ? "" : "  (lost)"));
    }
  }

  void onStored(NodeName at, List<Operation> operations) {
    for (Operation operation : operations) {
      if (operation.table().equals(RowProbe.ROWS)) {
        String key = TestUpdates.text(RowProbe.key(operation.key()));
        Row row = RowProbe.row(operation.value()).row();
        add(at + (row.isEmpty() ? " forgets " + key : " stores " + key + " " + words(row)));
      } else if (operation.table().equals(RowProbe.HINTS)) {
        String hint = RowProbe.hint(operation.key());
        add(at + (operation.value() == null ? " no longer keeps " : " keeps ") + hint);
      } else if (operation.table().equals(NodeStore.RECORDS)) {
        add(at + " " + recordWords(operation.key(), operation.value()));
      }
    }
  }

  private static String recordWords(byte[] name, byte[] stored) {
    if (stored == null) {
      boolean isPromise = ByteBuffer.wrap(name).getLong(Long.BYTES) == -1;
      return isPromise ? "deletes the lock" : "deletes the commit record";
    }
    return Promise.isOne(stored)
        ? "stores a " + Promise.decode(stored).kind().name().toLowerCase(java.util.Locale.ROOT)
        : "stores the commit record";
  }

  private String words(Message message) {
    return switch (message) {
      case ForwardMessages.Forward forward -> {
        String key = TestUpdates.text(forward.entries().get(0).key());
        String update = TestUpdates.text(forward.update());
        yield (update.startsWith("SET ")
                ? "set " + key + " " + update.substring("SET ".length())
                : "delete " + key)
            + (forward.write().retry() ? ", once more" : "");
      }
      case ForwardMessages.Forwarded answer ->
          answer.outcome() == ForwardMessages.Forwarded.Outcome.DONE
              ? "written"
              : "not written: " + answer.outcome();
      case ReadMessages.ReadRow asked ->
          "read "
              + TestUpdates.text(asked.entry().key())
              + (asked.versionsOnly() ? ", versions" : "");
      case ReadMessages.RowRead read ->
          "it is " + words(read.row()) + (read.current() ? "" : ", perhaps not current");
      case ReadMessages.CheckRow check -> {
        String only = check.counter() == 0 ? "nothing" : dot(check.actor(), check.counter());
        yield "is " + TestUpdates.text(check.entry().key()) + " " + only + "?";
      }
      case ReadMessages.RowChecked checked -> checked.same() ? "yes" : "no";
      case MergeMessages.Merge merge ->
          "merge "
              + TestUpdates.text(merge.entry().key())
              + " "
              + words(merge.row())
              + (merge.hintFor() == null ? "" : ", and keep it for " + merge.hintFor())
              + (merge.passesOver() ? ", which has passed owners over" : "")
              + (merge.replies().isEmpty() ? "" : ", then it is written");
      case MergeMessages.Merged merged ->
          "merged"
              + (merged.held().isEmpty() ? "" : ", beside " + words(merged.held()))
              + (merged.current() ? "" : ", perhaps not current");
      case MergeMessages.PassedOver _ -> "a write has passed you over";
      default -> transactionWords(message);
    };
  }

  private String transactionWords(Message message) {
    return switch (message) {
      case TransactionMessages.Open open -> "lock and fetch " + text(open.key());
      case TransactionMessages.Granted granted ->
          "locked, it is "
              + words(granted.head())
              + ", write "
              + dot(granted.dot().actor(), granted.dot().counter());
      case BulkMessages.LockAll all ->
          "lock " + join(all.claims().stream().map(claim -> text(claim.key())));
      case BulkMessages.LockedAll all -> join(all.results().stream().map(Narrator::words));
      case BulkReadMessages.ReadAll all ->
          join(
              all.keys().stream()
                  .map(one -> "read " + text(one.key()) + (one.wantsContent() ? "" : ", digest")));
      case BulkReadMessages.Answers all -> join(all.answers().stream().map(this::words));
      case FetchMessages.LockAndFetch all ->
          join(
              all.claims().stream()
                  .map(one ->
                      (one.wantsKey() ? "lock and fetch " : "lock ") + text(one.claim().key())));
      case FetchMessages.LockedAndFetched all ->
          join(all.results().stream().map(one -> words(one)));
      case TransactionMessages.StoreRecord record ->
          "store the commit record" + (record.merge() == null ? "" : ", then merge its rows");
      case TransactionMessages.Apply apply -> words(apply.slice());
      case BulkMessages.AppliedAll all -> all.refused().isEmpty() ? "merged" : "not merged";
      case TransactionMessages.Inquire inquiry ->
          inquiry.fences()
              ? "deliver the commit record, or fence it"
              : "are you at work on the transaction?";
      case TransactionMessages.Verdict verdict -> verdict.yes() ? "yes" : "no";
      case TransactionMessages.ForgetRecord _ -> "forget the commit record";
      default -> unfold(message.getClass().getSimpleName());
    };
  }

  private String words(BulkReadMessages.Answer answer) {
    if (answer.status() != BulkReadMessages.Status.FOUND) {
      return "no answer: " + answer.status();
    }
    return answer.row().isEmpty() ? "a digest" : "it is " + words(answer.row());
  }

  private String words(FetchMessages.FetchResult fetched) {
    FetchMessages.Content content = fetched.content();
    if (content instanceof FetchMessages.PlainRow plain) {
      return "locked, it is "
          + words(plain.row())
          + ", write "
          + dot(plain.dot().actor(), plain.dot().counter());
    }
    return content instanceof FetchMessages.NoContent
        ? words(fetched.result())
        : "locked, with its rows";
  }

  private static String words(BulkMessages.ClaimResult result) {
    return result.status() == BulkMessages.Status.HELD
        ? "locked, with a digest"
        : "not locked: " + result.status();
  }

  private String words(TransactionMessages.Slice slice) {
    Stream<String> merges =
        slice.allRows().stream().map(one -> "merge " + text(one.entry()) + " " + words(one.row()));
    return join(Stream.concat(merges, slice.isLast() ? Stream.of("unlock") : Stream.empty()));
  }

  private static String text(EntryId entry) {
    return TestUpdates.text(entry.key());
  }

  private static String join(Stream<String> parts) {
    return parts.collect(Collectors.joining(", "));
  }

  /** {@code CompareRoots} as {@code compare roots}. */
  private static String unfold(String typeName) {
    return typeName.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(java.util.Locale.ROOT);
  }

  private String words(Row row) {
    if (row.isEmpty()) {
      return "nothing";
    }
    StringBuilder text = new StringBuilder("{");
    VersionVector context = row.context();
    for (int i = 0; i < context.size(); i++) {
      text.append(i == 0 ? "" : " ").append(dot(context.actorAt(i), context.counterAt(i)));
    }
    text.append('}');
    for (Sibling sibling : row.siblings()) {
      text.append(' ').append(dot(sibling.actor(), sibling.counter())).append(words(sibling));
    }
    return text.toString();
  }

  private static String words(Sibling sibling) {
    return switch (sibling.form()) {
      case OMITTED -> "";
      case VALUE -> "=" + TestUpdates.text(sibling.value());
      case STRIPPED -> " expired";
      case TOMBSTONE -> " deleted";
    };
  }

  private String dot(long actor, long counter) {
    return actors.computeIfAbsent(actor, a -> String.valueOf((char) ('a' + actors.size())))
        + counter;
  }
}
