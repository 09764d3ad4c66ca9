# Prometheus alerting rules. Add this file to rule_files and scrape /metrics of every member and proxy.
groups:
  - name: muster
    rules:
      - alert: NoLeader
        expr: etcd_server_has_leader == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader and cannot accept writes"
          action: "Restart the members that are down. If quorum is permanently lost, start one surviving member with --force-new-cluster."
      - alert: WritesRefused
        expr: muster_writes_refused == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is rejecting writes because its disk or memory is full"
          action: "Check its /health endpoint for the cause, then free disk space or delete keys."
      - alert: DiskNearlyFull
        expr: muster_disk_free_bytes < 2e9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space"
          action: "Free disk space, or move the data directory to a larger disk."
      - alert: MemoryNearlyFull
        expr: muster_memory_live_bytes > 0.7 * muster_memory_max_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Live data uses more than 70% of the heap on {{ $labels.instance }}"
          action: "Delete keys, or increase the heap of every member with MUSTER_JAVA_OPTS=-Xmx…"
      - alert: WritesUnanswered
        expr: rate(etcd_server_proposals_failed_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Writes through {{ $labels.instance }} are timing out"
          action: "Check WAL fsync latency (etcd_disk_wal_fsync_duration_seconds_max) and network latency."
      - alert: MachineDidNotReturn
        expr: muster_reboot_lock_holders > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The reboot lock has been held for 30 minutes, which blocks other reboots"
          action: "Find the holder with locksmithctl status. Start that machine, or release its lock slot with locksmithctl unlock ID."
