package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data directory: its identity, the rules by which its rows were written, and what the node must
 * remember besides them. Its calls may wait for the disk. Safe for use by all threads.
 */
public final class NodeStore implements Memory {
  public static final Table ROWS = new Table("rows");
  public static final Table META = new Table("meta");

  /** Which rows are kept for which other nodes. */
  public static final Table HINTS = new Table("hints");

  /** The indexes of collections, in pages. */
  public static final Table PAGES = new Table("pages");

  /**
   * The keys that expire, by time, the eviction queues, and the summaries of a clean stop. All
   * derived from the rows, and rebuilt by a start that finds no {@linkplain SummaryStore mark}.
   */
  public static final Table EXPIRIES = new Table("expiries");

  /** The entries of the system database that every node holds. */
  public static final Table SYSTEM = new Table("system");

  /** The commit records of transactions that this node has witnessed, until they are delivered. */
  public static final Table RECORDS = new Table("records");

  /** The engine is opened with these. */
  public static final List<Table> TABLES =
      List.of(META, ROWS, HINTS, PAGES, EXPIRIES, SYSTEM, RECORDS);

  /**
   * What the tables may hold; a release refuses a later format. Format 2 adds keys outside database
   * 0, the system database and the records of transactions, and format 3 the marks of imported
   * rows. Each reads the earlier ones as they are.
   */
  private static final int FORMAT = DataFormat.TABLES.only();

  private static final String FORMAT_NAME = "directory/stored-format";

  private static final String IDENTITY_PREFIX = "directory/";
  private static final String DATA_ID = IDENTITY_PREFIX + "id";

  /** Stored once the node's replicas have held all they should. */
  private static final String FILLED = "filled";

  /** Mixed into the directory's id, after a salvage that has lost promises. */
  private static final String ID_SALT = "id-salt";

  private static final String SALVAGES = "salvages";

  private static final byte[] YES = {1};
  private static final Logger log = LoggerFactory.getLogger(NodeStore.class);

  private final StorageEngine engine;
  private final long dataId;

  private NodeStore(StorageEngine engine, long dataId) {
    this.engine = engine;
    this.dataId = dataId;
  }

  /**
   * Takes over an engine for this node. A fresh one is marked as ours; an old one must have been
   * written by the same rules. When this returns, whatever an earlier process left in the system's
   * buffers is on the disk.
   *
   * @param engine with the tables {@link #TABLES}
   * @param randomId supplies the id of a fresh directory
   * @throws StorageException if the directory has a later format, or another number of partitions
   *     or position hash; the message gives both values
   */
  public static NodeStore open(StorageEngine engine, int partitions, LongSupplier randomId) {
    NodeStore unchecked = new NodeStore(engine, 0);
    if (unchecked.format() > FORMAT) {
      unchecked.check("stored-format", FORMAT, "this version writes format");
    }
    unchecked.check("position-hash", Position.HASH_VERSION, "this version places keys by hash");
    unchecked.check("partitions", partitions, "cluster.partitions is");
    byte[] known = unchecked.get(DATA_ID);
    long dataId = known == null ? randomId.getAsLong() : number(DATA_ID, known);
    if (known == null) {
      try (WriteBatch batch = engine.newBatch()) {
        put(batch, FORMAT_NAME, bytes(FORMAT));
        put(batch, IDENTITY_PREFIX + "position-hash", bytes(Position.HASH_VERSION));
        put(batch, IDENTITY_PREFIX + "partitions", bytes(partitions));
        put(batch, DATA_ID, bytes(dataId));
        engine.write(batch, Durability.SYNCED);
      }
    } else {
      engine.sync();
    }
    return new NodeStore(engine, dataId);
  }

  /**
   * Makes earlier releases refuse the directory. To be called once the start can no longer be
   * refused, and before any row is written.
   */
  public void raiseFormat() {
    if (format() < FORMAT) {
      try (WriteBatch batch = engine.newBatch()) {
        put(batch, FORMAT_NAME, bytes(FORMAT));
        engine.write(batch, Durability.SYNCED);
      }
    }
  }

  private long format() {
    byte[] stored = get(FORMAT_NAME);
    return stored == null ? FORMAT : number(FORMAT_NAME, stored);
  }

  /** What a directory remembers, without any check or change; for reading before {@link #open}. */
  public static NodeStore peek(StorageEngine engine) {
    return new NodeStore(engine, 0);
  }

  /** The random id of this directory; a node that comes back with another one has lost its disk. */
  public long dataId() {
    return dataId;
  }

  @Override
  public byte @Nullable [] get(String name) {
    return engine.get(META, name.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void put(String name, byte[] value) {
    if (name.startsWith(IDENTITY_PREFIX)) {
      throw new IllegalArgumentException(name + " is fixed when the directory is made");
    }
    try (WriteBatch batch = engine.newBatch()) {
      put(batch, name, value);
      engine.write(batch, Durability.SYNCED);
    }
  }

  @Override
  public boolean tryPut(String name, byte[] value) {
    try {
      put(name, value);
      return true;
    } catch (UnavailableException e) {
      return false;
    }
  }

  /** The values of {@link #RECORDS}, in order of their keys. */
  public List<byte[]> recordChunks() {
    List<byte[]> chunks = new ArrayList<>();
    try (StorageIterator all = engine.iterate(RECORDS, null, null)) {
      while (all.next()) {
        chunks.add(all.value());
      }
    }
    return chunks;
  }

  /** Whether this node's replicas have ever held all they should: not in a new directory. */
  public boolean isFilled() {
    return get(FILLED) != null;
  }

  /** The replicas hold all they should: remembers it, if the disk takes it. */
  public void onFilled() {
    try {
      put(FILLED, YES);
    } catch (StorageException failed) {
      // The next start asks for everything again. If the disk is broken, the next commit of rows
      // finds out.
      log.warn("cannot remember that all rows are here: {}", failed.getMessage());
    }
  }

  /** Adds to a batch that the replicas no longer hold all they should. */
  public void markUnfilled(WriteBatch batch) {
    batch.delete(META, FILLED.getBytes(StandardCharsets.UTF_8));
  }

  /** 0 in a new directory. */
  public int storedPartitions() {
    return (int) numberOrZero(IDENTITY_PREFIX + "partitions");
  }

  /** Adds to a batch that the peers are to take this directory for another one. */
  public void renewId(WriteBatch batch, long random) {
    put(batch, ID_SALT, bytes(random));
  }

  /** What {@link #renewId} has last been given; 0 if it has never been called. */
  public long idSalt() {
    return numberOrZero(ID_SALT);
  }

  /** How often this directory has been salvaged. */
  public long salvages() {
    return numberOrZero(SALVAGES);
  }

  public void countSalvage(WriteBatch batch) {
    put(batch, SALVAGES, bytes(salvages() + 1));
  }

  private long numberOrZero(String name) {
    byte[] stored = get(name);
    return stored == null ? 0 : number(name, stored);
  }

  private void check(String name, long ours, String oursIs) {
    byte[] stored = get(IDENTITY_PREFIX + name);
    if (stored != null && number(name, stored) != ours) {
      throw new StorageException(
          String.format(
              "the data directory was written with %s %d, but %s %d: start with the old one, or"
                  + " with an empty directory",
              name, number(name, stored), oursIs, ours));
    }
  }

  private static void put(WriteBatch batch, String name, byte[] value) {
    batch.put(META, name.getBytes(StandardCharsets.UTF_8), value);
  }

  private static byte[] bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private static long number(String name, byte[] stored) {
    if (stored.length != Long.BYTES) {
      throw new StorageException("the data directory is damaged: " + name + " is not a number");
    }
    return ByteBuffer.wrap(stored).getLong();
  }
}
