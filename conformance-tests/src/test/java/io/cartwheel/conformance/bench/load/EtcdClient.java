package io.cartwheel.conformance.bench.load;

import io.cartwheel.cluster.version.ByteWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * One gRPC connection that sends puts to etcd, one at a time. It speaks just enough HTTP/2 (RFC
 * 9113) for that, because a full client or etcd's JSON gateway would take CPU time from etcd on the
 * shared cores.
 */
public final class EtcdClient implements AutoCloseable {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;

  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;

  private static final int MAX_FRAME_BYTES = 16_384;
  private static final int TIMEOUT_MILLIS = 20_000;

  /** For the replies to millions of puts, so that it is never renewed. */
  private static final int WINDOW_BYTES = 1 << 30;

  private static final byte[] PUT_HEADERS =
      headers(
          ":method",
          "POST",
          ":scheme",
          "http",
          ":path",
          "/etcdserverpb.KV/Put",
          ":authority",
          "127.0.0.1",
          "content-type",
          "application/grpc",
          "te",
          "trailers");

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int nextStream = 1;

  /** Connects to a port of 127.0.0.1. */
  public EtcdClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    writeFrame(SETTINGS, 0, 0, new byte[0]);
    writeFrame(
        WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(Integer.BYTES).putInt(WINDOW_BYTES).array());
  }

  /** Returns once etcd has committed it. */
  public void put(String key, String value) throws IOException {
    // A PutRequest in Protocol Buffers: the length-delimited fields 1 and 2.
    byte[] request =
        new ByteWriter()
            .writeVarint(1 << 3 | 2)
            .writeString(key)
            .writeVarint(2 << 3 | 2)
            .writeString(value)
            .toByteArray();
    ByteBuffer message = ByteBuffer.allocate(1 + Integer.BYTES + request.length);
    message.put((byte) 0).putInt(request.length).put(request);
    writeFrame(HEADERS, END_HEADERS, nextStream, PUT_HEADERS);
    writeFrame(DATA, END_STREAM, nextStream, message.array());
    out.flush();
    nextStream += 2;
    if (!readReply()) {
      throw new IOException("etcd has refused a put");
    }
  }

  /** Whether the call has succeeded: one that fails ends without a message. */
  private boolean readReply() throws IOException {
    boolean hasMessage = false;
    while (true) {
      int lengthAndType = in.readInt();
      int type = lengthAndType & 0xff;
      int flags = in.readUnsignedByte();
      in.skipNBytes(Integer.BYTES);
      byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
      hasMessage |= type == DATA;
      if (type == RST_STREAM || type == GOAWAY) {
        return false;
      } else if (type == HEADERS && (flags & END_STREAM) != 0) {
        return hasMessage;
      } else if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
        // It leaves with the next put.
        writeFrame(type, ACK, 0, type == PING ? payload : new byte[0]);
      }
    }
  }

  private void writeFrame(int type, int flags, int stream, byte[] payload) throws IOException {
    if (payload.length > MAX_FRAME_BYTES) {
      throw new IOException("a put to etcd must fit into " + MAX_FRAME_BYTES + " bytes");
    }
    out.writeInt(payload.length << Byte.SIZE | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
  }

  /**
   * HPACK's literals without indexing; the length of a short string is one byte, as a varint is.
   */
  private static byte[] headers(String... namesAndValues) {
    ByteWriter block = new ByteWriter();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      block.writeVarint(0).writeString(namesAndValues[i]).writeString(namesAndValues[i + 1]);
    }
    return block.toByteArray();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
