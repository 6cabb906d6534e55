/** Checks the manual's links, names and examples. */
package io.cartwheel.conformance.manual;
