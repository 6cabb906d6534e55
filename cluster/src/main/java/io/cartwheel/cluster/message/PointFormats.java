package io.cartwheel.cluster.message;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.PointMessages.Answer;
import io.cartwheel.cluster.message.PointMessages.Cancel;
import io.cartwheel.cluster.message.PointMessages.Confirm;
import io.cartwheel.cluster.message.PointMessages.Phase;
import io.cartwheel.cluster.message.PointMessages.Step;
import java.util.List;
import java.util.stream.Stream;

/** The binary forms of the {@link PointMessages}. */
final class PointFormats {
  private static final List<Phase> PHASES = List.of(Phase.values());

  static final List<Format<?>> ALL =
      Stream.<Format<?>>of(
              new Format<>(
                  235,
                  Step.class,
                  (out, m) ->
                      out.writeLong(m.id())
                          .writeLong(m.point())
                          .writeVarint(PHASES.indexOf(m.phase())),
                  in ->
                      new Step(
                          in.readLong(),
                          in.readLong(),
                          PHASES.get(in.readVarint(PHASES.size() - 1)))),
              new Format<>(
                  236,
                  Confirm.class,
                  (out, m) -> {
                    out.writeLong(m.id())
                        .writeLong(m.point())
                        .writeLong(m.timeMillis())
                        .writeVarint(m.pauseMillis());
                    Fields.names(out, m.participants());
                    Fields.names(out, m.dispensable());
                  },
                  in ->
                      new Confirm(
                          in.readLong(),
                          in.readLong(),
                          in.readLong(),
                          in.readVarint(Integer.MAX_VALUE),
                          Fields.names(in),
                          Fields.names(in))),
              new Format<>(
                  237,
                  Cancel.class,
                  (out, m) -> out.writeLong(m.id()).writeLong(m.point()).writeString(m.reason()),
                  in -> new Cancel(in.readLong(), in.readLong(), in.readString())),
              new Format<>(
                  238,
                  Answer.class,
                  (out, m) -> {
                    out.writeLong(m.id()).writeString(m.refusal()).writeBoolean(m.isFilled());
                    Fields.names(out, m.reachable());
                    out.writeLong(m.recoveredRecords());
                  },
                  in ->
                      new Answer(
                          in.readLong(),
                          in.readString(),
                          in.readBoolean(),
                          Fields.names(in),
                          in.readLong())))
          .<Format<?>>map(format -> format.since(Feature.RECOVERY_POINTS))
          .toList();

  private PointFormats() {}
}
