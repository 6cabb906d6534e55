package io.cartwheel.resp.command.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pattern after BY or GET of SORT. Its first {@code *} stands for an element, and the result
 * names a string, or with {@code ->} a field of a hash. {@code #} is the element itself.
 */
final class KeyPattern {
  static final KeyPattern ELEMENT = new KeyPattern(new byte[] {'#'});

  private static final String ARROW = "->";

  private final String pattern;
  private final int star;

  /** Where the key's name ends. */
  private final int end;

  private final Consumer<List<Key>> onRead;

  KeyPattern(byte[] word) {
    this(new String(word, ISO_8859_1), keys -> {});
  }

  private KeyPattern(String pattern, Consumer<List<Key>> onRead) {
    this.pattern = pattern;
    this.onRead = onRead;
    star = pattern.indexOf('*');
    int arrow = star < 0 ? -1 : pattern.indexOf(ARROW, star);
    end = arrow >= 0 && arrow + ARROW.length() < pattern.length() ? arrow : pattern.length();
  }

  KeyPattern reportingKeysTo(Consumer<List<Key>> listener) {
    return new KeyPattern(pattern, listener);
  }

  boolean namesKeys() {
    return star >= 0;
  }

  /** The key for each element, in the database of the sorted key. */
  private List<Key> keys(Step step, List<byte[]> elements) {
    int database = step.key(0).key().database();
    String before = pattern.substring(0, star);
    String after = pattern.substring(star + 1, end);
    return elements.stream()
        .map(element -> before + new String(element, ISO_8859_1) + after)
        .map(name -> new Key(database, name.getBytes(ISO_8859_1)))
        .toList();
  }

  /**
   * The value for each element; null where the key or field is missing, or of another type.
   *
   * @throws ReplyException if a string has siblings
   */
  List<byte @Nullable []> values(Step step, List<byte[]> elements) throws ReplyException {
    if (!namesKeys()) {
      return pattern.equals("#") ? elements : Collections.nCopies(elements.size(), null);
    }
    List<Key> keys = keys(step, elements);
    onRead.accept(keys);
    List<byte @Nullable []> values = new ArrayList<>(elements.size());
    if (end < pattern.length()) {
      byte[] field = pattern.substring(end + ARROW.length()).getBytes(ISO_8859_1);
      step.readUndeclared(keys, key -> values.add(fieldOf(key, field)));
      return values;
    }
    List<Reading> conflicts = new ArrayList<>(0);
    step.readUndeclared(
        keys,
        key -> {
          Reading string = key.type() == Sibling.STRING ? key.reading() : null;
          values.add(string == null ? null : string.live().get(0).value());
          if (string != null && string.isConflict()) {
            conflicts.add(string);
          }
        });
    if (!conflicts.isEmpty()) {
      throw new ReplyException(KeyUpdate.conflict(conflicts.get(0).live().size()));
    }
    return values;
  }

  private static byte @Nullable [] fieldOf(Draft key, byte[] name) {
    Element field = key.type() == Sibling.HASH ? key.elements(ElementKind.FIELD).get(name) : null;
    return field == null ? null : field.value();
  }
}
