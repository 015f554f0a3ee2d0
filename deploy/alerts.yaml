# Alert rules for Prometheus: name this file under rule_files. Each links to its part of docs/runbook.md.
# They also hold for nodes with thousands of partitions, whose metrics are totals: a partition without a leader, without a quorum or offline is named there too.
groups:
  - name: chronik
    rules:
      # A target is a node if the name of its job says so, or if it had the metrics of one in the last day.
      - alert: NodeDown
        expr: up{job=~".*chronik.*"} == 0 or (up == 0 and on (job, instance) last_over_time(chronik_uptime_seconds[1d]))
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          runbook_url: docs/runbook.md#a-node-is-fenced
      # Service discovery drops the target of a node that is gone, so the next two rules do not rely on `up`.
      - alert: NodeFenced
        expr: min without (instance, pod, loop) (chronik_member_fenced) == 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "node {{ $labels.member_id }} is out of service: the other nodes have lost it"
          runbook_url: docs/runbook.md#a-node-is-fenced
      - alert: NoNodeScraped
        expr: absent(chronik_uptime_seconds)
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "no node delivers metrics"
          runbook_url: docs/runbook.md#a-node-is-fenced
      - alert: NodeUnreachable
        expr: chronik_peer_reachable == 0 and on (job, namespace, peer_id) label_replace(group by (job, namespace, node_id) (chronik_peer_reachable), "peer_id", "$1", "node_id", "(.*)")
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "node {{ $labels.node_id }} cannot reach node {{ $labels.peer_id }}, although both are running"
          runbook_url: docs/runbook.md#the-network-between-nodes-fails
      - alert: DiskSlow
        expr: max without (loop) (chronik_node_symptom{kind="slow-disk"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "the disk of node {{ $labels.node_id }} is slow or hangs"
          runbook_url: docs/runbook.md#a-disk-is-slow
      - alert: ProcessPaused
        expr: max without (loop) (chronik_node_symptom{kind="pauses"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "the process of node {{ $labels.node_id }} is paused again and again"
          runbook_url: docs/runbook.md#a-process-is-paused
      - alert: ClockWrong
        expr: max without (loop) (chronik_node_symptom{kind="wrong-clock"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "the clock of node {{ $labels.node_id }} differs from those of the other nodes"
          runbook_url: docs/runbook.md#a-clock-is-wrong
      - alert: WritesRefused
        expr: max without (loop) (chronik_node_symptom{kind="refused-writes"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "node {{ $labels.node_id }} keeps refusing writes of producers"
          runbook_url: docs/runbook.md#writes-are-refused
      # One alert for each lagging node, so that the steps of a rolling restart do not add up.
      - alert: ReplicasOutOfSync
        expr: sum without (instance, pod, loop) (chronik_out_of_sync_replicas) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} replicas on node {{ $labels.follower_id }} are out of sync"
          runbook_url: docs/runbook.md#partitions-are-under-replicated
      - alert: TooFewReplicas
        expr: sum without (instance, pod, loop) (chronik_too_few_replicas_partitions) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions have fewer replicas than their replication factor"
          runbook_url: docs/runbook.md#partitions-have-too-few-replicas
      - alert: RaftPartitionNoLeader
        expr: chronik_raft_partition_has_leader == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.topic }}-{{ $labels.partition }} has no leader: nobody can write to it"
          runbook_url: docs/runbook.md#partitions-have-no-leader
      - alert: RaftClusterUnhealthy
        expr: chronik_raft_cluster_health == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.topic }}-{{ $labels.partition }} has no majority of its replicas in sync"
          runbook_url: docs/runbook.md#partitions-have-no-leader
      # A replica that a move is copying is far behind too, but does not count as out of sync.
      - alert: RaftHighReplicationLag
        expr: chronik_raft_follower_lag_entries > 1000 and on (job, instance, loop, follower_id) chronik_out_of_sync_replicas > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'node {{ $labels.follower_id }} does not keep up with {{ or $labels.partition "partitions" }} of node {{ $labels.node_id }}'
          runbook_url: docs/runbook.md#partitions-are-under-replicated
      - alert: RaftFrequentElections
        expr: rate(chronik_raft_election_count_total[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ if $labels.topic }}{{ $labels.topic }}-{{ $labels.partition }} elects{{ else }}partitions of {{ $labels.instance }} elect{{ end }} leaders again and again"
          runbook_url: docs/runbook.md#a-process-is-paused
      - alert: LogOffline
        expr: chronik_log_offline > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.topic }}-{{ $labels.partition }} is offline on {{ $labels.instance }}"
          runbook_url: docs/runbook.md#a-disk-has-damaged-data
      - alert: ObjectStoreFails
        expr: chronik_remote_copy_paused == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot copy to the object store: records stay on its disk until it can"
          runbook_url: docs/runbook.md#object-store
      - alert: ObjectStoreCopyLags
        expr: min_over_time(chronik_remote_copy_lag_bytes[30m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.topic "topics" }} of {{ $labels.instance }} grow faster than they are copied to the object store'
          runbook_url: docs/runbook.md#object-store
      - alert: DiskFillsUp
        expr: chronik_disk_free_bytes < 0.05 * chronik_disk_size_bytes or (predict_linear(chronik_disk_free_bytes[1h], 4 * 3600) < 0 and chronik_disk_free_bytes < 0.3 * chronik_disk_size_bytes)
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "the disk of {{ $labels.instance }} is full within hours: writes are refused then"
          runbook_url: docs/runbook.md#the-disk-is-full
      - alert: DiskReserveReached
        expr: chronik_disk_reserve_reached == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no disk space for records, and accepts none from producers"
          runbook_url: docs/runbook.md#the-disk-is-full
      - alert: DataDamaged
        expr: chronik_damaged_replicas > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has damaged replicas that could not be repaired"
          runbook_url: docs/runbook.md#a-disk-has-damaged-data
      - alert: DiskDamagesData
        expr: increase(chronik_damage_found_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found damaged data: check its disk"
          runbook_url: docs/runbook.md#a-disk-has-damaged-data
      - alert: CertificateExpires
        expr: chronik_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "the certificate of {{ $labels.listener }} on {{ $labels.instance }} expires within two weeks"
          runbook_url: docs/runbook.md#a-certificate-expires
      - alert: LinkStopped
        expr: sum without (instance, loop) (chronik_link_stopped_partitions) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "the link {{ $labels.link }} has stopped copying {{ $value }} of its partitions: they would differ from the source"
          runbook_url: docs/runbook.md#links
      - alert: LinkLags
        expr: max without (instance, loop) (chronik_link_lag_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the link {{ $labels.link }} is more than five minutes behind its source: a failover would lose those records"
          runbook_url: docs/runbook.md#links
      - alert: IcebergTableLags
        expr: max without (instance, loop) (chronik_iceberg_lag_seconds - chronik_iceberg_commit_interval_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the Iceberg table of {{ $labels.topic }} is more than ten minutes late: retention may overtake it"
          runbook_url: docs/runbook.md#iceberg-tables
      - alert: IcebergTableMissesRecords
        expr: increase((max without (instance, loop) (chronik_iceberg_missed_records_total))[1h:1m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "records of {{ $labels.topic }} were deleted before its Iceberg table got them"
          runbook_url: docs/runbook.md#iceberg-tables
