package io.cartwheel.resp.simulate;

/**
 * The exceptions of {@link GatewaySizeTest} and {@link GatewaySpreadTest}: what works, or is much
 * faster, on eventual keys. Each is a row of the table in {@code limits.md}.
 */
enum GatewayCliff {
  MANY_ELEMENTS(
      "a write of very many elements, such as a long `HSET`, `SREM`, `LPOP`, `XACK` or"
          + " `ZUNIONSTORE`",
      Effect.REFUSAL,
      "Write some ten thousand elements at a time.",
      ".*/(H(SET|DEL|EXPIRE)|S(ADD|REM|POP|UNIONSTORE|ORT)|Z(ADD|REM|POPMIN|(UNION|RANGE)STORE)"
          + "|RPUSH|LPOP|X(READGROUP|AUTOCLAIM|CLAIM|ACK|DEL)|EVAL) .*"),

  WHOLE_KEY(
      "`RENAME`, `COPY` or `RESTORE` of a very large collection",
      Effect.REFUSAL,
      "Fill the new key in parts, or keep its name in a small key.",
      ".*/(RENAME|COPY|RESTORE) .*"),

  LONG_SEARCH(
      "`LINSERT` far from the head; `XGROUP DESTROY` or `DELCONSUMER` with very many pending entries",
      Effect.REFUSAL,
      "Trim the list, or acknowledge the entries, first.",
      ".*/(LINSERT|XGROUP (DESTROY|DELCONSUMER)) .*"),

  MANY_KEYS(
      "`MGET`, `EXISTS`, `MSET` or `SORT` with `BY` on very many keys",
      Effect.REFUSAL,
      "Use some thousand keys at a time.",
      "database/(MGET|EXISTS|MSET|SORT_RO) .*"),

  DEPENDENT_READS(
      "a script, `SPOP` or a consumer far behind, in the middle of a large collection",
      Effect.OWN_ROUND_TRIPS,
      "Name many elements in one command, or give a count.",
      ".*/(SPOP|XREADGROUP|XAUTOCLAIM|EVAL) .*"),

  LOCKING_READS(
      "a read of a large collection in a script, or together with other keys",
      Effect.TURNS,
      "Read each key by a command or `MULTI` of its own.",
      "(.*/)?SINTER \\w+ \\w+|MULTI; ZCARD .*; LLEN .*"),

  HOT_KEY(
      "writes of one key at several gateways",
      Effect.TURNS,
      "Spread the writes over several keys.",
      "");

  enum Effect {
    REFUSAL("is refused beyond a transaction's [memory](#large-transactions)"),
    OWN_ROUND_TRIPS("takes round trips for each element, while the key's other clients wait"),
    TURNS("the gateways take turns at a lock, so waits grow with their number");

    private final String text;

    Effect(String text) {
      this.text = text;
    }
  }

  private final String what;
  private final Effect effect;
  private final String remedy;

  /** A pattern for the names of cases and loads. */
  private final String scope;

  GatewayCliff(String what, Effect effect, String remedy, String scope) {
    this.what = what;
    this.effect = effect;
    this.remedy = remedy;
    this.scope = scope;
  }

  static boolean admits(Effect effect, String name) {
    for (GatewayCliff cliff : values()) {
      if (cliff.effect == effect && name.matches(cliff.scope)) {
        return true;
      }
    }
    return false;
  }

  String row() {
    return "| " + what + " | " + effect.text + " | " + remedy + " |";
  }
}
