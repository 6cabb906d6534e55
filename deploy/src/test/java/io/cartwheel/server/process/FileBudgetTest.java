package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.config.NodeConfig;
import io.cartwheel.server.config.NodeConfigs;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FileBudgetTest {
  private final Settings settings = new Settings(Map.of("node.loops", "2"));

  @Test
  void filesThatClientsDoNotNeed_goToRocksDb() {
    assertTrue(FileBudget.of(settings, 65_536).engineFiles() > 16_000);
    assertEquals(512, FileBudget.of(settings, 8_192).engineFiles());
    assertTrue(FileBudget.of(settings.with("maxclients", "60000"), 65_536).maxClients() >= 60_000);
  }

  @Test
  void highLimit_leavesMaxClientsAndTheEngineAlone() {
    assertTrue(FileBudget.of(settings, 16_384).maxClients() > settings.number("maxclients"));
    assertEquals(Integer.MAX_VALUE, FileBudget.of(settings, Long.MAX_VALUE).maxClients());
    assertEquals(512, FileBudget.perEngine(16_384));
  }

  @Test
  void whatEnginesAndPeersNeed_isTakenFromClients() {
    int clients = FileBudget.of(settings, 1_024).maxClients();
    int share = FileBudget.perEngine(1_024);
    Settings moreFiles = settings.with("storage.rocksdb.max-open-files", "" + (share + 100));
    assertEquals(clients - 100, FileBudget.of(moreFiles, 1_024).maxClients());
    Settings twoEngines = settings.with("keyspaces.blob.engine", "bdb");
    assertEquals(clients - share, FileBudget.of(twoEngines, 1_024).maxClients());
    Settings large = settings.with("node.loops", "16").with("cluster.seeds", "a:1,b:1,c:1,d:1,e:1");
    assertTrue(FileBudget.of(large, 1_024).maxClients() < clients - 5 * 16);
  }

  @Test
  void limitThatLeavesNothingForClients_isRefused() {
    UserError error = assertThrows(UserError.class, () -> FileBudget.of(settings, 128));
    assertEquals(UserError.ENVIRONMENT, error.exitCode());
    assertTrue(error.getMessage().contains("ulimit -n"), error.getMessage());
  }

  @Test
  void maxClients_isLoweredToFit_andCannotBeRaisedBeyond() {
    NodeConfig config = NodeConfigs.of(settings, null, 400);
    assertEquals(400, config.maxClients());
    assertEquals("400", config.all().get("maxclients"));
    assertTrue(config.set(Map.of("maxclients", "401")).reason().endsWith("try with 400"));
    assertNull(config.set(Map.of("maxclients", "400")));
  }
}
