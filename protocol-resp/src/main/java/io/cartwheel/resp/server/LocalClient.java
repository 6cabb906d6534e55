package io.cartwheel.resp.server;

import io.cartwheel.resp.acl.Account;
import java.net.InetSocketAddress;
import org.jspecify.annotations.NullMarked;

/**
 * Who uses a {@link LocalConnection}.
 *
 * @param account whose rights it has
 * @param name as CLIENT SETNAME gives it
 * @param address of whoever it works for, as CLIENT LIST and the logs show it
 * @param isProfiled whether its commands can enter the slow log and the hot keys
 */
@NullMarked
public record LocalClient(
    Account account, String name, InetSocketAddress address, boolean isProfiled) {}
