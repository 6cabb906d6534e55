package io.cartwheel.resp.command.json;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.protocol.Reply;

/** The commands that read. */
enum JsonRead implements Coded {
  GET(1),
  MGET(2),
  TYPE(3),
  STRLEN(4),
  ARRLEN(5),
  OBJLEN(6),
  OBJKEYS(7),
  RESP(8),
  ARRINDEX(9),
  MEMORY(10);

  private final int code;

  JsonRead(int code) {
    this.code = code;
  }

  @Override
  public int code() {
    return code;
  }

  Reply run(JsonInvocation in) throws ReplyException {
    return switch (this) {
      case GET -> JsonGet.get(in);
      case MGET -> JsonGet.getOrNull(in);
      case TYPE -> JsonQueries.type(in);
      case STRLEN -> JsonQueries.stringLength(in);
      case ARRLEN -> JsonQueries.arrayLength(in);
      case OBJLEN -> JsonQueries.objectLength(in);
      case OBJKEYS -> JsonQueries.objectKeys(in);
      case RESP -> JsonQueries.resp(in);
      case ARRINDEX -> JsonQueries.arrayIndex(in);
      case MEMORY -> JsonQueries.memory(in);
    };
  }
}
