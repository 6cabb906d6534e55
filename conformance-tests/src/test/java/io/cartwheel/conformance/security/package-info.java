/** TLS, secrets, users and protected mode. */
package io.cartwheel.conformance.security;
