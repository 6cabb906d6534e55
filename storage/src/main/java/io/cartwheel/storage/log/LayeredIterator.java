package io.cartwheel.storage.log;

import io.cartwheel.storage.StorageIterator;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A walk over rows of the buffer and the engine's below them, as one: of each key the uppermost
 * layer that knows it is right.
 */
final class LayeredIterator implements StorageIterator {
  private final Runnable requireOpen;
  private final Runnable onClosed;
  private final StorageIterator engine;
  private final Layer[] layers;

  /** The layer that has the present entry; null where there is none. */
  private @Nullable Layer present;

  /** The target of a pending seek: the layers before it have yet to advance. */
  private byte @Nullable [] seekTarget;

  private boolean started;
  private boolean closed;

  /** One sorted source; {@link #key} is null at its end. */
  private abstract static class Layer {
    byte @Nullable [] key;

    /** The key of the entry that it stands at; not at its end. */
    @SuppressWarnings("NullAway")
    byte[] present() {
      return key;
    }

    boolean isBefore(byte[] target) {
      return key != null && Arrays.compareUnsigned(key, target) < 0;
    }

    /** As {@link StorageIterator#trySeek}; {@link #advance} must follow. */
    abstract boolean trySeek(byte[] target);

    /** Moves on; {@link #key} follows. */
    abstract void advance();

    /** Whether the entry says that the key was deleted. */
    abstract boolean isDeleted();

    /** The value, which belongs to the caller. */
    abstract byte[] value();
  }

  /**
   * @param buffered snapshots of the buffer, the latest first
   * @param engine a snapshot of what is below; closed with this
   * @param requireOpen throws where nothing may be read any more
   * @param onClosed called once
   */
  LayeredIterator(
      List<TableBuffer.Walk> buffered,
      StorageIterator engine,
      Runnable requireOpen,
      Runnable onClosed) {
    this.requireOpen = requireOpen;
    this.onClosed = onClosed;
    this.engine = engine;
    this.layers = new Layer[buffered.size() + 1];
    for (int i = 0; i < buffered.size(); i++) {
      layers[i] = new BufferLayer(buffered.get(i));
    }
    layers[buffered.size()] = new EngineLayer(engine);
  }

  @Override
  public boolean next() {
    requireUsable();
    do {
      if (!started) {
        moveOn(null);
        started = true;
      } else if (seekTarget != null) {
        completeSeek(seekTarget);
        seekTarget = null;
      } else if (present != null) {
        moveOn(present.present());
      }
      present = least();
    } while (present != null && present.isDeleted());
    return present != null;
  }

  @Override
  public boolean trySeek(byte[] target) {
    requireUsable();
    // The engine goes first, because it alone may refuse.
    for (int i = layers.length - 1; i >= 0; i--) {
      if (layers[i].isBefore(target) && !layers[i].trySeek(target)) {
        return false;
      }
    }
    seekTarget = target;
    return true;
  }

  private void completeSeek(byte[] target) {
    for (Layer layer : layers) {
      while (layer.isBefore(target)) {
        layer.advance();
      }
    }
  }

  /**
   * Moves every layer on that stands at {@code left}, or all where that is null. The engine's goes
   * first: it alone may fail, and then the same call may be made again.
   */
  private void moveOn(byte @Nullable [] left) {
    for (int i = layers.length - 1; i >= 0; i--) {
      Layer layer = layers[i];
      if (left == null || (layer.key != null && Arrays.equals(layer.key, left))) {
        layer.advance();
      }
    }
  }

  private @Nullable Layer least() {
    Layer least = null;
    for (Layer layer : layers) {
      if (layer.key != null
          && (least == null || Arrays.compareUnsigned(layer.key, least.key) < 0)) {
        least = layer;
      }
    }
    return least;
  }

  @Override
  public byte[] key() {
    return entry().present().clone();
  }

  @Override
  public byte[] value() {
    return entry().value();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      present = null;
      engine.close();
      onClosed.run();
    }
  }

  private Layer entry() {
    requireUsable();
    if (present == null) {
      throw new NoSuchElementException("next() was not called, or returned false");
    }
    return present;
  }

  private void requireUsable() {
    requireOpen.run();
    if (closed) {
      throw new IllegalStateException("this iterator is closed");
    }
  }

  private static final class BufferLayer extends Layer {
    private final TableBuffer.Walk walk;

    BufferLayer(TableBuffer.Walk walk) {
      this.walk = walk;
    }

    @Override
    boolean trySeek(byte[] target) {
      walk.seek(target);
      return true;
    }

    @Override
    void advance() {
      key = walk.next() ? walk.key() : null;
    }

    @Override
    boolean isDeleted() {
      return walk.isDeleted();
    }

    @Override
    byte[] value() {
      return walk.value();
    }
  }

  private static final class EngineLayer extends Layer {
    private final StorageIterator entries;

    EngineLayer(StorageIterator entries) {
      this.entries = entries;
    }

    @Override
    boolean trySeek(byte[] target) {
      return entries.trySeek(target);
    }

    @Override
    void advance() {
      key = entries.next() ? entries.key() : null;
    }

    @Override
    boolean isDeleted() {
      return false;
    }

    @Override
    byte[] value() {
      return entries.value();
    }
  }
}
