/**
 * Executes writes at their coordinator. {@link
 * io.cartwheel.cluster.coordinate.write.execute.WritePipeline} admits them, and a {@code
 * WriteOperation} takes those of one key through the other stages. Its executor depends on what the
 * update needs: {@code RowExecutor} works on the keys' own rows, with {@code WriteVersioner}, and
 * {@code CollectionExecutor} on drafts with elements. {@code FailbackGuard} covers the return of an
 * owner, and {@code CollectionMaintenance} makes the writes that no client asks for.
 *
 * <p>May import {@code replicate}, {@code write}, {@code read} and {@code operation}. Start with
 * {@code WriteOperation}.
 */
package io.cartwheel.cluster.coordinate.write.execute;
