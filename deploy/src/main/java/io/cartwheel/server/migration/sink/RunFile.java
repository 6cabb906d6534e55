package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.Part;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A temporary file of sorted runs of members or fields, which are read side by side. It loses its
 * name at once, so a killed process leaves nothing behind.
 */
final class RunFile implements Closeable {
  private final SortSpace space;
  private @Nullable FileChannel file;

  RunFile(SortSpace space) {
    this.space = space;
  }

  /** Null if the disk does not take the run. That only makes the import slower. */
  @Nullable SortedRun tryAppend(List<SortedRun.Placed> elements) {
    if (!space.hasDiskSpace().getAsBoolean()) {
      return null;
    }
    try {
      if (file == null) {
        file =
            FileChannel.open(
                Files.createTempFile(space.directory(), "cartwheel-sort", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      long start = file.position();
      DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
      for (SortedRun.Placed element : elements) {
        out.writeLong(element.position());
        write(element.part(), out);
      }
      out.writeLong(SortedRun.END);
      out.flush();
      return new StoredRun(new FileInput(file, start));
    } catch (IOException e) {
      return null;
    }
  }

  private static void write(Part part, DataOutputStream out) throws IOException {
    out.writeBoolean(part instanceof Part.Field);
    if (part instanceof Part.Field field) {
      write(field.name(), out);
      write(field.value(), out);
      out.writeLong(field.expiryMillis());
    } else {
      write(((Part.Text) part).bytes(), out);
    }
  }

  private static void write(byte[] bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /** Drops all runs. The next one begins a new file. */
  @Override
  public void close() throws IOException {
    FileChannel open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }

  /** Reads only a position ahead, since an element can take megabytes. */
  private static final class StoredRun implements SortedRun {
    private final DataInputStream in;
    private long position;

    StoredRun(InputStream source) throws IOException {
      this.in = new DataInputStream(new BufferedInputStream(source));
      this.position = in.readLong();
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public Part take() throws IOException {
      Part part =
          in.readBoolean()
              ? new Part.Field(bytes(), bytes(), in.readLong())
              : new Part.Text(bytes());
      position = in.readLong();
      return part;
    }

    private byte[] bytes() throws IOException {
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      return bytes;
    }
  }

  /** Reads from an offset of its own. */
  private static final class FileInput extends InputStream {
    private final FileChannel file;
    private long offset;

    FileInput(FileChannel file, long offset) {
      this.file = file;
      this.offset = offset;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = file.read(ByteBuffer.wrap(bytes, from, length), offset);
      offset += Math.max(0, count);
      return count;
    }
  }
}
