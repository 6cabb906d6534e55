/**
 * The checks of {@code cartwheel doctor}. {@code Survey} asks every member what it knows, over the
 * client port; each check is a pure function from those answers to findings.
 *
 * <p>May import {@code client} and {@code support}. Start with {@code Doctor}.
 */
package io.cartwheel.server.doctor;
