/**
 * The keyspaces and the settings that all nodes are to share.
 *
 * <p>{@code KeyspaceProposals} turns an operator's command into a change, and {@code
 * KeyspaceAgreement} takes it through its steps; until then the {@code ConfiguredKeyspaces} hold.
 * {@code MemberSettings} reports where members differ. A gateway inherits from the members, through
 * {@code SettingsOffer}, {@code MemberProfiles} and {@code GatewayKeyspaces}.
 *
 * <p>May import the other subpackages of {@code membership}. Start with {@link
 * io.cartwheel.cluster.membership.settings.KeyspaceAgreement}.
 */
package io.cartwheel.cluster.membership.settings;
