/**
 * JSON documents as text. {@code JsonText} parses a client's input with Jackson, and writes it in a
 * canonical form, which is what a row stores and what JSON.GET returns.
 *
 * <p>No tree is built. A {@code JsonValue} is a position in canonical text, and a change is a set
 * of {@code Splices}. So a command scans a document up to its matches, and copies it at most once.
 * Repeated reads of a large document skip the scan through its {@code DocumentIndex}. A {@code
 * WorkBudget} bounds the time and memory of each command.
 *
 * <p>May import only {@code ByteWriter} from the rest of Cartwheel.
 */
package io.cartwheel.resp.json;
