/**
 * Client libraries behind one interface, so that one set of scenarios, {@code ClientMatrixTest},
 * runs on all of them. Start at {@link io.cartwheel.conformance.clients.Driver}; {@link
 * io.cartwheel.conformance.clients.Library} lists them, and says what each has. A driver calls its
 * library as an application would, and checks nothing. It imports nothing else of Cartwheel.
 */
package io.cartwheel.conformance.clients;
