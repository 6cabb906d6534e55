package io.cartwheel.resp.transfer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Collects the commands that write the next elements of one key. */
public final class CommandBatch {
  private static final int FULL_BYTES = 512 << 10;
  private static final int ELEMENT_OVERHEAD_BYTES = 64;

  private final String addCommand;
  private final byte[] key;
  private final int fullArguments;
  private final List<Object> arguments = new ArrayList<>();
  private final List<List<?>> others = new ArrayList<>();
  private final List<String> omissions = new ArrayList<>();
  private long bytes;
  private long elements;

  /**
   * @param addCommand takes the key and any number of elements, as SADD does
   * @param fullArguments the batch is full once its elements make so many arguments
   */
  public CommandBatch(String addCommand, byte[] key, int fullArguments) {
    this.addCommand = addCommand;
    this.key = key;
    this.fullArguments = fullArguments;
  }

  public byte[] key() {
    return key;
  }

  /** Appends an element to the batch's first command. */
  public void addArguments(Object... element) {
    Collections.addAll(arguments, element);
  }

  /** Appends a command, which runs after the one that {@link #addArguments} builds. */
  public void addCommand(Object... words) {
    others.add(List.of(words));
  }

  /** Notes, in words for users, a piece of the value that no command can write. */
  void omit(String what) {
    omissions.add(what);
  }

  public List<String> omissions() {
    return omissions;
  }

  /** Accounts for what has been appended. */
  void count(int moreElements, long dataBytes) {
    elements += moreElements;
    bytes += dataBytes + (long) moreElements * ELEMENT_OVERHEAD_BYTES;
  }

  public boolean isFull() {
    return bytes >= FULL_BYTES || arguments.size() >= fullArguments;
  }

  public long elements() {
    return elements;
  }

  /** Returns a new list, which the caller may change. */
  public List<List<?>> commands() {
    List<List<?>> commands = new ArrayList<>(others);
    if (!arguments.isEmpty()) {
      commands.add(0, Stream.concat(Stream.of(addCommand, key), arguments.stream()).toList());
    }
    return commands;
  }
}
