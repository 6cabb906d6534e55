/** The protocol and the commands, on a cluster of real processes. */
package io.cartwheel.conformance.commands;
