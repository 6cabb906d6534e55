package io.cartwheel.resp.server.flow;

/**
 * What a connection keeps in memory, in bytes.
 *
 * @param query what has arrived and is not yet a word of a command
 * @param queryFree room for more of it
 * @param words those of commands that are incomplete, or whose reply is not on its way yet
 * @param output replies on their way to the client
 * @param waitingReplies replies that wait for the reply to an earlier command
 */
public record ClientMemory(
    long query, long queryFree, long words, long output, long waitingReplies) {
  public long total() {
    return query + queryFree + words + output + waitingReplies;
  }
}
