/**
 * The commands of one connection, from their parsed arguments to their replies. {@code
 * SessionIntake} refuses, queues or accepts a command, {@code CommandOrder} says when it may run,
 * {@code SessionCommands} begins it, {@code RunningCalls} takes its reply, and {@code
 * SessionReplies} keeps the replies in request order. Commands that would wait for each other run
 * together as a {@code ConnectionBatch}. A read whose reply exceeds the memory budget runs again
 * once it fits ({@code ReplyBudget}).
 *
 * <p>{@code PendingCall.State} lists the stages of a call. {@code CommandObserver} tells tracking,
 * statistics, the slow log and MONITOR of it, through {@code CallTracking} and {@code
 * CallStatistics}.
 *
 * <p>May import {@code io}, {@code control} and {@code flow}. Start with {@code SessionIntake}.
 */
package io.cartwheel.resp.server.dispatch;
