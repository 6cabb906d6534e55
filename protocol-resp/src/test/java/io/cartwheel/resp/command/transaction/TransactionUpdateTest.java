package io.cartwheel.resp.command.transaction;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.update.SliceQuery;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Ten reads of a string of zeros, in a step that has room for four such strings. */
class TransactionUpdateTest {
  private static final int LENGTH = 100_000;

  @Test
  void searchesThatEndAtOnce_fitAStep() {
    assertInstanceOf(UpdateResult.Sequence.class, execute(ByteRange.Want.FIRST_WITH_ZERO));
  }

  @Test
  void scansOfTheWholeValue_doNot_howeverShortTheirResults() {
    assertThrows(StepTooLarge.class, () -> execute(ByteRange.Want.FIRST_WITH_ONE));
    assertThrows(StepTooLarge.class, () -> execute(ByteRange.Want.COUNT_OF_ONES));
  }

  private static UpdateResult execute(ByteRange.Want want) {
    WorkingSet keys = WorkingSet.ofValues(List.of(Reading.NOTHING), 0, false);
    keys.apply(0, new Update.Change.Put(new byte[LENGTH], Sibling.STRING, Sibling.NO_EXPIRY));
    AtomicStep step =
        new AtomicStep.Write(new int[1], new SliceQuery(List.of(new ByteRange(0, -1, want))));
    return new TransactionUpdate(Collections.nCopies(10, step), 4L * LENGTH).execute(keys);
  }
}
