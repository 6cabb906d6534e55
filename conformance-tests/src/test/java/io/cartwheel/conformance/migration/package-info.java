/** Import, export and verification against real servers. Start with {@code MigrationKit}. */
package io.cartwheel.conformance.migration;
