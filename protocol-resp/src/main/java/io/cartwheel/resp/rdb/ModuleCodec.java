package io.cartwheel.resp.rdb;

/** The RDB form of a type that Redis has in a module: tagged items, as in {@link ModuleData}. */
interface ModuleCodec {
  /** The version of the type's encoding that {@link #write} produces. */
  int writtenEncoding();

  boolean canRead(int encoding);

  /** The parts of the value after the module's ID. Reading them all also consumes the end tag. */
  Parts reader(int encoding, RdbInput in);

  /** Writes the items of one part. */
  void write(Part part, RdbOutput out);

  /** By what factor a value can grow when it is decoded. */
  default int expansion(int encoding) {
    return 1;
  }
}
