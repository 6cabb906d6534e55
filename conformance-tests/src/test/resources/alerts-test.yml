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
