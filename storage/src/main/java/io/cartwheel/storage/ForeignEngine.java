package io.cartwheel.storage;

/** The same for a whole engine. */
final class ForeignEngine extends ForeignStore implements StorageEngine {
  private final StorageEngine engine;

  ForeignEngine(String name, StorageEngine engine) {
    super(name, engine);
    this.engine = engine;
  }

  @Override
  public WriteBatch newBatch() {
    return required(call(engine::newBatch), "newBatch");
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    run(() -> engine.write(batch, durability));
  }

  @Override
  public boolean tryWrite(WriteBatch batch, Durability durability) {
    return call(() -> engine.tryWrite(batch, durability));
  }

  @Override
  public void sync() {
    run(engine::sync);
  }

  @Override
  public void flush() {
    run(engine::flush);
  }

  @Override
  public long waitingBytes() {
    return call(engine::waitingBytes);
  }

  @Override
  public long progress() {
    return call(engine::progress);
  }

  @Override
  public long logRoomBytes() {
    return call(engine::logRoomBytes);
  }
}
