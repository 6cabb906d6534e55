/**
 * MULTI, EXEC, DISCARD, WATCH, UNWATCH and TXN. {@code TransactionBuilder} turns the commands of a
 * transaction into steps, with the watched keys or the comparisons as conditions in front. Within
 * one slot the steps travel to the keys' coordinator as one {@code TransactionUpdate}. Across slots
 * this node locks the keys, and {@code TransactionDriver} executes the steps here. {@code
 * BatchBuilder} does the same for independent commands of a pipeline.
 *
 * <p>May import {@code command} with its {@code argument}, {@code plan}, {@code session}, {@code
 * strings} and {@code update}, {@code protocol}, and the cluster's {@code request}, {@code ring}
 * and {@code version}. Start with {@code TransactionCommands}.
 */
package io.cartwheel.resp.command.transaction;
