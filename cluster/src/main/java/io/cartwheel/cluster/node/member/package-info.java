/**
 * Wires a member: its data directory, its replica, their maintenance, the locks and the backups.
 *
 * <p>Must not import {@code gateway}. Start with {@code MemberParts}; {@code MemberServices} lists
 * what a member answers.
 */
@NullMarked
package io.cartwheel.cluster.node.member;

import org.jspecify.annotations.NullMarked;
