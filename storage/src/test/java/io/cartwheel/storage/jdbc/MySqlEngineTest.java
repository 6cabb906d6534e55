package io.cartwheel.storage.jdbc;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;

/** Rows on a server of MySQL, which is reached with MariaDB's driver. */
class MySqlEngineTest extends ServerContract {
  @BeforeAll
  static void start() throws IOException {
    server = DatabaseServer.mySql();
  }
}
