/**
 * The tools copy what the command simulation leaves. Start with {@code CarrySimulationTest}; each
 * procedure is a {@code Carrier}.
 */
package io.cartwheel.conformance.carry;
