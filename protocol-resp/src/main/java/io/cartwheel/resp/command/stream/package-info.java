/**
 * Streams and their consumer groups. {@code StreamCommands} lists the commands; begin with {@code
 * StreamKey} for entries, and with {@code Backlog} for how a group misses none of them.
 *
 * <pre>
 * kind          name                     value
 * ENTRY         ID, distinction          span, node, fields          Entry
 * STREAM_STATE  's'                      what removed entries told   Past
 * STREAM_STATE  'g', group               what it has been given      GroupProgress
 * STREAM_STATE  'c', group, consumer     when it was seen, active    ConsumerTimes
 * PENDING       group, ID                consumer, time, deliveries  Pending
 * GAP           span                                                 Gaps
 * </pre>
 *
 * <p>Each of these is replicated on its own, so any may be there without any other. The classes
 * that wrap a draft live for one run of one command, and throw what the draft throws.
 */
package io.cartwheel.resp.command.stream;
