package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;

/**
 * One of the linked clusters, as the system database lists it.
 *
 * @param id its cluster id
 * @param number the lowest that no site had when it was added
 * @param addedTime hybrid time, which orders the sites
 * @param seeds the site ports of some of its nodes
 */
public record Site(
    long id, String name, int number, long addedTime, State state, List<String> seeds) {
  static final String PREFIX = "sites/member/";

  /** A site only moves forward, so the later state wins a conflict. The names are stored. */
  public enum State {
    /** It receives the others' data, and serves no clients. */
    JOINING,
    /** It serves reads and writes. */
    ACTIVE,
    /** It refuses writes, and ships its last rows. */
    LEAVING,
    /** The others have all its writes. */
    DRAINED,
    /** Its id is refused for good. */
    REMOVED
  }

  /** Whether a text can name a site, in commands, metrics and the names of links. */
  public static boolean isValidName(String name) {
    return name.matches("[a-z][a-z0-9-]{0,31}") && !name.equals("none");
  }

  Site at(List<String> otherSeeds) {
    return new Site(id, name, number, addedTime, state, otherSeeds);
  }

  Site in(State next) {
    return new Site(id, name, number, addedTime, next, seeds);
  }

  String entryName() {
    return PREFIX + ClusterIdentity.text(id);
  }

  SystemDatabase.Change toChange() {
    ByteWriter out =
        new ByteWriter().writeLong(id).writeString(name).writeByte(number).writeLong(addedTime);
    out.writeString(state.name()).writeList(seeds, ByteWriter::writeString);
    return new SystemDatabase.Change.Put(entryName(), out.toByteArray());
  }

  static Site decode(byte[] value) {
    ByteReader in = new ByteReader(value);
    return new Site(
        in.readLong(),
        in.readString(),
        in.readByte(),
        in.readLong(),
        State.valueOf(in.readString()),
        in.readList(ByteReader::readString));
  }
}
