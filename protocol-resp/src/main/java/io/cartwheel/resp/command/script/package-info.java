/**
 * EVAL, FCALL, SCRIPT and FUNCTION. A function is a script whose {@code Source} is a library; see
 * {@code Registration}. A script runs in one of two ways:
 *
 * <ul>
 *   <li>On the {@code ShortPath}, as one update at the coordinator of its declared keys, on that
 *       node's event loop ({@code ScriptUpdate}). This needs keys of one slot and little work. A
 *       script that turns out to need more is dropped there, having changed nothing.
 *   <li>As a {@code ScriptTransaction} on a script thread of the client's node, which is suspended
 *       whenever a command needs a lock or a row ({@code TransactionKeys}).
 * </ul>
 *
 * <p>Either way {@code Interpreter} runs the Lua code, and every command that it calls passes
 * through {@code InnerCommands}. A run may be repeated, so it has no effect but on its keys: what
 * it publishes and logs comes back with its reply ({@code Effects}), and so does a report of its
 * commands ({@code ScriptRecorder}).
 *
 * <p>May import {@code command}, its {@code argument}, {@code plan}, {@code session}, {@code
 * transaction} and {@code update}; {@code metrics}, {@code push} and {@code rdb}; and {@code lua},
 * which is not loaded before the first script. Start with {@code ScriptCommands}, then {@code
 * Evaluation}.
 */
package io.cartwheel.resp.command.script;
