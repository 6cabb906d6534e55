package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Ports of loopback on which nobody listens. */
public final class FreePorts {
  /** Below what the system gives to outgoing connections, and so are the ports for peers. */
  private static final int FIRST = 12_000;

  private static final int RANGE = 10_000;
  private static final int FIRST_EPHEMERAL = 32_768;

  /**
   * From a node's port to itself, and to those for Redis Cluster, HTTP, Sentinel, TLS and peers.
   */
  private static final List<Integer> OFFSETS =
      List.of(0, 1_000, 2_000, 3_000, 4_000, 5_000, 10_000);

  /** Which lane of {@code deploy/bin/test} this process runs in. */
  public static final int LANE = Integer.parseInt(System.getenv().getOrDefault("TEST_LANE", "0"));

  private static final int LANES = 4;

  /**
   * The ports of a killed node look free, so lanes use separate blocks of ports, in rotation. All
   * offsets are multiples of {@code LANES * BLOCK}, so a node's ports stay in its lane.
   */
  private static final int BLOCK = 50;

  private FreePorts() {}

  /** This many in a row, each with the other ports of a node. */
  public static List<Integer> row(int count) {
    return row(count, RANGE);
  }

  /** The same for {@code local --sentinel}, whose ports lie 20,000 higher. */
  public static List<Integer> lowRow(int count) {
    return row(count, FIRST_EPHEMERAL - 20_000 - FIRST);
  }

  private static List<Integer> row(int count, int range) {
    while (true) {
      int first = FIRST + ThreadLocalRandom.current().nextInt(range - count);
      List<Integer> ports = IntStream.range(first, first + count).boxed().toList();
      if (first / BLOCK % LANES == LANE % LANES
          && first % BLOCK + Math.min(count, BLOCK) <= BLOCK
          && ports.stream().allMatch(FreePorts::isFree)) {
        return ports;
      }
    }
  }

  private static boolean isFree(int port) {
    for (int offset : OFFSETS) {
      try (ServerSocket probe = new ServerSocket()) {
        probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + offset));
      } catch (IOException e) {
        return false;
      }
    }
    return true;
  }
}
