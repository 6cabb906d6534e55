/**
 * Links whole clusters, called sites, so that all of them take writes.
 *
 * <p>A partition's fittest owner is its <em>leader</em> ({@code Leadership}). It ships every change
 * of its replica to the partition's leader at each other site ({@code SiteSender}, {@code
 * PartitionFeed}), where the rows are merged and replicated like a write ({@code SiteReceiver}). A
 * feed begins with a comparison of hash trees ({@code PartitionRepair}), so nothing is queued while
 * a link is down.
 *
 * <p>The list of sites and the homes of keyspaces are in the system database, which the sites share
 * ({@code SiteDirectory}). Lower layers see this package only as {@code LinkedSites}. Start with
 * {@code PartitionFeed}.
 */
package io.cartwheel.cluster.site;
