/**
 * An interpreter of Lua 5.1 that runs untrusted scripts within bounds on instructions, time, memory
 * and depth.
 *
 * <p>It is not a library's, because no library can keep those bounds and give Redis's results. The
 * C implementation behind JNI has no allocator that Java can limit, one concatenation in it can
 * take gigabytes, and a long pattern overflows the native stack and ends the process. LuaJ is Lua
 * 5.2, and computes wrong values in calls and tables. Random programs are compared with a real
 * Redis instead ({@code RandomScriptTest}).
 *
 * <p>A run keeps all its state in its {@code Sandbox}, none in the thread, and Lua's calls are
 * frames on the heap. Only this package can change a table, so every write is checked and counted.
 *
 * <p>A Java string here has one char for each byte of a Lua string. May import {@code lua.compiler}
 * and {@code protocol}. Start with {@code Sandbox}, then {@code Machine} and {@code Meter}.
 */
package io.cartwheel.resp.lua;
