/**
 * Paths into JSON documents, in both of Redis's syntaxes: JSONPath, which starts with {@code $},
 * and the legacy paths. Libraries for JSONPath have other dialects, need a tree, and cannot limit
 * their work.
 *
 * <p>{@code PathParser} makes a {@code JsonPath}, which is a list of {@code PathSegment}s. May
 * import only {@code json}.
 */
package io.cartwheel.resp.json.path;
