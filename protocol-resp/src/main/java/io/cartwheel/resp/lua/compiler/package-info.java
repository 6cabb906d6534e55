/**
 * Compiles Lua 5.1 (reference manual, chapter 2) into instructions for a register machine, in time
 * proportional to the source. {@code Lexer} makes tokens, {@code Parser} a syntax tree whose names
 * are resolved, and {@code StatementCompiler} a {@code Prototype} for each function.
 *
 * <p>No pass recurses deeper than a multiple of {@code Lexer.MAX_DEPTH}: constructs that may be of
 * any length, such as {@code a + b + c} or {@code elseif}, are lists in the tree.
 *
 * <p>A Java string here has one char for each byte. May import {@code protocol}. Start with {@code
 * Opcode}.
 */
package io.cartwheel.resp.lua.compiler;
