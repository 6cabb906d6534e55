package io.cartwheel.cluster.restore;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.cluster.ring.Key;
import java.util.List;

/**
 * The whole contents of a key, as {@link FirstWrite#rowsOf} takes them. The front end has checked
 * them.
 *
 * @param index its place in the page that has brought it
 */
public record RestoredKey(
    int index, Key key, byte type, byte[] value, long expiryMillis, List<Element> elements) {}
