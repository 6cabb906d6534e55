package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.server.backup.Segment.Boundary;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a backup consists of: lines of text, of which the last is the checksum of the others. The
 * list of segments is streamed, never kept in memory.
 *
 * @param id the backup's name in its repository
 * @param file a local copy
 * @param clusterId empty in a backup of release 1.0.0
 * @param largest the greatest of each size among its keys; null in a backup of 1.6.0 or earlier
 * @param drop null if the backup is good
 * @param definitions the chunk with the {@link ClusterDefinitions}
 * @param bytes of all its chunks
 */
public record Manifest(
    String id,
    Path file,
    String clusterId,
    Facts facts,
    @Nullable KeySizes largest,
    @Nullable KeyDrop drop,
    Chunk definitions,
    long segments,
    long bytes) {
  private static final int NEWEST_FORMAT = DataFormat.BACKUP.at(DataFormat.SUPPORTED.newest());
  private static final String HEADER = "cartwheel-backup ";
  private static final String CHECKSUM = "sha256 ";

  /** A segment of format 1, which is one chunk. */
  private static final String CHUNK = "chunk ";

  private static final String SEGMENT = "segment ";
  private static final Pattern CHUNK_FIELDS = Pattern.compile("([0-9a-f]{64}) (\\d{1,10})");

  /**
   * @param time of the snapshot
   * @param absentNodes the members that took no part, between commas
   * @param pauseMillis for how long writes were held
   * @param keys how many each database has
   * @param addedBytes of the chunks that no earlier backup had
   */
  public record Facts(
      Instant time,
      String clusterName,
      int clusterVersion,
      String absentNodes,
      long pauseMillis,
      SortedMap<Integer, Long> keys,
      long addedBytes) {
    public long allKeys() {
      return keys.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  /** The manifest is intact, but this release cannot read it. */
  static final class LaterReleaseException extends IOException {
    LaterReleaseException(String problem) {
      super(problem + "; use the release that wrote it");
    }
  }

  @FunctionalInterface
  interface Visitor<T> {
    void visit(long segmentIndex, T item) throws IOException;
  }

  /** A cursor over the segments, in order. */
  static final class Segments implements Closeable {
    private final BufferedReader lines;
    private final int format;
    private @Nullable Segment next;

    private Segments(BufferedReader lines, int format) {
      this.lines = lines;
      this.format = format;
    }

    boolean hasNext() throws IOException {
      while (next == null) {
        String line = lines.readLine();
        if (line == null) {
          return false;
        }
        next = segment(format, line);
      }
      return true;
    }

    /** Only after {@link #hasNext}. */
    Segment peek() {
      return Objects.requireNonNull(next);
    }

    Segment next() {
      Segment taken = peek();
      next = null;
      return taken;
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }

  /** Writes a manifest while the chunks are being made. */
  static final class Writer implements Closeable {
    private final FileChannel file;
    private final int format;
    private final MessageDigest digest = Chunk.newDigest();
    private final OutputStream out;

    Writer(FileChannel file, int format) throws IOException {
      this.file = file;
      this.format = format;
      this.out =
          new DigestOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)), digest);
      line(HEADER + format);
    }

    int format() {
      return format;
    }

    void add(Segment segment) throws IOException {
      String chunks = segment.chunks().stream().map(Writer::text).collect(Collectors.joining(","));
      Boundary start = segment.start();
      line(
          SEGMENT
              + "%x %x %s %s"
                  .formatted(start.position(), start.hash(), segment.contentBytes(), chunks));
    }

    private static String text(Chunk chunk) {
      return chunk.sha256() + " " + chunk.bytes();
    }

    void finish(
        String clusterId, Facts facts, KeySizes largest, @Nullable KeyDrop drop, Chunk definitions)
        throws IOException {
      line("definitions " + text(definitions));
      line("cluster-id " + clusterId);
      line("time " + facts.time);
      line("cluster-name " + URLEncoder.encode(facts.clusterName, StandardCharsets.UTF_8));
      line("cluster-version " + facts.clusterVersion);
      line("absent-nodes " + facts.absentNodes);
      line("pause-ms " + facts.pauseMillis);
      line("added-bytes " + facts.addedBytes);
      line("largest " + largest.text());
      if (drop != null) {
        line("last-good " + drop.text());
      }
      for (Map.Entry<Integer, Long> database : facts.keys.entrySet()) {
        line("keys " + database.getKey() + " " + database.getValue());
      }
      line(CHECKSUM + HexFormat.of().formatHex(digest.digest()));
      out.flush();
      file.force(true);
    }

    private void line(String text) throws IOException {
      out.write((text + "\n").getBytes(ISO_8859_1));
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  /**
   * Reads a manifest, after a check of its checksum.
   *
   * @param shown what messages call the file
   */
  static Manifest read(String id, Path file, String shown) throws IOException {
    if (!isIntact(file)) {
      throw new IOException(shown + " is damaged: its checksum is wrong");
    }
    try (BufferedReader lines = Files.newBufferedReader(file, ISO_8859_1)) {
      String header = lines.readLine();
      int format =
          IntStream.rangeClosed(1, NEWEST_FORMAT)
              .filter(known -> (HEADER + known).equals(header))
              .findFirst()
              .orElseThrow(() -> new LaterReleaseException(shown + " has a later format"));
      Manifest manifest = parse(id, file, format, lines);
      if (manifest.facts.clusterVersion > DataFormat.SUPPORTED.newest()) {
        throw new LaterReleaseException(shown + " is of a later cluster version");
      }
      return manifest;
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new IOException(shown + " is malformed: " + e.getMessage(), e);
    }
  }

  private static boolean isIntact(Path file) throws IOException {
    MessageDigest digest = Chunk.newDigest();
    int lastLineBytes = CHECKSUM.length() + 2 * digest.getDigestLength() + 1;
    try (InputStream in = Files.newInputStream(file)) {
      for (long left = Files.size(file) - lastLineBytes; left > 0; left -= 1 << 16) {
        digest.update(in.readNBytes((int) Math.min(left, 1 << 16)));
      }
      return new String(in.readNBytes(lastLineBytes), ISO_8859_1)
          .equals(CHECKSUM + HexFormat.of().formatHex(digest.digest()) + "\n");
    }
  }

  private static Manifest parse(String id, Path file, int format, BufferedReader lines)
      throws IOException {
    Map<String, String> fields = new HashMap<>();
    SortedMap<Integer, Long> keys = new TreeMap<>();
    long segments = 0;
    long bytes = 0;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      String[] words = line.split(" ", 2);
      String value = words.length == 2 ? words[1] : "";
      Segment segment = segment(format, line);
      if (segment != null) {
        segments++;
        bytes += Segment.bytesOf(segment.chunks());
      } else if (words[0].equals("keys") && value.contains(" ")) {
        String[] numbers = value.split(" ", 2);
        keys.put(Integer.parseInt(numbers[0]), Long.parseLong(numbers[1]));
      } else {
        fields.put(words[0], value);
      }
    }
    Facts facts =
        new Facts(
            Instant.parse(fields.getOrDefault("time", "")),
            URLDecoder.decode(fields.getOrDefault("cluster-name", ""), StandardCharsets.UTF_8),
            Integer.parseInt(fields.getOrDefault("cluster-version", "")),
            fields.getOrDefault("absent-nodes", ""),
            Long.parseLong(fields.getOrDefault("pause-ms", "")),
            keys,
            Long.parseLong(fields.getOrDefault("added-bytes", "")));
    Chunk definitions = chunk(format, fields.getOrDefault("definitions", ""));
    String clusterId = fields.getOrDefault("cluster-id", "");
    KeySizes largest = KeySizes.parse(fields.getOrDefault("largest", ""));
    KeyDrop drop = KeyDrop.parse(fields.getOrDefault("last-good", ""));
    return new Manifest(
        id,
        file,
        clusterId,
        facts,
        largest,
        drop,
        definitions,
        segments,
        bytes + definitions.bytes());
  }

  /** Null if the line is of another kind. */
  private static @Nullable Segment segment(int format, String line) {
    if (line.startsWith(CHUNK)) {
      return new Segment(Boundary.FIRST, 0, List.of(chunk(format, line.substring(CHUNK.length()))));
    } else if (!line.startsWith(SEGMENT)) {
      return null;
    }
    String[] words = line.split(" ", 5);
    if (words.length < 5) {
      throw new IllegalArgumentException("a segment without chunks");
    }
    return new Segment(
        new Boundary(Long.parseUnsignedLong(words[1], 16), Long.parseUnsignedLong(words[2], 16)),
        Integer.parseInt(words[3]),
        Stream.of(words[4].split(",", -1)).map(text -> chunk(format, text)).toList());
  }

  private static Chunk chunk(int format, String text) {
    Matcher fields = CHUNK_FIELDS.matcher(text);
    if (!fields.matches()) {
      throw new IllegalArgumentException("a chunk without a checksum and a size");
    }
    return new Chunk(format, fields.group(1), Integer.parseInt(fields.group(2)));
  }

  /** The mark for the cluster's next backup, which has so many keys; null if that is good. */
  @Nullable KeyDrop dropTo(long keys) {
    KeyDrop mark = drop != null ? drop : new KeyDrop(id, facts.allKeys());
    return mark.appliesTo(keys) ? mark : null;
  }

  int format() {
    return definitions.format();
  }

  Segments openSegments() throws IOException {
    return new Segments(Files.newBufferedReader(file, ISO_8859_1), format());
  }

  void forEachSegment(Visitor<Segment> visitor) throws IOException {
    try (Segments all = openSegments()) {
      for (long index = 0; all.hasNext(); index++) {
        visitor.visit(index, all.next());
      }
    }
  }

  /** The chunks of all segments, and last the definitions. */
  void forEachFile(Visitor<Chunk> visitor) throws IOException {
    forEachSegment((index, segment) -> {
      for (Chunk chunk : segment.chunks()) {
        visitor.visit(index, chunk);
      }
    });
    visitor.visit(segments, definitions);
  }
}
