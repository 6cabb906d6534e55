/**
 * The one total under which all of a node's memory budgets and caches stand. {@code MemoryUse}
 * lists the budgets, {@code OverdraftBudget} serves holders that grow while they wait, and {@code
 * CacheMemory} gives the caches what requests leave. README.md explains why waiting for memory
 * cannot deadlock.
 *
 * <p>May import {@code environment} and {@code metric}. Start with {@code NodeMemory}.
 */
package io.cartwheel.cluster.memory;
