package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.format.DataFormat;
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
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a backup consists of: lines of text, of which the last is the checksum of the others. The
 * list of chunks is streamed, never kept in memory.
 *
 * @param definitions the chunk with the {@link Definitions}
 * @param chunks how many hold keys
 * @param bytes of all its chunks
 */
public record Manifest(Path file, Facts facts, Chunk definitions, long chunks, long bytes) {
  private static final int FORMAT = DataFormat.BACKUP.only();
  private static final String HEADER = "cartwheel-backup ";
  private static final String CHECKSUM = "sha256 ";
  private static final String CHUNK = "chunk ";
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
  interface ChunkVisitor {
    void visit(long index, Chunk chunk) throws IOException;
  }

  /** Writes a manifest while the chunks are being made. */
  static final class Writer implements Closeable {
    private final FileChannel file;
    private final MessageDigest digest = Chunk.newDigest();
    private final OutputStream out;

    Writer(Path path) throws IOException {
      this.file = PrivateFiles.open(path);
      this.out =
          new DigestOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)), digest);
      line(HEADER + FORMAT);
    }

    void add(Chunk chunk) throws IOException {
      line(CHUNK + chunk.sha256() + " " + chunk.bytes());
    }

    void finish(Facts facts, Chunk definitions) throws IOException {
      line("definitions " + definitions.sha256() + " " + definitions.bytes());
      line("time " + facts.time);
      line("cluster-name " + URLEncoder.encode(facts.clusterName, StandardCharsets.UTF_8));
      line("cluster-version " + facts.clusterVersion);
      line("absent-nodes " + facts.absentNodes);
      line("pause-ms " + facts.pauseMillis);
      line("added-bytes " + facts.addedBytes);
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

  /** Reads a manifest, after a check of its checksum. */
  static Manifest read(Path file) throws IOException {
    if (Files.notExists(file)) {
      throw new IOException(file + " is missing");
    } else if (!isIntact(file)) {
      throw new IOException(file + " is damaged: its checksum is wrong");
    }
    try (BufferedReader lines = Files.newBufferedReader(file, ISO_8859_1)) {
      if (!(HEADER + FORMAT).equals(lines.readLine())) {
        throw new LaterReleaseException(file + " has a later format");
      }
      Manifest manifest = parse(file, lines);
      if (manifest.facts.clusterVersion > DataFormat.SUPPORTED.newest()) {
        throw new LaterReleaseException(file + " is of a later cluster version");
      }
      return manifest;
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new IOException(file + " is malformed: " + e.getMessage(), e);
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

  private static Manifest parse(Path file, BufferedReader lines) throws IOException {
    Map<String, String> fields = new HashMap<>();
    SortedMap<Integer, Long> keys = new TreeMap<>();
    long chunks = 0;
    long bytes = 0;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      String[] words = line.split(" ", 2);
      String value = words.length == 2 ? words[1] : "";
      if (line.startsWith(CHUNK)) {
        chunks++;
        bytes += chunk(value).bytes();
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
    Chunk definitions = chunk(fields.getOrDefault("definitions", ""));
    return new Manifest(file, facts, definitions, chunks, bytes + definitions.bytes());
  }

  private static Chunk chunk(String text) {
    Matcher fields = CHUNK_FIELDS.matcher(text);
    if (!fields.matches()) {
      throw new IllegalArgumentException("a chunk without a checksum and a size");
    }
    return new Chunk(fields.group(1), Long.parseLong(fields.group(2)));
  }

  /** The backup's name in its repository. */
  public String id() {
    return Objects.requireNonNull(file.getParent()).getFileName().toString();
  }

  /** The chunks with keys, in order. */
  void forEachChunk(ChunkVisitor visitor) throws IOException {
    try (BufferedReader lines = Files.newBufferedReader(file, ISO_8859_1)) {
      long index = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(CHUNK)) {
          visitor.visit(index++, chunk(line.substring(CHUNK.length())));
        }
      }
    }
  }

  /** The same, and last the definitions. */
  void forEachFile(ChunkVisitor visitor) throws IOException {
    forEachChunk(visitor);
    visitor.visit(chunks, definitions);
  }
}
