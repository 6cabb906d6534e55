package io.cartwheel.server.backup;

/** Is told what a job is doing, on the job's thread. */
public interface Listener {
  /**
   * Called often.
   *
   * @param fraction of the stage that is done, from 0 to 1
   */
  void onProgress(String stage, double fraction, long keys);

  /** Something that the operator should know. */
  void note(String text);
}
