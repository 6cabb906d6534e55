# Unit tests of the alert rules, for promtool test rules.
rule_files: [../../../../deploy/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - series: cartwheel_sibling_replies_total{job="cartwheel", keyspace="default"}
        values: 0x40 3x40
      - series: cartwheel_sibling_replies_total{job="cartwheel", keyspace="db1.it's:"}
        values: _x10 1x70
    alert_rule_test:
      - {alertname: CartwheelUnreadableKeys, eval_time: 5m}
      - alertname: CartwheelUnreadableKeys
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: cartwheel, keyspace: "db1.it's:", severity: warning}
            exp_annotations:
              summary: "Keyspace db1.it's: answers plain GETs with siblings, which Redis clients cannot read"
              description: >-
                Unless its applications merge siblings, run:
                cartwheel ring --wait keyspace set 'it'\''s:' db 1 consistency transactional
                (for a cache or with linked sites, end it with conflicts newest instead).
      - alertname: CartwheelUnreadableKeys
        eval_time: 45m
        exp_alerts:
          - exp_labels: {job: cartwheel, keyspace: default, severity: warning}
            exp_annotations:
              summary: Keyspace default answers plain GETs with siblings, which Redis clients cannot read
              description: >-
                Unless its applications merge siblings, run:
                cartwheel ring --wait keyspace set 'default' consistency transactional
                (for a cache or with linked sites, end it with conflicts newest instead).
      - {alertname: CartwheelUnreadableKeys, eval_time: 70m}
  # Each rule that spans nodes raises one alert for a cluster in trouble, whatever a second cluster in the same job reports.
  - interval: 1m
    input_series:
      - series: cartwheel_backup_age_seconds{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 864000x30
      - series: cartwheel_backup_age_seconds{job="cartwheel", ring="staging", instance="a"}
        values: 3600x30
      - series: cartwheel_backup_age_seconds{job="cartwheel", ring="new", instance="a"}
        values: -1x30
      - series: cartwheel_import_stalled{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 1x30
      - series: cartwheel_import_stalled{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_site_lag_seconds{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 60x30
      - series: cartwheel_site_lag_seconds{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_site_purge_blocked_seconds{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 30000x30
      - series: cartwheel_site_purge_blocked_seconds{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_settings_differing{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 1x30
      - series: cartwheel_settings_differing{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_upgrade_pending{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 1x30
      - series: cartwheel_upgrade_pending{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_conflicting_keys{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 2x30
      - series: cartwheel_conflicting_keys{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_import_lag_seconds{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 90x30
      - series: cartwheel_import_lag_seconds{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_sibling_replies_total{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 0+1x30
      - series: cartwheel_sibling_replies_total{job="cartwheel", ring="staging", instance="a"}
        values: 0x30
      - series: cartwheel_import_following{job="cartwheel", ring="shop", instance="a", pod="a", container="cartwheel"}
        values: 1x30
      - series: cartwheel_import_following{job="cartwheel", ring="staging", instance="a"}
        values: 1x30
      - series: cartwheel_backup_age_seconds{job="cartwheel", ring="shop", instance="b", pod="b", container="gateway"}
        values: -1x30
    promql_expr_test:
      - expr: count by (alertname, ring, instance) (ALERTS)
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CartwheelBackupTooOld", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelNoBackup", ring="new"}', value: 1}
          - {labels: '{alertname="CartwheelImportStalled", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelSiteLagging", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelSiteBlocksPurge", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelSettingsDiffer", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelUpgradeNotFinalized", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelUnmergedSiblings", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelImportBehind", ring="shop"}', value: 1}
          - {labels: '{alertname="CartwheelUnreadableKeys", ring="shop"}', value: 1}
