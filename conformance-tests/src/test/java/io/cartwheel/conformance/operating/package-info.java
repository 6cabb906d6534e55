/** An operator's work: starting, restarting and watching nodes. */
package io.cartwheel.conformance.operating;
