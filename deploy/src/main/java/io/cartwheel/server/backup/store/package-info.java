/**
 * Where the files of backups are kept: in a directory, or under a prefix of an S3 bucket. Start
 * with {@link io.cartwheel.server.backup.store.Store}. This package knows nothing of what the files
 * contain, and is the only one that uses the AWS SDK.
 *
 * <p>May import {@code client} and {@code tls}.
 */
@NullMarked
package io.cartwheel.server.backup.store;

import org.jspecify.annotations.NullMarked;
