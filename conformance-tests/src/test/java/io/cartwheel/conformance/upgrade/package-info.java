/** Upgrades, and the data of earlier releases. Start with {@code LatestReleaseUpgradeTest}. */
package io.cartwheel.conformance.upgrade;
