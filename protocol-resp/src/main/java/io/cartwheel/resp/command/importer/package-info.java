/**
 * IMPORTER: the commands with which an import from a running Redis writes to the cluster. They
 * apply each batch exactly once, mark the keys as imported, and hold their expiries until the
 * import ends. Start with {@link io.cartwheel.resp.command.importer.ImportState}, then {@link
 * io.cartwheel.resp.command.importer.ImportBatch}.
 *
 * <p>May import {@code command} and its packages {@code argument}, {@code plan}, {@code session},
 * {@code transaction}, {@code update} and {@code walk}, and {@code protocol}.
 */
package io.cartwheel.resp.command.importer;
