/**
 * Backups of a whole cluster, and restores; README.md has the design. All of it runs in the command
 * line's process, as a client of the nodes.
 *
 * <p>{@link io.cartwheel.server.backup.BackupJob} has the nodes fix a {@code ClusterSnapshot},
 * merges their rows ({@code MergedRows}), turns those into keys without versions ({@code
 * KeyAssembler}), cuts them into segments ({@code Segmenter}), and stores what has changed in each
 * ({@code SegmentEncoder}) in a {@link io.cartwheel.server.backup.Repository}. {@link
 * io.cartwheel.server.backup.RestoreJob} writes them to any cluster, by commands ({@code
 * LoadConnections}) or straight to their owners ({@code PageWindows}), alone or as one of several
 * {@code RestoreParts}.
 *
 * <p>May import {@code backup.store}, {@code client}, {@code migration.report} and {@code support}.
 */
@NullMarked
package io.cartwheel.server.backup;

import org.jspecify.annotations.NullMarked;
