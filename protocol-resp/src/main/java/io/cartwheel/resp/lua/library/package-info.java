/**
 * The libraries that Redis gives to scripts: of Lua 5.1 the basic functions, {@code string}, {@code
 * table}, {@code math} and {@code coroutine} (reference manual, chapter 5), and {@code bit}, {@code
 * struct}, {@code cjson} and {@code cmsgpack}. Nothing here reaches beyond the script's own values,
 * and every loop and everything that is made is told to the meter.
 *
 * <p>May import {@code lua}. Start with {@code Libraries}.
 */
package io.cartwheel.resp.lua.library;
