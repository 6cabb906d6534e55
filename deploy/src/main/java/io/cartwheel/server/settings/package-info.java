/**
 * A node's settings: their table, and how they are read from files, variables and options, checked,
 * and written back.
 *
 * <p>Knows nothing of a running node. Start with {@code SettingTable}, then {@code SettingSources}
 * and {@code Settings}.
 */
package io.cartwheel.server.settings;
