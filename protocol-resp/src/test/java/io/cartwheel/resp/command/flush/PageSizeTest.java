package io.cartwheel.resp.command.flush;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PageSizeTest {
  private final PageSize size = new PageSize();

  private void fullPages(long nanosPerKey) {
    for (int i = 0; i < 20; i++) {
      size.onPage(size.keys(), size.keys() * nanosPerKey);
    }
  }

  @Test
  void size_followsTheTimeThatPagesTake_withinItsBounds() {
    fullPages(1_000);
    assertEquals(PageSize.MAX_KEYS, size.keys());
    fullPages(PageSize.TARGET_NANOS / 100);
    assertEquals(64, size.keys());
    fullPages(PageSize.TARGET_NANOS);
    assertEquals(PageSize.MIN_KEYS, size.keys());
  }

  @Test
  void quickPagesThatAreNotFull_doNotRaiseTheSize() {
    int before = size.keys();
    size.onPage(1, 0);
    assertEquals(before, size.keys());
  }
}
