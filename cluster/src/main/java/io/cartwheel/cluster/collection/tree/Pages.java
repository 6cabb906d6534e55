package io.cartwheel.cluster.collection.tree;

import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The pages of one tree, except for its root, by their numbers. */
public interface Pages {
  /** The page, or null if it is not at hand; it is then being fetched. */
  @Nullable Page find(long number);

  /** A descent has not found a page. */
  default void onMissed(Seek seek) {}

  /** A page that was just found is about to change; returns it, or a copy to be changed instead. */
  Page edit(Page page);

  /** Takes a page with a new number; it may go on changing. */
  void add(Page page);

  /** A page goes; it has been {@linkplain #edit edited}, unless nobody can want it any more. */
  void remove(long number);

  /** A page that was just found goes unchanged. */
  default void discard(Page page) {
    remove(page.number());
  }

  /**
   * A page that has been edited has got other children, or given items to a new page. It must be
   * stored together with those that are added and removed; any other may be stored later, see
   * {@link CountedTree#redo}.
   */
  default void onReshaped(Page page) {}

  /** An item has been put under a key, or with null removed; after the pages have been edited. */
  default void onChanged(byte[] key, @Nullable Item item) {}

  /**
   * The tree has forgotten all items or moved them to its root, and uses none of the present pages
   * again.
   */
  default void onCleared() {}

  /** Pages that are as those of {@code base} until they are changed; it stays as it is. */
  static Pages over(LongFunction<@Nullable Page> base) {
    return over(base, seek -> {});
  }

  /** The same, for a base that can use what {@link #onMissed} is told. */
  static Pages over(LongFunction<@Nullable Page> base, Consumer<Seek> missed) {
    PageTable own = new PageTable();
    return new Pages() {
      @Override
      public @Nullable Page find(long number) {
        Page page = own.get(number);
        return page != null ? page : base.apply(number);
      }

      @Override
      public void onMissed(Seek seek) {
        missed.accept(seek);
      }

      @Override
      public Page edit(Page page) {
        return own.get(page.number()) != null ? page : own.add(page.copy());
      }

      @Override
      public void add(Page page) {
        own.add(page);
      }

      @Override
      public void remove(long number) {
        own.remove(number);
      }
    };
  }
}
