package io.cartwheel.resp.command.geo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("compatibility")
class GeoCommandsTest {
  private static final long SEED = Long.getLong("seed", Tier.firstSeed(1));
  private static final int ROUNDS = Tier.size(40, 250, 1_000);
  private static final int PLACES = 150;
  private static final double METERS_PER_DEGREE = 111_000;

  private final Console console = new Console();
  private final SplittableRandom random = new SplittableRandom(SEED);

  /** Crowds from metres to the whole Earth across, also at the edges of the map. */
  @Test
  void searches_findWhatRedisFinds_inItsOrder(@TempDir Path directory) throws IOException {
    try (RealRedis redis = RealRedis.start(directory)) {
      for (int round = 0; round < ROUNDS; round++) {
        Position middle =
            new Position(
                round % 4 == 0 ? 180 : random.nextDouble(-180, 180), random.nextDouble(-90, 90));
        double degrees = Math.pow(10, random.nextDouble(-4, 2.5));
        String key = "crowd" + round;
        compare(
            redis,
            "GEOADD "
                + key
                + IntStream.range(0, PLACES)
                    .mapToObj(i -> " " + near(middle, degrees) + " p" + i)
                    .collect(Collectors.joining()));
        for (int i = 0; i < 5; i++) {
          String from = "GEOSEARCH " + key + " FROMLONLAT " + near(middle, degrees);
          compare(redis, from + " BYRADIUS %s m WITHDIST WITHHASH".formatted(meters(degrees)));
          compare(
              redis, from + " BYBOX %s %s m WITHCOORD".formatted(meters(degrees), meters(degrees)));
          compare(
              redis,
              "GEORADIUSBYMEMBER %s p%d %s ft COUNT 9 ANY".formatted(key, i, meters(degrees)));
          compare(redis, "GEODIST %s p%d p9 mi".formatted(key, i));
          compare(redis, "GEOHASH %s p%d".formatted(key, i));
        }
      }
    }
  }

  @Test
  void scoresThatAreNoPlaces_stillLieOnTheMap() {
    for (double score : new double[] {-1, 0.5, 1e300, Double.NEGATIVE_INFINITY}) {
      Position position = Cell.positionOf(score);

      assertTrue(Math.abs(position.longitude()) <= Position.MAX_LONGITUDE);
      assertTrue(Math.abs(position.latitude()) <= Position.MAX_LATITUDE);
    }
  }

  private double meters(double degrees) {
    return random.nextDouble(degrees * METERS_PER_DEGREE);
  }

  private String near(Position middle, double degrees) {
    double longitude = middle.longitude() + random.nextDouble(-degrees, degrees);
    double latitude = middle.latitude() + random.nextDouble(-degrees, degrees);
    return Math.IEEEremainder(longitude, 360)
        + " "
        + Math.max(-Position.MAX_LATITUDE, Math.min(Position.MAX_LATITUDE, latitude));
  }

  private void compare(RealRedis redis, String command) throws IOException {
    assertEquals(
        redis.run(command.split(" ")), console.line(command), command + " with -Dseed=" + SEED);
  }
}
