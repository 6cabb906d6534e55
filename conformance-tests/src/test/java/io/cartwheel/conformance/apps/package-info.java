/** Real job queues and caches, also while nodes fail. Start with {@code ApplicationsTest}. */
package io.cartwheel.conformance.apps;
