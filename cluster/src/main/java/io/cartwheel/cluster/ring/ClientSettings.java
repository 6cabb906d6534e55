package io.cartwheel.cluster.ring;

import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/**
 * What a member's front end offers to the gateways. Unlike {@link SharedSettings}, it changes while
 * the member runs. The cluster reads none of it.
 *
 * @param values the settings that change replies, by name
 * @param logins the hash of the member's password, and the users of its ACL file
 */
@NullMarked
public record ClientSettings(SortedMap<String, String> values, byte[] logins) {}
