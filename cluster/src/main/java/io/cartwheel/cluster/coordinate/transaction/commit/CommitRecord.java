package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionFormats;
import io.cartwheel.cluster.message.TransactionMessages.OwnedShare;
import io.cartwheel.cluster.message.TransactionMessages.Slice;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.ring.QuorumPolicy;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The redo record of a batch: all its new rows, by their owners. Rows are merged, so delivering a
 * record twice does no harm. For one thread.
 */
public final class CommitRecord {
  private static final int TINY_BYTES = 16 << 10;

  /**
   * The locked keys of one partition that have the same owners.
   *
   * @param w how many of these must have the rows
   * @param slices at least one; without rows if the keys were only read
   */
  record Share(int partition, int w, List<Slice> slices) {
    int copies() {
      return slices.get(0).copies();
    }

    /** The highest level among the keys that it changes. */
    Consistency consistency(Keyspaces keyspaces) {
      return keyspaces.consistencyOf(slices.stream().flatMap(Slice::entries).toList());
    }

    boolean hasStrictKey(Keyspaces keyspaces) {
      return !keyspaces.strict().isEmpty()
          && slices.stream().flatMap(Slice::entries).anyMatch(keyspaces::isStrict);
    }

    /**
     * The write quorum among the partition's present owners. A lower N takes owners away, and W of
     * the rest could be all of them: then one failed node would leave the transaction in doubt.
     */
    Quorum quorum(Keyspaces keyspaces, Owners owners) {
      int left = owners.copies();
      int former = Math.min(copies(), left + owners.fallbacks().size());
      Quorum recorded = QuorumPolicy.recorded(w, left);
      if (left == former) {
        return recorded;
      }
      return slices.stream()
          .flatMap(Slice::entries)
          .map(keyspaces::of)
          .map(keyspace ->
              keyspace.n() < copies()
                  ? keyspace.quorums(left).recordedUnderHigherN(w, former, left)
                  : recorded)
          .reduce(Quorum::and)
          .orElse(recorded);
    }

    long largestSliceBytes() {
      long bytes = 0;
      for (int i = 0; i < slices.size(); i++) {
        bytes = Math.max(bytes, slices.get(i).sizeBytes());
      }
      return bytes;
    }

    /** The most that an owner holds to merge one of its slices. */
    long largestMergeBytes() {
      long bytes = 0;
      for (int i = 0; i < slices.size(); i++) {
        bytes = Math.max(bytes, slices.get(i).mergedBytes());
      }
      return bytes;
    }

    boolean hasRows() {
      return !slices.get(0).isEmpty();
    }
  }

  private record Part(Share share, Slice slice) {}

  /** Collects a record key by key. */
  public static final class Builder {
    private record ShareId(int partition, int copies) {}

    /** Takes the writes of one share. */
    public static final class Open {
      private record Writes(List<KeyedRow> rows, List<PackSwap> swaps) {}

      private final List<Writes> slices = new ArrayList<>(1);
      private final Threshold sliceBytes;
      private long lastBytes;
      private int w;
      private @Nullable NodeName coordinator;

      private Open(Threshold sliceBytes) {
        this.sliceBytes = sliceBytes;
      }

      /** Adds a new row; a key's head comes first. */
      public void add(EntryId entry, Row row) {
        add(new KeyedRow(entry, row));
      }

      public void add(KeyedRow row) {
        sliceFor(row.mergedBytes()).rows.add(row);
      }

      public void add(PackSwap swap) {
        sliceFor(swap.sizeBytes()).swaps.add(swap);
      }

      private Writes sliceFor(long bytes) {
        if (slices.isEmpty() || sliceBytes.isReachedBy(lastBytes)) {
          slices.add(new Writes(new ArrayList<>(), new ArrayList<>()));
          lastBytes = 0;
        }
        lastBytes += bytes;
        return slices.get(slices.size() - 1);
      }

      private List<Slice> build(int copies, boolean isRemoval) {
        if (slices.isEmpty()) {
          return List.of(new Slice(copies, coordinator, List.of(), List.of(), true));
        }
        List<Slice> built = new ArrayList<>(slices.size());
        for (Writes writes : slices) {
          boolean isLast = built.size() == slices.size() - 1;
          built.add(
              new Slice(
                  copies,
                  coordinator,
                  writes.rows,
                  writes.swaps,
                  isLast,
                  /* isSynced= */ false,
                  isRemoval));
        }
        return built;
      }
    }

    private final Map<ShareId, Open> shares = new LinkedHashMap<>();
    private final Thresholds<ClusterThreshold> thresholds;

    public Builder(Thresholds<ClusterThreshold> thresholds) {
      this.thresholds = thresholds;
    }

    /**
     * Adds a key that is locked, or may be.
     *
     * @param coordinator that was asked for its lock
     * @return takes the key's writes
     */
    public Open add(KeyReplicas key, NodeName coordinator, Quorum w) {
      Open share =
          shares.computeIfAbsent(
              new ShareId(key.partition(), key.keyspace().n()),
              id -> new Open(thresholds.get(ClusterThreshold.COMMIT_SLICE_BYTES)));
      share.w = Math.max(share.w, w.size());
      if (!coordinator.equals(key.owners().first())) {
        share.coordinator = coordinator;
      }
      return share;
    }

    /** The number of steps in which all owners together merge one copy of the rows. */
    public int slicesWithRows() {
      return shares.values().stream().mapToInt(share -> share.slices.size()).sum();
    }

    /** Whether some owner merges its share in several steps. */
    public boolean hasSlicedShare() {
      return shares.values().stream().anyMatch(share -> share.slices.size() > 1);
    }

    public CommitRecord build() {
      return build(false);
    }

    /**
     * @param isRemoval as in a {@link Slice}
     */
    public CommitRecord build(boolean isRemoval) {
      List<Share> built = new ArrayList<>(shares.size());
      shares.forEach((id, share) ->
          built.add(new Share(id.partition, share.w, share.build(id.copies, isRemoval))));
      return new CommitRecord(built, thresholds);
    }
  }

  private final List<Share> shares;
  private final List<List<Part>> chunks = new ArrayList<>();
  private int sharesWithRows;
  private int encodedIndex = -1;
  private byte[] encoded = {};

  /** Where each part begins in the encoded chunk. */
  private int[] offsets = {};

  private CommitRecord(List<Share> shares, Thresholds<ClusterThreshold> thresholds) {
    this.shares = shares;
    for (Share share : shares) {
      sharesWithRows += share.hasRows() ? 1 : 0;
    }
    if (sharesWithRows == 0) {
      return;
    }
    Threshold chunkBytes = thresholds.get(ClusterThreshold.COMMIT_CHUNK_BYTES);
    long bytes = 0;
    for (Share share : shares) {
      for (Slice slice : share.slices) {
        if (chunks.isEmpty() || chunkBytes.isReachedBy(bytes)) {
          chunks.add(new ArrayList<>());
          bytes = 0;
        }
        chunks.get(chunks.size() - 1).add(new Part(share, slice));
        bytes += slice.sizeBytes();
      }
    }
  }

  /** Reads what {@link #chunk} has written. */
  static CommitRecord decode(List<byte[]> chunks) {
    List<Share> shares = new ArrayList<>();
    List<Slice> slices = new ArrayList<>();
    for (byte[] chunk : chunks) {
      for (ByteReader in = new ByteReader(chunk); in.remaining() > 0; ) {
        int partition = in.readVarint(Position.SLOTS - 1);
        int w = in.readVarint(Integer.MAX_VALUE);
        Slice slice = TransactionFormats.readSlice(in);
        slices.add(slice);
        if (slice.isLast()) {
          shares.add(new Share(partition, w, slices));
          slices = new ArrayList<>();
        }
      }
    }
    return new CommitRecord(shares, ClusterThreshold.STANDARD);
  }

  /**
   * Reads some shares of a record that is one chunk, and has one slice for each share.
   *
   * @param wanted in the record's order
   * @return nothing if the record lacks one of them
   */
  static List<BulkMessages.Part> readParts(byte[] chunk, List<OwnedShare> wanted) {
    List<BulkMessages.Part> parts = new ArrayList<>(wanted.size());
    ByteReader in = new ByteReader(chunk);
    for (int index = 0; in.remaining() > 0 && parts.size() < wanted.size(); index++) {
      OwnedShare next = wanted.get(parts.size());
      if (next.offset() > in.position()) {
        in.skip(next.offset() - in.position());
        index = next.index();
      }
      int partition = in.readVarint(Position.SLOTS - 1);
      in.readVarint(Integer.MAX_VALUE);
      Slice slice = TransactionFormats.readSlice(in);
      if (index == next.index()) {
        parts.add(new BulkMessages.Part(partition, next.epoch(), slice));
      }
    }
    return parts.size() == wanted.size() ? parts : List.of();
  }

  /** Whether {@link #readParts} can read it. */
  public boolean isSmall() {
    return chunks.size() == 1 && chunks.get(0).size() == shares.size();
  }

  /** Whether a witness can merge all its shares at once: each patch needs its whole string. */
  public boolean isMergedAtOnce() {
    int patched = 0;
    for (Share share : shares) {
      patched += share.slices.get(0).hasPatches() ? 1 : 0;
    }
    return isSmall() && patched <= 1;
  }

  /** Whether it takes too little of a witness's memory to make another record wait. */
  boolean isTiny() {
    return isSmall() && sizeBytes() <= TINY_BYTES;
  }

  long sizeBytes() {
    long bytes = 0;
    for (List<Part> chunk : chunks) {
      for (Part part : chunk) {
        bytes += part.slice.sizeBytes();
      }
    }
    return bytes;
  }

  /** The same rows, which their owners confirm only once they are on the disk. */
  public CommitRecord synced(Thresholds<ClusterThreshold> thresholds) {
    List<Share> synced = new ArrayList<>(shares.size());
    for (Share share : shares) {
      List<Slice> slices = share.slices.stream().map(Slice::syncedIfLast).toList();
      synced.add(new Share(share.partition, share.w, slices));
    }
    return new CommitRecord(synced, thresholds);
  }

  List<Share> shares() {
    return shares;
  }

  int sharesWithRows() {
    return sharesWithRows;
  }

  public boolean hasRows() {
    return !chunks.isEmpty();
  }

  /** In how many pieces it travels and is stored; 0 if it has no rows. */
  int chunkCount() {
    return chunks.size();
  }

  /** Whether a record may have to wait for a witness's overdraft though the cluster is healthy. */
  static boolean isLarge(int chunkCount, int chunkBytes) {
    return chunkCount > 1 || chunkBytes > ByteBudget.SMALL_BYTES;
  }

  /** The latest chunk is kept, because its receivers usually want it one after the other. */
  byte[] chunk(int index) {
    if (index != encodedIndex && hasRows()) {
      encoded = encode(index);
      encodedIndex = index;
    }
    return encoded;
  }

  /** Where a share begins in a record that {@link #isSmall}. */
  int offsetOf(int share) {
    chunk(0);
    return offsets[share];
  }

  private byte[] encode(int index) {
    long bytes = 0;
    for (Part part : chunks.get(index)) {
      bytes += part.slice.sizeBytes();
    }
    ByteWriter out =
        new ByteWriter((int) Math.min(bytes, ClusterThreshold.COMMIT_CHUNK_BYTES.standard()));
    offsets = new int[chunks.get(index).size()];
    for (int i = 0; i < offsets.length; i++) {
      Part part = chunks.get(index).get(i);
      offsets[i] = out.size();
      TransactionFormats.writeSlice(
          out.writeVarint(part.share.partition).writeVarint(part.share.w), part.slice);
    }
    return out.finish();
  }
}
