/**
 * Small types that the node and the command line share: errors for users, the version, addresses.
 *
 * <p>Imports nothing of Cartwheel.
 */
package io.cartwheel.server.support;
