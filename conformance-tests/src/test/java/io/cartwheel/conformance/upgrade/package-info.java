/** Rolling upgrades, and the data of earlier releases. Start with {@code ReleaseUpgradeTest}. */
package io.cartwheel.conformance.upgrade;
