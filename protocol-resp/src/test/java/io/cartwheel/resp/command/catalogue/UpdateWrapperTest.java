package io.cartwheel.resp.command.catalogue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.resp.command.update.UpdateWrapper;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpdateWrapperTest {
  /** The exceptions call the wrapper's own methods, or are the same for all updates. */
  @Test
  void wrapper_forwardsEveryDefaultMethod() {
    assertEquals(
        List.of("executeUnlessPaged", "isQuery", "results", "send"),
        Arrays.stream(UpdateWrapper.class.getMethods())
            .filter(method -> method.isDefault() && !method.isBridge())
            .filter(method -> method.getDeclaringClass() != UpdateWrapper.class)
            .map(Method::getName)
            .sorted()
            .toList());
  }

  @Test
  void sequence_needsWhatAnyStepNeeds_andAllowsWhatAllStepsAllow() {
    Traits set = Traits.OVERWRITE.with(Trait.IGNORES_VALUES);
    Traits hset = Traits.of(Access.ELEMENT_OVERWRITE).with(Trait.USES_ELEMENTS);
    Traits getDel = Traits.READ_MODIFY_WRITE.with(Trait.ANSWERS_VALUE);

    assertEquals(set, ofSteps(set, set));
    assertEquals(Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS), ofSteps(set, hset, set));
    assertEquals(Traits.READ_MODIFY_WRITE, ofSteps(getDel));
  }

  private static Traits ofSteps(Traits... steps) {
    return Traits.ofSteps(List.of(steps), step -> step);
  }
}
