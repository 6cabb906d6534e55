/**
 * What operators ask of the whole cluster through one node: which keys have siblings, what each
 * replica holds of a key, which keys are busiest, and each node's report. Nothing here changes a
 * row or starts a repair, so a lost or repeated message is harmless.
 *
 * <p>Clients ask two such questions, about subscribers and idle keys; see {@link
 * io.cartwheel.cluster.inspect.ClientUsage}.
 *
 * <p>All questions travel as {@code AdminMessages.Inspect}, whose first byte names the topic. Each
 * topic's class has both sides, and its binary form.
 *
 * <p>May import {@code replica}, {@code request} and the layers below. Start with {@link
 * io.cartwheel.cluster.inspect.Inspector}.
 */
package io.cartwheel.cluster.inspect;
