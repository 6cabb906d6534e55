package io.cartwheel.resp.push;

/** The memory of all clients. */
public interface ClientsMemory {
  long maxBytes();

  long takenBytes();

  /** So much more is taken, or released if it is negative. */
  void count(long changeBytes);

  /** The part that connections keep between their commands. */
  StateBudget state();
}
