/**
 * The JSON.* commands. A document is one row, and {@code io.cartwheel.resp.json} works on its text.
 *
 * <p>Start with the table in {@code JsonCommands}. A read is a {@code JsonQuery}, which applies the
 * path where the document is ({@code JsonGet}, {@code JsonQueries}). A write is a {@code
 * JsonUpdate}, which carries the command's words to the key's coordinator ({@code ValueEdits},
 * {@code ArrayEdits}).
 */
package io.cartwheel.resp.command.json;
