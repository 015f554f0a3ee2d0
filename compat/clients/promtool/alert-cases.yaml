# For `promtool test rules`.
rule_files: [../../../deploy/alerts.yaml]
tests:
  - name: a stopped partition raises one alert for its link, also when its leader moves
    interval: 1m
    input_series:
      - { series: 'chronik_link_stopped_partitions{link="move",instance="a"}', values: 0 0 1 0 0 0 }
      - { series: 'chronik_link_stopped_partitions{link="move",instance="b",loop="2"}', values: 0 0 0 1 1 0 }
      - { series: 'chronik_link_stopped_partitions{link="standby",instance="a"}', values: 0x5 }
    alert_rule_test:
      - { alertname: LinkStopped, eval_time: 2m }
      - alertname: LinkStopped
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, link: move }
            exp_annotations:
              summary: "the link move has stopped copying 1 of its partitions: they would differ from the source"
              runbook_url: docs/runbook.md#links
      - { alertname: LinkStopped, eval_time: 5m }
  - name: a link that stays behind raises an alert, and one that catches up does not
    interval: 1m
    input_series:
      - { series: 'chronik_link_lag_seconds{link="standby",instance="a"}', values: 0+60x12 }
      - { series: 'chronik_link_lag_seconds{link="standby",instance="b"}', values: 0x12 }
      - { series: 'chronik_link_lag_seconds{link="move",instance="a"}', values: 0+60x8 0x3 }
    alert_rule_test:
      - { alertname: LinkLags, eval_time: 10m }
      - alertname: LinkLags
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, link: standby }
            exp_annotations:
              summary: "the link standby is more than five minutes behind its source: a failover would lose those records"
              runbook_url: docs/runbook.md#links
  - name: an Iceberg table raises an alert when it is later than its interval allows, also when its writer moves
    interval: 1m
    input_series:
      - { series: 'chronik_iceberg_lag_seconds{topic="orders",instance="a"}', values: 0+60x17 stale }
      - { series: 'chronik_iceberg_lag_seconds{topic="orders",instance="b"}', values: _x18 1080+60x5 }
      - { series: 'chronik_iceberg_commit_interval_seconds{topic="orders",instance="a"}', values: 300x17 stale }
      - { series: 'chronik_iceberg_commit_interval_seconds{topic="orders",instance="b"}', values: _x18 300x5 }
      - { series: 'chronik_iceberg_lag_seconds{topic="daily",instance="a"}', values: 0+60x23 }
      - { series: 'chronik_iceberg_commit_interval_seconds{topic="daily",instance="a"}', values: 86400x23 }
    alert_rule_test:
      - { alertname: IcebergTableLags, eval_time: 20m }
      - alertname: IcebergTableLags
        eval_time: 21m
        exp_alerts:
          - exp_labels: { severity: warning, topic: orders }
            exp_annotations:
              summary: "the Iceberg table of orders is more than ten minutes late: retention may overtake it"
              runbook_url: docs/runbook.md#iceberg-tables
  - name: missed records raise an alert, also when a new writer is the one that finds them
    interval: 1m
    input_series:
      - { series: 'chronik_iceberg_missed_records_total{topic="orders",instance="a"}', values: 2 2 2 stale }
      - { series: 'chronik_iceberg_missed_records_total{topic="orders",instance="b"}', values: _ _ _ 9 9 }
    alert_rule_test:
      - { alertname: IcebergTableMissesRecords, eval_time: 2m }
      - alertname: IcebergTableMissesRecords
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, topic: orders }
            exp_annotations:
              summary: "records of orders were deleted before its Iceberg table got them"
              runbook_url: docs/runbook.md#iceberg-tables
