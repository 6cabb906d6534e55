package io.cartwheel.resp.command.plan;

import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;

/** Takes the reply to a plan: once, by one of the methods, from any thread. */
public interface Recipient extends Consumer<Reply> {
  @Override
  void accept(Reply reply);

  /**
   * Takes an array that is too large to be kept in memory. Its items are what these plans answer,
   * which are carried out one after another as the client takes the replies; a plan is carried out
   * once more if there was no room for its reply. If one fails the connection is closed, because
   * the client has already been promised the others.
   */
  void acceptArray(List<? extends Plan> items);

  /** The same for a reply whose items come page by page. */
  void acceptPages(Plan.Pages pages);

  /**
   * The reply may have to wait for a silent gateway, a distant site or many transactions, which
   * must not hold up other clients. From any thread.
   */
  void onLongWait();
}
