package io.cartwheel.resp.push;

import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a command, a transaction or a script has read and written, for client tracking. As
 * in Redis, only read-only commands count as reads. For one thread at a time.
 */
public final class AccessedKeys {
  /** What has happened to a key. */
  public enum Access {
    NONE(0),
    READ(1),
    WRITTEN(2),
    /** Both, and a write came last. */
    WRITTEN_AFTER_READ(3),
    /** Both, and a read came last. */
    READ_AFTER_WRITE(4);

    /** Stands for it between nodes. */
    public final int code;

    Access(int code) {
      this.code = code;
    }

    boolean isRead() {
      return this != NONE && this != WRITTEN;
    }

    boolean isWritten() {
      return this != NONE && this != READ;
    }

    private Access then(Access later) {
      return switch (later) {
        case NONE -> this;
        case READ -> isWritten() ? READ_AFTER_WRITE : READ;
        case WRITTEN -> isRead() ? WRITTEN_AFTER_READ : WRITTEN;
        case WRITTEN_AFTER_READ, READ_AFTER_WRITE -> later;
      };
    }
  }

  private final Map<Key, Access> accesses = new LinkedHashMap<>(2);

  /** Adds an access that follows all earlier ones. */
  public void add(Key key, Access access) {
    accesses.merge(key, access, Access::then);
  }

  public void addAll(AccessedKeys later) {
    later.accesses.forEach(this::add);
  }

  /** Null if the key is not among them. */
  public @Nullable Access remove(Key key) {
    return accesses.remove(key);
  }

  public boolean isEmpty() {
    return accesses.isEmpty();
  }

  public List<Key> read() {
    return with(Access::isRead);
  }

  public List<Key> written() {
    return with(Access::isWritten);
  }

  List<Key> with(Predicate<Access> wanted) {
    List<Key> keys = new ArrayList<>(1);
    accesses.forEach((key, access) -> {
      if (wanted.test(access)) {
        keys.add(key);
      }
    });
    return keys;
  }
}
