# Alert rules for Prometheus. They expect the nodes to be scraped by a job named cartwheel.
# A rule about a whole cluster drops only the labels of its nodes, so any other label keeps two clusters apart.
# docs/operating/monitoring.md explains how to load them.
groups:
  - name: cartwheel-availability
    rules:
      - alert: CartwheelNodeDown
        expr: up{job="cartwheel"} == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes"
          description: Restart the node. If a member will not come back, use RING REPLACE or RING REMOVE.
      - alert: CartwheelMembersUnreachable
        expr: cartwheel_members - cartwheel_members_reachable > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} of the members"
          description: RING NODES names them. If they answer scrapes, check the network between the nodes.
      - alert: CartwheelNotReady
        expr: cartwheel_ready == 0 unless cartwheel_drained == 1 unless cartwheel_lease_missing == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot serve all requests"
          description: /health/ready on that node gives the reason.
      - alert: CartwheelGatewayWithoutLease
        expr: cartwheel_lease_missing == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The gateway {{ $labels.instance }} refuses data commands"
          description: No member accepts it. /health/ready gives the reason; check its seeds, secret and certificate.
      - alert: CartwheelDegraded
        # Storage and blocked keys have alerts of their own.
        expr: >-
          cartwheel_degraded == 1 unless cartwheel_storage_disk_low + cartwheel_storage_stalled
          + cartwheel_storage_unreachable + cartwheel_transaction_blocked_keys > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is ready, but cannot serve some keys"
          description: cartwheel doctor and INFO ring give the reason. Bring the missing nodes back.
      - alert: CartwheelLeftDrained
        expr: cartwheel_drained == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been drained for an hour"
          description: No other node is safe to stop meanwhile. RING UNDRAIN ends it.
      - alert: CartwheelQuorumErrors
        expr: rate(cartwheel_coordinator_no_quorums_total[2m]) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Clients of {{ $labels.instance }} get -NOQUORUM"
          description: Check the other nodes and the network.
      - alert: CartwheelSlowWrites
        expr: histogram_quantile(0.99, rate(cartwheel_coordinator_put_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 of writes at {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: Look at the slow log, the disks' commit times and garbage collection.
      - alert: CartwheelClientsNearLimit
        expr: cartwheel_clients_connected / cartwheel_clients_limit > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of maxclients"
          description: Raise maxclients and the limit on open files, or find the client that leaks connections.

  - name: cartwheel-storage
    rules:
      - alert: CartwheelDiskLow
        expr: cartwheel_storage_disk_low == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} stores no more values"
          description: Add disk space or nodes, or delete keys.
      - alert: CartwheelDiskFilling
        # A gateway has no disk, and reports -1.
        expr: predict_linear(cartwheel_storage_disk_free_bytes[6h], 24 * 3600) < 0 and cartwheel_storage_disk_free_bytes >= 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day"
          description: Add disk space or nodes, or delete keys.
      - alert: CartwheelWorkWaiting
        expr: cartwheel_work_waiting > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Background work at {{ $labels.instance }} waits for a node or site"
          description: Run cartwheel doctor, which names the work and what it waits for.
      - alert: CartwheelScrubOverdue
        expr: cartwheel_scrub_overdue == 1
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not read all its data within scrub.interval"
          description: Damage may go unnoticed. Relieve the disk, or raise scrub.interval.
      - alert: CartwheelScrubFindings
        expr: cartwheel_scrub_findings > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The scrub at {{ $labels.instance }} found rows that did not match their summaries"
          description: Check the node's log, disk and memory. A RING SCRUB without findings clears this.
      - alert: CartwheelDiskDamaged
        expr: delta(cartwheel_storage_salvages[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has salvaged damaged files"
          description: It replaces their rows by itself. Check the disk, and replace it if this recurs.
      - alert: CartwheelStorageStalled
        expr: cartwheel_storage_stalled > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The storage engine of {{ $labels.instance }} accepts no writes"
          description: Check the disk.
      - alert: CartwheelDatabaseUnreachable
        expr: cartwheel_storage_unreachable == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach its JDBC database"
          description: Restore the database before the write log fills.

  - name: cartwheel-security
    rules:
      - alert: CartwheelCertificateExpiring
        expr: (cartwheel_tls_certificate_expiry_seconds > 0) - time() < 21 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: Replace its files, or those of its CA. The node reloads them within seconds.
      - alert: CartwheelCertificateNotReloaded
        expr: cartwheel_tls_reload_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its changed TLS files"
          description: Its log says why. It keeps the former certificates until it restarts.
      - alert: CartwheelOldSecretAccepted
        expr: cartwheel_transport_old_secret > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} still accepts the former cluster.secret"
          description: End the rotation with CONFIG SET cluster.old-secret "" on each node.

  - name: cartwheel-backup
    rules:
      - alert: CartwheelBackupTooOld
        # For daily backups that take less than six hours.
        expr: min without (instance, pod, container) (cartwheel_backup_age_seconds >= 0) > 30 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The latest complete backup is {{ $value | humanizeDuration }} old"
          description: Read the log of cartwheel-backup.service, or of the CronJob.
      - alert: CartwheelNoBackup
        expr: max without (instance, pod, container) (cartwheel_backup_age_seconds) < 0
        for: 2d
        labels: {severity: info}
        annotations:
          summary: The cluster has recorded no backup
          description: Schedule cartwheel backup create. Backups are recorded from cluster version 2 on.

  - name: cartwheel-replication
    rules:
      - alert: CartwheelRepairBehind
        expr: cartwheel_ring_partitions_not_current > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.instance }} wait for repair"
          description: RING SYNC shows which comparison does not finish.
      - alert: CartwheelKeysBlocked
        expr: cartwheel_transaction_blocked_keys > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} keys are blocked at {{ $labels.instance }}"
          description: Bring the missing nodes back. If they are lost for good, remove them and send RING UNBLOCK.
      - alert: CartwheelHintsDropped
        expr: increase(cartwheel_hints_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops hints"
          description: A node has been away too long for hints. Bring it back; anti-entropy repairs it.
      - alert: CartwheelImportStalled
        expr: max without (instance, pod, container) (cartwheel_import_stalled) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The import is stalled, and imported keys do not expire
          description: cartwheel import status says why. If the source is gone for good, stop the import.
      - alert: CartwheelImportBehind
        expr: max without (instance, pod, container) (cartwheel_import_lag_seconds * cartwheel_import_following) > 60
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The import is {{ $value }} s behind its source"
          description: Let it catch up before you cut over. If the lag grows, reduce the source's writes.
      - alert: CartwheelSiteLagging
        expr: max without (instance, pod, container) (cartwheel_site_lag_seconds) > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Another site lacks this site's recent writes
          description: RING SITE STATUS shows which site, and why. Losing this site would lose those writes.
      - alert: CartwheelSiteBlocksPurge
        expr: max without (instance, pod, container) (cartwheel_site_purge_blocked_seconds) > 21600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Another site has kept tombstones from being purged for six hours
          description: Bring back its missing nodes, or remove them or the site.
      - alert: CartwheelClockWrong
        expr: cartwheel_clock_wrong == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by more than clock.tolerance"
          description: Fix NTP on that machine. The node needs no restart.
      - alert: CartwheelSettingsDiffer
        # Long enough for a rolling change of a setting.
        expr: max without (instance, pod, container) (cartwheel_settings_differing) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The members differ in a cluster-wide setting
          description: cartwheel doctor and the logs name the setting and the nodes. Give all nodes one value.
      - alert: CartwheelUpgradeNotFinalized
        expr: max without (instance, pod, container) (cartwheel_upgrade_pending) > 0
        for: 3d
        labels: {severity: info}
        annotations:
          summary: An upgrade has been pending for three days
          description: RING UPGRADE STATUS shows who is missing. Finalize the upgrade, or roll it back.
      - alert: CartwheelUnreadableKeys
        # A keyspace's counter appears with its first reply, which increase() alone would miss.
        expr: >-
          sum without (instance, pod, container) (
            increase(cartwheel_sibling_replies_total[15m]) > 0
            or (cartwheel_sibling_replies_total > 0 unless cartwheel_sibling_replies_total offset 15m))
        labels: {severity: warning}
        annotations:
          summary: Keyspace {{ $labels.keyspace }} answers plain GETs with siblings, which Redis clients cannot read
          # The template quotes the prefix for a shell, and turns db1.cache: into 'cache:' db 1.
          description: >-
            Unless its applications merge siblings, run: cartwheel ring --wait keyspace set
            {{ $labels.keyspace | reReplaceAll "'" "'\\''" | printf "'%s'" | reReplaceAll "^'db([0-9]+)[.](.*)" "'$2 db $1" }}
            consistency transactional
            (for a cache or with linked sites, end it with conflicts newest instead).
      - alert: CartwheelUnmergedSiblings
        expr: sum without (instance, pod, container) (cartwheel_conflicting_keys) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} keys have siblings"
          description: RING CONFLICTS lists them. Merge them in the application, or in the console.
