package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One version of a user.
 *
 * @param createdMillis tells it from an earlier user of the same name, whose connections must end
 * @param isEnabled whether it can log in; connections that have done so stay
 */
public record User(
    long createdMillis, boolean isEnabled, Passwords passwords, Permissions permissions) {
  public static final String DEFAULT_NAME = "default";

  /** The default user, until somebody changes it. */
  static final User DEFAULT = new User(0, true, Passwords.OF_SETTING, Permissions.ALL);

  static final User NOBODY = new User(0, false, Passwords.NONE, Permissions.NONE);

  private static final int FORMAT = DataFormat.USER.only();

  /** A user that cannot log in, and may do nothing. */
  static User created(long nowMillis, RuleContext context) {
    return new User(
        nowMillis, false, Passwords.NONE, new Permissions(List.of(Selector.empty(context))));
  }

  /** Applies one rule of ACL SETUSER. */
  User with(String rule, RuleContext context) throws RuleException {
    return switch (rule.toLowerCase(Locale.ROOT)) {
      case "on" -> new User(createdMillis, true, passwords, permissions);
      case "off" -> new User(createdMillis, false, passwords, permissions);
      case "nopass" -> with(Passwords.ANY);
      case "resetpass" -> with(Passwords.NONE);
      case "reset" -> created(createdMillis, context);
      // RESTORE checks every payload.
      case "", "sanitize-payload", "skip-sanitize-payload" -> this;
      default ->
          switch (rule.charAt(0)) {
            case '>', '#' ->
                with(passwords.given(context.settings().requirepass()).with(hashIn(rule)));
            case '<', '!' ->
                with(passwords.given(context.settings().requirepass()).without(hashIn(rule)));
            default ->
                new User(createdMillis, isEnabled, passwords, permissions.with(rule, context));
          };
    };
  }

  private static String hashIn(String rule) throws RuleException {
    String text = rule.substring(1);
    if (rule.charAt(0) == '>' || rule.charAt(0) == '<') {
      return Passwords.hashOf(text.getBytes(ISO_8859_1));
    } else if (!text.matches("[0-9a-f]{64}")) {
      throw new RuleException(
          "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
              + " characters");
    }
    return text;
  }

  User createdAt(long millis) {
    return new User(millis, isEnabled, passwords, permissions);
  }

  User with(Passwords others) {
    return new User(createdMillis, isEnabled, others, permissions);
  }

  /**
   * The user as it is kept under a name. A default user without a password, at a node without
   * {@code requirepass}, goes on following that setting: otherwise setting it later would protect
   * nothing.
   */
  User named(String name, AclSettings settings) {
    return name.equals(DEFAULT_NAME) && passwords.acceptAny() && settings.requirepass().acceptAny()
        ? with(Passwords.OF_SETTING)
        : this;
  }

  /** The user at a node with these settings. */
  public User at(AclSettings settings) {
    return with(passwords.given(settings.requirepass()));
  }

  /** Merges concurrent versions: only what both allow holds. */
  User intersection(User other, CommandCatalog catalog) {
    return new User(
        Math.max(createdMillis, other.createdMillis),
        isEnabled && other.isEnabled,
        passwords.intersection(other.passwords),
        permissions.rules().equals(other.permissions.rules())
            ? permissions
            : permissions.intersection(other.permissions, catalog));
  }

  boolean hasSameRules(User other) {
    return isEnabled == other.isEnabled
        && passwords.equals(other.passwords)
        && permissions.rules().equals(other.permissions.rules());
  }

  public List<String> flags() {
    String state = isEnabled ? "on" : "off";
    return passwords.acceptAny() ? List.of(state, "nopass") : List.of(state);
  }

  /** Its line in ACL LIST and in an ACL file. */
  public String line(String name) {
    List<String> words = new ArrayList<>(List.of("user", name));
    words.addAll(flags());
    passwords.hashes().forEach(hash -> words.add("#" + hash));
    words.addAll(permissions.rules());
    return String.join(" ", words);
  }

  byte[] encode() {
    return new ByteWriter()
        .writeByte(FORMAT)
        .writeLong(createdMillis)
        .writeBoolean(isEnabled)
        .writeString(passwords.kind().name())
        .writeList(passwords.hashes(), ByteWriter::writeString)
        .writeRaw(permissions.encoded())
        .finish();
  }

  /**
   * @throws MalformedException if the bytes are not from {@link #encode}
   */
  static User decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new MalformedException("a user of format " + format);
    }
    User user =
        new User(
            in.readLong(),
            in.readBoolean(),
            new Passwords(kindNamed(in.readString()), in.readList(ByteReader::readString)),
            Permissions.read(in));
    in.expectEnd();
    return user;
  }

  private static Passwords.Kind kindNamed(String name) {
    try {
      return Passwords.Kind.valueOf(name);
    } catch (IllegalArgumentException e) {
      throw new MalformedException("an unknown kind of passwords");
    }
  }

  /** Whether it has the rules of a default user that no command or file has changed. */
  public boolean isBuiltIn() {
    return hasSameRules(DEFAULT);
  }

  /** Whether anybody can log in as this user, at a node with this {@code requirepass}. */
  boolean isOpenAt(Passwords requirepass) {
    return isEnabled() && passwords().given(requirepass).acceptAny();
  }
}
