/**
 * Applications that run for long enough to show a leak: under faults in {@code SoakTest}, and for
 * an hour and a half in {@code LongSoak}.
 */
package io.cartwheel.conformance.soak;
