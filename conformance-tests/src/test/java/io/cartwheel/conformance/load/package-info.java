/** Clusters under heavy load, with little memory, and while they change. */
package io.cartwheel.conformance.load;
