/**
 * The checks of {@code cartwheel doctor} and of the console. {@code Survey} asks every member what
 * it knows, over the client port; {@code PeerSurvey} does so from inside a node. Each check is a
 * pure function from those answers to findings.
 *
 * <p>May import {@code client}, {@code settings} and {@code support}. Start with {@code Doctor}.
 */
package io.cartwheel.server.doctor;
