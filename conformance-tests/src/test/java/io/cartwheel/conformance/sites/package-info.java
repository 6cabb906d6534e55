/** Linked clusters. Start with {@code SitesTest}. */
package io.cartwheel.conformance.sites;
