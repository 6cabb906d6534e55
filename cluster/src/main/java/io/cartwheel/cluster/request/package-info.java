/**
 * What a front end can ask of the cluster, and how that can end. Nothing here does anything: {@link
 * io.cartwheel.cluster.request.Coordinator} is the face, and {@code coordinate} is behind it.
 *
 * <p>May import {@code message} and the floor below. Start with {@code Coordinator}, then {@link
 * io.cartwheel.cluster.request.Update} and its {@code WorkingSet}.
 */
package io.cartwheel.cluster.request;
