package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.resp.push.AccessedKeys;
import io.cartwheel.resp.push.AccessedKeys.Access;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the last run of a script has done, for the statistics, the slow log and client tracking. It
 * comes back with the script's result, wherever that has run.
 *
 * @param micros from the run's beginning to its end
 * @param commands one for each name
 * @param slowCommands the oldest first
 * @param declared the access to each of the script's KEYS; empty unless its client tracks
 * @param undeclared null for none. Such a script runs at its client's node, so they never travel
 */
public record ScriptReport(
    long micros,
    List<Tally> commands,
    List<SlowCommand> slowCommands,
    List<Access> declared,
    @Nullable AccessedKeys undeclared) {
  /** More than a number or a length takes. */
  private static final int FIELD_BYTES = 10;

  /** All calls of one command. */
  public record Tally(String name, long calls, long failed, long micros) {}

  /** A call that belongs in the slow log, with its abridged words. */
  public record SlowCommand(List<byte[]> words, long micros) {}

  /**
   * Adds the script's accesses.
   *
   * @param keys its KEYS
   */
  public void addKeysTo(AccessedKeys accessed, List<Key> keys) {
    for (int k = 0; k < declared.size(); k++) {
      accessed.add(keys.get(k), declared.get(k));
    }
    if (undeclared != null) {
      accessed.addAll(undeclared);
    }
  }

  long sizeBytes() {
    long bytes = 4L * FIELD_BYTES + declared.size();
    for (Tally command : commands) {
      bytes += 4L * FIELD_BYTES + command.name.length();
    }
    for (SlowCommand slow : slowCommands) {
      bytes += 2L * FIELD_BYTES;
      for (byte[] word : slow.words) {
        bytes += FIELD_BYTES + word.length;
      }
    }
    return bytes;
  }

  ByteWriter write(ByteWriter out) {
    return out.writeVarint(micros)
        .writeList(
            commands,
            (to, command) ->
                to.writeString(command.name)
                    .writeVarint(command.calls)
                    .writeVarint(command.failed)
                    .writeVarint(command.micros))
        .writeList(
            slowCommands,
            (to, slow) -> to.writeList(slow.words, ByteWriter::writeBytes).writeVarint(slow.micros))
        .writeList(declared, (to, access) -> to.writeByte(access.code));
  }

  static ScriptReport read(ByteReader in) {
    return new ScriptReport(
        in.readVarint(),
        in.readList(one ->
            new Tally(one.readString(), one.readVarint(), one.readVarint(), one.readVarint())),
        in.readList(one -> new SlowCommand(one.readList(ByteReader::readBytes), one.readVarint())),
        in.readList(one -> accessOf(one.readByte())),
        null);
  }

  private static Access accessOf(int code) {
    for (Access access : Access.values()) {
      if (access.code == code) {
        return access;
      }
    }
    throw new MalformedException("an access of the kind " + code);
  }
}
