/** Backups, checkpoints and restores. Start with {@code ClusterBackupTest}. */
package io.cartwheel.conformance.backup;
