/**
 * The state of a node that affects all of its connections: {@code MONITOR} feeds, {@code CLIENT
 * PAUSE}, and the services that commands use.
 *
 * <p>Imports no other package of {@code server}. Start with {@code NodeServices}.
 */
package io.cartwheel.resp.server.control;
