package io.cartwheel.resp.command.json;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.json.JsonNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;

/** The commands that write. */
enum JsonWrite implements Coded {
  SET(KeyEvent.JSON_SET),
  MSET(KeyEvent.JSON_MSET),
  MERGE(KeyEvent.JSON_MERGE),
  DEL(KeyEvent.JSON_DEL),
  CLEAR(KeyEvent.JSON_CLEAR),
  TOGGLE(KeyEvent.JSON_TOGGLE),
  STRAPPEND(KeyEvent.JSON_STRAPPEND),
  NUMINCRBY(KeyEvent.JSON_NUMINCRBY),
  NUMMULTBY(KeyEvent.JSON_NUMMULTBY),
  NUMPOWBY(KeyEvent.JSON_NUMPOWBY),
  ARRAPPEND(KeyEvent.JSON_ARRAPPEND),
  ARRINSERT(KeyEvent.JSON_ARRINSERT),
  ARRPOP(KeyEvent.JSON_ARRPOP),
  ARRTRIM(KeyEvent.JSON_ARRTRIM);

  final KeyEvent event;

  JsonWrite(KeyEvent event) {
    this.event = event;
  }

  /** Each has its own event, whose number is just as permanent. */
  @Override
  public int code() {
    return event.number();
  }

  Reply run(JsonInvocation in) throws ReplyException {
    return switch (this) {
      case SET -> ValueEdits.set(in);
      case MSET -> ValueEdits.setOrFail(in);
      case MERGE -> ValueEdits.merge(in);
      case DEL -> ValueEdits.delete(in);
      case CLEAR -> ValueEdits.clear(in);
      case TOGGLE -> ValueEdits.toggle(in);
      case STRAPPEND -> ValueEdits.appendString(in);
      case NUMINCRBY -> ValueEdits.calculate(in, JsonNumbers::add);
      case NUMMULTBY -> ValueEdits.calculate(in, JsonNumbers::multiply);
      case NUMPOWBY -> ValueEdits.calculate(in, JsonNumbers::power);
      case ARRAPPEND -> ArrayEdits.append(in);
      case ARRINSERT -> ArrayEdits.insert(in);
      case ARRPOP -> ArrayEdits.pop(in);
      case ARRTRIM -> ArrayEdits.trim(in);
    };
  }
}
