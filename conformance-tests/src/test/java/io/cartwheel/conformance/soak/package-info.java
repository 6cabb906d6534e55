/** Applications under faults, for long enough to show a leak. Start with {@code SoakTest}. */
package io.cartwheel.conformance.soak;
