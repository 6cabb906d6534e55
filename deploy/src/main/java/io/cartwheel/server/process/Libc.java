package io.cartwheel.server.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Calls functions of the C library that Java has no method for. */
@NullMarked
@SuppressWarnings("restricted") // The launcher passes --enable-native-access.
final class Libc {
  private static final Linker LINKER = Linker.nativeLinker();
  private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO =
      CALL_STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  private Libc() {}

  /** The address of a function, if this system has it. */
  static Optional<MemorySegment> find(String function) {
    return LINKER.defaultLookup().find(function);
  }

  /** Binds a function of one {@code int} ahead of its use. Its result is dropped. */
  static IntConsumer bind(String function) {
    MethodHandle handle =
        LINKER.downcallHandle(find(function).orElseThrow(), FunctionDescriptor.ofVoid(JAVA_INT));
    return argument -> {
      try {
        handle.invokeExact(argument);
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call " + function, e);
      }
    };
  }

  /**
   * Calls a function that returns an {@code int}. Each call links anew, so this is for rare ones.
   *
   * @param arguments each an {@code Integer}, or a {@link MemorySegment} for a pointer
   * @throws IOException if the result is negative
   */
  static int call(String function, Object... arguments) throws IOException {
    return linkAndCall(function, List.of(), arguments);
  }

  /** As {@link #call}, for a function that is declared with {@code fixed} parameters and "...". */
  static int callVariadic(String function, int fixed, Object... arguments) throws IOException {
    return linkAndCall(function, List.of(Linker.Option.firstVariadicArg(fixed)), arguments);
  }

  private static int linkAndCall(String function, List<Linker.Option> options, Object[] arguments)
      throws IOException {
    MemoryLayout[] parameters =
        Stream.of(arguments)
            .map(argument -> argument instanceof Integer ? JAVA_INT : ADDRESS)
            .toArray(MemoryLayout[]::new);
    MethodHandle handle =
        LINKER.downcallHandle(
            find(function).orElseThrow(),
            FunctionDescriptor.of(JAVA_INT, parameters),
            Stream.concat(options.stream(), Stream.of(Linker.Option.captureCallState("errno")))
                .toArray(Linker.Option[]::new));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(CALL_STATE);
      int result;
      try {
        result = (int) handle.bindTo(state).invokeWithArguments(arguments);
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call " + function, e);
      }
      if (result < 0) {
        throw new IOException(function + " has failed with errno " + state.get(JAVA_INT, ERRNO));
      }
      return result;
    }
  }
}
