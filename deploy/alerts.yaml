# Alert rules for Prometheus: name this file under rule_files. docs/runbook.md says what to do about each.
# They also hold for nodes with thousands of partitions, whose metrics are totals: a partition without a leader, without a quorum or offline is named there too.
groups:
  - name: chronik
    rules:
      - alert: RaftPartitionNoLeader
        expr: chronik_raft_partition_has_leader == 0
        for: 30s
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.topic }}-{{ $labels.partition }} has no leader: nobody can write to it" }
      - alert: RaftClusterUnhealthy
        expr: chronik_raft_cluster_health == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.topic }}-{{ $labels.partition }} has no majority of its replicas in sync" }
      - alert: RaftHighReplicationLag
        expr: chronik_raft_follower_lag_entries > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          {
            summary: 'node {{ $labels.follower_id }} does not keep up with {{ or $labels.partition "partitions" }} of node {{ $labels.node_id }}',
          }
      - alert: RaftFrequentElections
        expr: rate(chronik_raft_election_count_total[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          {
            summary: "{{ if $labels.topic }}{{ $labels.topic }}-{{ $labels.partition }} elects{{ else }}partitions of {{ $labels.instance }} elect{{ end }} leaders again and again",
          }
      - alert: LogOffline
        expr: chronik_log_offline > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.topic }}-{{ $labels.partition }} is offline on {{ $labels.instance }}" }
      - alert: ObjectStoreFails
        expr: chronik_remote_copy_paused == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          { summary: "{{ $labels.instance }} cannot copy to the object store: records stay on its disk until it can" }
      - alert: ObjectStoreCopyLags
        expr: min_over_time(chronik_remote_copy_lag_bytes[30m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          {
            summary: '{{ or $labels.topic "topics" }} of {{ $labels.instance }} grow faster than they are copied to the object store',
          }
      - alert: DiskFillsUp
        expr: chronik_disk_free_bytes < 0.05 * chronik_disk_size_bytes or (predict_linear(chronik_disk_free_bytes[1h], 4 * 3600) < 0 and chronik_disk_free_bytes < 0.3 * chronik_disk_size_bytes)
        for: 15m
        labels: { severity: critical }
        annotations: { summary: "the disk of {{ $labels.instance }} is full within hours: writes are refused then" }
      - alert: DiskReserveReached
        expr: chronik_disk_reserve_reached == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          { summary: "{{ $labels.instance }} has no disk space for records, and accepts none from producers" }
      - alert: DataDamaged
        expr: chronik_damaged_replicas > 0
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has damaged replicas that could not be repaired" }
      - alert: DiskDamagesData
        expr: increase(chronik_damage_found_total[1h]) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has found damaged data: check its disk" }
      - alert: CertificateExpires
        expr: chronik_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          { summary: "the certificate of {{ $labels.listener }} on {{ $labels.instance }} expires within two weeks" }
      - alert: LinkStopped
        expr: sum without (instance, loop) (chronik_link_stopped_partitions) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          {
            summary: "the link {{ $labels.link }} has stopped copying {{ $value }} of its partitions: they would differ from the source",
          }
      - alert: LinkLags
        expr: max without (instance, loop) (chronik_link_lag_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          {
            summary: "the link {{ $labels.link }} is more than five minutes behind its source: a failover would lose those records",
          }
      - alert: IcebergTableLags
        expr: max without (instance, loop) (chronik_iceberg_lag_seconds - chronik_iceberg_commit_interval_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          {
            summary: "the Iceberg table of {{ $labels.topic }} is more than ten minutes late: retention may overtake it",
          }
      - alert: IcebergTableMissesRecords
        expr: increase((max without (instance, loop) (chronik_iceberg_missed_records_total))[1h:1m]) > 0
        labels: { severity: critical }
        annotations: { summary: "records of {{ $labels.topic }} were deleted before its Iceberg table got them" }
