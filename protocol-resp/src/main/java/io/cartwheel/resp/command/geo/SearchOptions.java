package io.cartwheel.resp.command.geo;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.sortedset.SortedSets;
import io.cartwheel.resp.protocol.Reply;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The words of GEOSEARCH, GEORADIUS and their forms. They are read at the coordinator, since which
 * error Redis gives depends on what the key holds.
 */
final class SearchOptions {
  /** The commands. */
  enum Form {
    GEORADIUS(6),
    GEORADIUS_RO(6),
    GEORADIUSBYMEMBER(5),
    GEORADIUSBYMEMBER_RO(5),
    GEOSEARCH(2),
    GEOSEARCHSTORE(3);

    final int optionsAt;

    Form(int optionsAt) {
      this.optionsAt = optionsAt;
    }

    /** Whether centre and area are among the options. */
    private boolean isGeneral() {
      return this == GEOSEARCH || this == GEOSEARCHSTORE;
    }

    private boolean takesDestination() {
      return this == GEORADIUS || this == GEORADIUSBYMEMBER;
    }
  }

  enum Option {
    WITHDIST(0),
    WITHHASH(0),
    WITHCOORD(0),
    ANY(0),
    ASC(0),
    DESC(0),
    COUNT(1),
    STORE(1),
    STOREDIST(1),
    FROMMEMBER(1),
    FROMLONLAT(2),
    BYRADIUS(2),
    BYBOX(3);

    private final int operands;

    Option(int operands) {
      this.operands = operands;
    }

    private int operandsIn(Form form) {
      return this == STOREDIST && form.isGeneral() ? 0 : operands;
    }
  }

  private final Form form;
  private final byte[][] argv;
  private final Elements places;
  private final Set<Option> given = EnumSet.noneOf(Option.class);

  // These first values stay only if the key does not exist, where any search finds nothing.
  private Position centre = new Position(0, 0);
  private Area area = Area.circle(0);
  private Unit unit = Unit.M;

  private long count = Long.MAX_VALUE;

  /**
   * @throws ReplyException if the words are wrong, or name a centre that is not among the places
   */
  SearchOptions(Form form, byte[][] argv, Elements places) throws ReplyException {
    this.form = form;
    this.argv = argv;
    this.places = places;
    if (form == Form.GEORADIUS || form == Form.GEORADIUS_RO) {
      read(Option.FROMLONLAT, 2);
      read(Option.BYRADIUS, 4);
    } else if (!form.isGeneral() && places.size() > 0) {
      read(Option.FROMMEMBER, 2);
      read(Option.BYRADIUS, 3);
    }
    int at = form.optionsAt;
    while (at < argv.length) {
      Option option = Args.constant(Option.values(), argv[at++]);
      if (option == null || !allows(option) || at + option.operandsIn(form) > argv.length) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
      read(option, at);
      at += option.operandsIn(form);
    }
    check();
  }

  /** The index of the key after the last STORE or STOREDIST of a GEORADIUS, if there is one. */
  static IntStream destination(Form form, byte[][] argv) {
    int found = 0;
    int at = form.optionsAt;
    while (at + 1 < argv.length) {
      Option option = Args.constant(Option.values(), argv[at++]);
      if (option == Option.STORE || option == Option.STOREDIST) {
        found = at++;
      }
    }
    return found == 0 ? IntStream.empty() : IntStream.of(found);
  }

  /** Of ASC and DESC, and of STORE and STOREDIST, only the last counts. */
  boolean has(Option option) {
    return given.contains(option);
  }

  boolean stores() {
    return form == Form.GEOSEARCHSTORE || has(Option.STORE) || has(Option.STOREDIST);
  }

  boolean hasDetails() {
    return has(Option.WITHDIST) || has(Option.WITHHASH) || has(Option.WITHCOORD);
  }

  Position centre() {
    return centre;
  }

  Area area() {
    return area;
  }

  Unit unit() {
    return unit;
  }

  /** The most places that are wanted. */
  long count() {
    return count;
  }

  private boolean allows(Option option) {
    return switch (option) {
      case WITHDIST, WITHHASH, WITHCOORD, ANY, ASC, DESC, COUNT -> true;
      case STORE -> form.takesDestination();
      case STOREDIST -> form.takesDestination() || form == Form.GEOSEARCHSTORE;
      case FROMMEMBER -> form.isGeneral() && !has(Option.FROMLONLAT);
      case FROMLONLAT -> form.isGeneral() && !has(Option.FROMMEMBER);
      case BYRADIUS -> form.isGeneral() && !has(Option.BYBOX);
      case BYBOX -> form.isGeneral() && !has(Option.BYRADIUS);
    };
  }

  private void read(Option option, int at) throws ReplyException {
    given.add(option);
    switch (option) {
      case WITHDIST, WITHHASH, WITHCOORD, ANY -> {}
      case ASC -> given.remove(Option.DESC);
      case DESC -> given.remove(Option.ASC);
      case STORE -> given.remove(Option.STOREDIST);
      case STOREDIST -> given.remove(Option.STORE);
      case COUNT -> {
        count = Arguments.integer(argv[at]);
        require(count > 0, "COUNT must be > 0");
      }
      case FROMLONLAT -> centre = Position.parse(argv[at], argv[at + 1]);
      case FROMMEMBER -> {
        Element place = places.get(argv[at]);
        require(place != null || places.size() == 0, "could not decode requested zset member");
        if (place != null) {
          centre = Cell.positionOf(SortedSets.score(place));
        }
      }
      case BYRADIUS -> {
        double radius = Arguments.real(argv[at], "need numeric radius");
        require(radius >= 0, "radius cannot be negative");
        unit = Unit.parse(argv[at + 1]);
        area = Area.circle(unit.toMeters(radius));
      }
      case BYBOX -> {
        double width = Arguments.real(argv[at], "need numeric width");
        double height = Arguments.real(argv[at + 1], "need numeric height");
        require(width >= 0 && height >= 0, "height or width cannot be negative");
        unit = Unit.parse(argv[at + 2]);
        area = Area.box(unit.toMeters(width), unit.toMeters(height));
      }
    }
  }

  private void check() throws ReplyException {
    require(
        !stores() || !hasDetails(),
        (form.isGeneral() ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
            + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    if (form.isGeneral()) {
      String name = Args.text(argv[0]);
      require(
          has(Option.FROMMEMBER) || has(Option.FROMLONLAT),
          "exactly one of FROMMEMBER or FROMLONLAT can be specified for " + name);
      require(
          has(Option.BYRADIUS) || has(Option.BYBOX),
          "exactly one of BYRADIUS and BYBOX can be specified for " + name);
    }
    require(has(Option.COUNT) || !has(Option.ANY), "the ANY argument requires COUNT argument");
  }

  private static void require(boolean holds, String error) throws ReplyException {
    if (!holds) {
      throw new ReplyException(Reply.err(error));
    }
  }
}
