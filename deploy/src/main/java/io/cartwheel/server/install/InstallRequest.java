package io.cartwheel.server.install;

import io.cartwheel.server.client.Logins;
import io.cartwheel.server.setup.PlannedNode.Role;
import java.util.List;

/**
 * What the operator has asked to install.
 *
 * @param roles those of the folder that are to be installed
 * @param replaces whether the folder wins over edited settings, and those of another node
 * @param isAlias whether the folder's host name is this machine's, although it cannot tell
 * @param logins for the nodes that run
 */
public record InstallRequest(
    Folder folder, List<Role> roles, boolean replaces, boolean isAlias, Logins logins) {}
