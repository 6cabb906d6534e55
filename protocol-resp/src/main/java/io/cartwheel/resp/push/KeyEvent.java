package io.cartwheel.resp.push;

import io.cartwheel.cluster.request.Notices;
import io.cartwheel.cluster.request.Update;
import java.util.Locale;
/** What happens to keys, under the names and in the classes of Redis's keyspace notifications. */
public enum KeyEvent {
  EXPIRED(Notices.EXPIRED, 'x'), NEW(1, 'n'), KEYMISS(2, 'm'), DEL(3, 'g'), EXPIRE(4, 'g'), PERSIST(5, 'g'), RENAME_FROM(6, 'g'), RENAME_TO(7, 'g'), COPY_TO(8, 'g'), RESTORE(9, 'g'),
  SET(10, '$'), SETRANGE(11, '$'), APPEND(12, '$'), INCRBY(13, '$'), INCRBYFLOAT(14, '$'), SETBIT(15, '$'), PFADD(16, '$');

  private final int number;
  private final char letter;

  KeyEvent(int number, char letter) {
    this.number = number;
    this.letter = letter;
  }

  /** How it travels between nodes; never given another meaning. */
  public int number() { return number; }

  /** This event of the key at this place among those of a request. */
  public Update.Event of(int key) { return new Update.Event(key, number); }

  /** Of its class, in notify-keyspace-events. */
  char letter() { return letter; }

  String text() { return name().toLowerCase(Locale.ROOT); }
}
