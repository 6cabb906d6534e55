/**
 * What concurrent clients see at each consistency level. The package {@code history} judges their
 * records. Start with {@code HistoryTest}.
 */
package io.cartwheel.conformance.consistency;
