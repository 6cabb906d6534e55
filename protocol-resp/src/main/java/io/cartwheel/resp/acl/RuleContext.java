package io.cartwheel.resp.acl;

/** What the meaning of a rule depends on. */
record RuleContext(CommandCatalog catalog, AclSettings settings) {}
