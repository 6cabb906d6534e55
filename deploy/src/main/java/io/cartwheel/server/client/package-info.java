/**
 * A blocking, pipelining RESP2 client, for the command line and for migrations. Unlike a client
 * library it bounds the size of what it reads, and can read a long array item by item. The server
 * may be a Redis, a Valkey or a Cartwheel node.
 *
 * <p>May import {@code support}, {@code resp.protocol} and {@code resp.rdb}. Start with {@code
 * RedisConnection}; {@code NodeClient} is its short form for administrative commands.
 */
package io.cartwheel.server.client;
