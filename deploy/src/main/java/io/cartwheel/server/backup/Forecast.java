package io.cartwheel.server.backup;

/**
 * What a restore would do with the selected keys, if clients changed none meanwhile.
 *
 * @param created keys of the backup that the target lacks
 * @param replaced keys that both have, and that get the backup's value
 * @param kept keys that both have, and that keep the target's value
 * @param deleted keys of the target that the backup does not bring back
 * @param expired keys whose time has passed since the backup
 * @param unfit keys that are beyond the target's limits
 */
public record Forecast(
    long created, long replaced, long kept, long deleted, long expired, int unfit) {}
