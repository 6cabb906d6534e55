/**
 * Users and their rights, as in Redis 7's access control lists.
 *
 * <p>A {@link io.cartwheel.resp.acl.User} is an immutable value that rules build. Its {@link
 * io.cartwheel.resp.acl.Permissions} judge the {@link io.cartwheel.resp.acl.Needs} of a command.
 * {@link io.cartwheel.resp.acl.UserStore} keeps the users in the system database, {@link
 * io.cartwheel.resp.acl.Users} has them at hand for one node, and each connection has a {@link
 * io.cartwheel.resp.acl.Login}. Start with {@link io.cartwheel.resp.acl.AccessControl}.
 *
 * <p>Names, patterns and rules are strings with one char for each byte. The package knows neither
 * the command table nor connections.
 */
@NullMarked
package io.cartwheel.resp.acl;

import org.jspecify.annotations.NullMarked;
