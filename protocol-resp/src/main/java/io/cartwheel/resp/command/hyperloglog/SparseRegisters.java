package io.cartwheel.resp.command.hyperloglog;

import static io.cartwheel.cluster.version.HyperLogLogs.HEADER_BYTES;
import static io.cartwheel.cluster.version.HyperLogLogs.REGISTERS;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The registers of a HyperLogLog as runs of equal ranks, behind its header:
 *
 * <ul>
 *   <li>{@code 00nnnnnn}: n + 1 registers that have seen nothing
 *   <li>{@code 01nnnnnn nnnnnnnn}: the same, for more than 64 of them
 *   <li>{@code 1rrrrrnn}: n + 1 registers of rank r + 1
 * </ul>
 *
 * <p>A register is raised where it stands, and runs nearby are joined, by just the steps that Redis
 * takes: otherwise the same elements would lead to other bytes.
 */
final class SparseRegisters {
  /** Redis's default for {@code hll-sparse-max-bytes}: what would be longer becomes dense. */
  private static final int MAX_BYTES = 3000;

  private static final int MAX_RANK = 32;
  private static final int MAX_RANKED_RUN = 4;
  private static final int MAX_SHORT_RUN = 64;

  /** Around a register that was raised, so many runs are looked at to join them. */
  private static final int RUNS_TO_JOIN = 5;

  static final Reply.Error CORRUPTED = new Reply.Error("INVALIDOBJ Corrupted HLL object detected");

  private SparseRegisters() {}

  /** Room for a header, and registers that have seen nothing. */
  static byte[] empty() {
    byte[] sparse = new byte[HEADER_BYTES + 2];
    writeNothing(sparse, HEADER_BYTES, REGISTERS);
    return sparse;
  }

  /**
   * Makes a register's rank at least the observed one.
   *
   * @return the argument if the rank was as high already; null if the result must be dense
   * @throws ReplyException if the registers are corrupted
   */
  static byte @Nullable [] raise(byte[] sparse, Observation observation) throws ReplyException {
    if (observation.rank() > MAX_RANK) {
      return null;
    }
    int before = HEADER_BYTES;
    int at = HEADER_BYTES;
    int first = 0;
    while (at < sparse.length && first + run(sparse, at) <= observation.register()) {
      before = at;
      first += run(sparse, at);
      at += size(sparse, at);
    }
    if (at >= sparse.length) {
      throw new ReplyException(CORRUPTED);
    }
    if (rank(sparse, at) >= observation.rank()) {
      return sparse;
    }
    byte[] split = new byte[5];
    int size = split(sparse, at, observation.register() - first, observation.rank(), split);
    int sizeBefore = size(sparse, at);
    if (size > sizeBefore && sparse.length + size - sizeBefore > MAX_BYTES) {
      return null;
    }
    byte[] raised = new byte[sparse.length + size - sizeBefore];
    System.arraycopy(sparse, 0, raised, 0, at);
    System.arraycopy(split, 0, raised, at, size);
    int rest = at + sizeBefore;
    System.arraycopy(sparse, rest, raised, at + size, sparse.length - rest);
    return joined(raised, before);
  }

  /**
   * Divides a run into what is in front of a register, that register with another rank, and what is
   * behind it.
   *
   * @param index of the register in the run
   * @return how many bytes were written
   */
  private static int split(byte[] sparse, int at, int index, int rank, byte[] to) {
    int rankBefore = rank(sparse, at);
    int end = write(to, 0, rankBefore, index);
    end = write(to, end, rank, 1);
    return write(to, end, rankBefore, run(sparse, at) - index - 1);
  }

  /** Joins neighbours of the same rank, from the run at {@code from} on. */
  private static byte[] joined(byte[] sparse, int from) {
    int end = sparse.length;
    int at = from;
    for (int i = 0; i < RUNS_TO_JOIN && at < end; i++) {
      boolean canJoin =
          at + 1 < end
              && rank(sparse, at) > 0
              && rank(sparse, at) == rank(sparse, at + 1)
              && run(sparse, at) + run(sparse, at + 1) <= MAX_RANKED_RUN;
      if (canJoin) {
        write(sparse, at + 1, rank(sparse, at), run(sparse, at) + run(sparse, at + 1));
        System.arraycopy(sparse, at + 1, sparse, at, end - at - 1);
        end--;
      } else {
        at += size(sparse, at);
      }
    }
    return end == sparse.length ? sparse : Arrays.copyOf(sparse, end);
  }

  /** Writes a run of one rank, if it has any registers, and returns where it ends. */
  private static int write(byte[] to, int at, int rank, int run) {
    if (run == 0) {
      return at;
    } else if (rank == 0) {
      return writeNothing(to, at, run);
    }
    to[at] = (byte) (0x80 | (rank - 1) << 2 | (run - 1));
    return at + 1;
  }

  private static int writeNothing(byte[] to, int at, int run) {
    if (run <= MAX_SHORT_RUN) {
      to[at] = (byte) (run - 1);
      return at + 1;
    }
    to[at] = (byte) (0x40 | (run - 1) >>> 8);
    to[at + 1] = (byte) (run - 1);
    return at + 2;
  }

  private static boolean isLong(byte[] sparse, int at) {
    return (sparse[at] & 0xc0) == 0x40;
  }

  /** How many bytes the run takes. */
  private static int size(byte[] sparse, int at) {
    return isLong(sparse, at) ? 2 : 1;
  }

  /** How many registers it has; none if its end is missing. */
  private static int run(byte[] sparse, int at) {
    if (isLong(sparse, at)) {
      return at + 1 < sparse.length ? ((sparse[at] & 0x3f) << 8 | (sparse[at + 1] & 0xff)) + 1 : 0;
    }
    return 1 + (sparse[at] & (sparse[at] < 0 ? 0x03 : 0x3f));
  }

  private static int rank(byte[] sparse, int at) {
    return sparse[at] < 0 ? 1 + (sparse[at] >>> 2 & 0x1f) : 0;
  }
}
