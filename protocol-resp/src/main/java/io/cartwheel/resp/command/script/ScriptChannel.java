package io.cartwheel.resp.command.script;

import org.jspecify.annotations.NullMarked;

/** A channel to which a script publishes, by PUBLISH or else by SPUBLISH. */
@NullMarked
record ScriptChannel(String name, boolean isSharded) {}
