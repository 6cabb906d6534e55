package io.cartwheel.server.migration.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.rdb.ValueKind;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CopiedKeysTest {
  @Test
  void sample_isBounded_andHasTheKeysOfARareType() {
    CopiedKeys copied = new CopiedKeys(true);
    KeyName rare = new KeyName(3, "rare");

    copied.onCopied(rare, ValueKind.BLOOM);
    IntStream.range(0, 10_000)
        .forEach(i -> copied.onCopied(new KeyName(0, "k" + i), ValueKind.STRING));

    assertEquals(List.of(rare), copied.sampleOf(ValueKind.BLOOM));
    assertEquals(CopiedKeys.SAMPLED_PER_TYPE, copied.sampleOf(ValueKind.STRING).size());
  }

  @Test
  void sameNameInAnotherDatabase_isNotCopied_unlessAPredecessorMayHave() {
    CopiedKeys copied = new CopiedKeys(true);

    copied.onCopied(new KeyName(1, "settings"), ValueKind.STRING);

    assertTrue(copied.mayContain(new KeyName(1, "settings")));
    assertFalse(copied.mayContain(new KeyName(0, "settings")));
    assertTrue(new CopiedKeys(false).mayContain(new KeyName(0, "settings")));
  }
}
