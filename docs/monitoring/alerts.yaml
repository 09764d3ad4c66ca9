# Prometheus alerting rules. Add this file to rule_files and scrape /metrics of every member and proxy,
# with one job per cluster.
groups:
  - name: muster
    rules:
      # A target is a member or proxy if its job's name says so, or if it served a member's metrics within a day.
      - alert: MemberDown
        expr: up{job=~".*(etcd|muster).*"} == 0 or (up == 0 and on (job, instance) last_over_time(etcd_server_has_leader[1d]))
        # Longer than a reboot.
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been down for 5 minutes"
          action: "Restart or replace the member before another one fails."
          runbook_url: file:///opt/muster/manual/docs/runbooks/member-down.html
      - alert: PeerUnreachable
        expr: count by (job, Remote) (etcd_network_active_peers == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.Remote }} is unreachable from {{ $value }} of its peers"
          action: "Find it with etcdctl member list. Restart it, or check the network and certificates of its peer port."
          runbook_url: file:///opt/muster/manual/docs/runbooks/member-down.html
      - alert: ClusterDown
        expr: max by (job) (up{job=~".*(etcd|muster).*"}) == 0 or (count by (job) (last_over_time(etcd_server_has_leader[1d])) unless on (job) etcd_server_has_leader)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No member of {{ $labels.job }} responds"
          action: "Start the members, or check the network between them and Prometheus."
          runbook_url: file:///opt/muster/manual/docs/runbooks/no-quorum.html
      - alert: NoLeader
        expr: etcd_server_has_leader == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader and cannot accept writes"
          action: "Restart the members that are down. If quorum is permanently lost, stop the survivors and use etcdctl recover."
          runbook_url: file:///opt/muster/manual/docs/runbooks/no-quorum.html
      # The members that still run report the odd one until it is removed or repaired.
      - alert: MembersDiverged
        expr: max by (job, reason) (muster_diverged_members) > 0
        labels: {severity: critical}
        annotations:
          summary: "Members of {{ $labels.job }} differ in their {{ $labels.reason }}"
          action: "Run etcdctl doctor to find the member. Stop it, and start it with --join and an empty data directory."
          runbook_url: file:///opt/muster/manual/docs/runbooks/diverged.html
      - alert: DataDamaged
        expr: muster_data_damaged == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a damaged file that no quorum has repaired"
          action: "Run etcdctl doctor. Start the missing members, or run etcdctl recover --salvage on a single member."
          runbook_url: file:///opt/muster/manual/docs/runbooks/damaged-file.html
      - alert: WritesRefused
        expr: muster_writes_refused == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is rejecting writes because its disk or memory is full"
          action: "Check its /health endpoint for the cause, then free disk space, delete keys or increase its heap."
          runbook_url: file:///opt/muster/manual/docs/runbooks/disk-full.html
      - alert: DiskNearlyFull
        expr: muster_disk_free_bytes < 2e9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space"
          action: "Free disk space, or move the data directory to a larger disk."
          runbook_url: file:///opt/muster/manual/docs/runbooks/disk-full.html
      - alert: MemoryNearlyFull
        expr: muster_memory_live_bytes > 0.7 * muster_memory_max_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Live data uses more than 70% of the old generation on {{ $labels.instance }}"
          action: "Delete keys, or increase the heap of every member with MUSTER_JAVA_OPTS=-Xmx…"
          runbook_url: file:///opt/muster/manual/docs/runbooks/memory-full.html
      - alert: WritesUnanswered
        expr: rate(etcd_server_proposals_failed_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Writes through {{ $labels.instance }} are timing out"
          action: "Check WAL fsync latency (etcd_disk_wal_fsync_duration_seconds_max) and network latency."
          runbook_url: file:///opt/muster/manual/docs/runbooks/slow-writes.html
      - alert: AlarmActive
        expr: max by (job, alarm) (muster_alarms) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} rejects v3 writes because of a {{ $labels.alarm }} alarm"
          action: "For NOSPACE, delete keys and compact, or raise --quota-backend-bytes. Then run etcdctl alarm disarm."
          runbook_url: file:///opt/muster/manual/docs/runbooks/quota.html
      - alert: QuotaNearlyFull
        expr: etcd_mvcc_db_total_size_in_use_in_bytes / etcd_server_quota_backend_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "v3 data uses {{ $value | humanizePercentage }} of the quota or disk on {{ $labels.instance }}"
          action: "Delete keys and compact the history, or raise --quota-backend-bytes."
          runbook_url: file:///opt/muster/manual/docs/runbooks/quota.html
      - alert: HistoryNotCompacted
        expr: max by (job) (etcd_debugging_mvcc_current_revision - etcd_debugging_mvcc_compact_revision) > 1e6
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps {{ $value | humanize }} revisions of v3 history"
          action: "Set --auto-compaction-retention, or run etcdctl compaction."
          runbook_url: file:///opt/muster/manual/docs/runbooks/quota.html
      # Streams are left out, because they normally end with an error.
      - alert: V3CallsFailing
        expr: sum by (job, instance) (rate(grpc_server_handled_total{grpc_type="unary", grpc_code=~"Internal|Unavailable|DataLoss|DeadlineExceeded|ResourceExhausted"}[5m])) / sum by (job, instance) (rate(grpc_server_handled_total{grpc_type="unary"}[5m])) > 0.05 and on (job, instance) etcd_server_is_learner == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the v3 calls to {{ $labels.instance }} fail"
          action: "Check the errors in etcdctl endpoint status, muster_limit_refused_total and the member's log."
          runbook_url: file:///opt/muster/manual/docs/runbooks/slow-writes.html
      - alert: LearnerNotPromoted
        expr: etcd_server_is_learner == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been a learner for an hour and adds no fault tolerance"
          action: "Run etcdctl member promote, or remove the member."
          runbook_url: file:///opt/muster/manual/docs/runbooks/voters.html
      - alert: MachineDidNotReturn
        expr: max by (job, group) (muster_reboot_lock_holder_age_seconds) > 1800
        labels: {severity: warning}
        annotations:
          summary: "A machine has held the reboot lock for 30 minutes, which blocks other reboots"
          action: "Find the holder with locksmithctl status. Start that machine, or release its lock slot with locksmithctl unlock ID."
          runbook_url: file:///opt/muster/manual/docs/runbooks/reboot-lock.html
      - alert: CertificateExpiring
        expr: muster_condition{check=~".*(cert|ca)-file"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A certificate in the file of --{{ $labels.check }} at {{ $labels.instance }} expires soon, or has expired"
          action: "Run etcdctl doctor, which names it. Renew it and overwrite the file; the server reloads it."
          runbook_url: file:///opt/muster/manual/docs/runbooks/certificate-expiry.html
      - alert: ClientCertificateExpiring
        expr: muster_client_certificates_expiring > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} client certificates in use at {{ $labels.instance }} expire soon, or have expired"
          action: "Run etcdctl clients, which names them. Renew each certificate, and let its client reconnect."
          runbook_url: file:///opt/muster/manual/docs/runbooks/certificate-expiry.html
      - alert: BackupBehind
        expr: muster_backup_age_seconds > 3 * muster_backup_max_lag_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup that {{ $labels.instance }} knows of is {{ $value | humanizeDuration }} old"
          action: "Run etcdctl doctor, which names the target's error. The backup then catches up by itself."
          runbook_url: file:///opt/muster/manual/docs/runbooks/backup-failing.html
      - alert: BackupFailing
        expr: increase(muster_backup_failures_total[15m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to write or clean up its backup"
          action: "Run etcdctl doctor, which names the target's error."
          runbook_url: file:///opt/muster/manual/docs/runbooks/backup-failing.html
      - alert: BackupConflict
        expr: muster_backup_conflicting_timelines > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The backup of {{ $labels.instance }} has writes that the cluster lacks, or would restore another state"
          action: "Run etcdctl doctor, which names the timelines. Restore the right one, or give up the others with etcdctl backup drop."
          runbook_url: file:///opt/muster/manual/docs/runbooks/backup-conflict.html
      - alert: ConditionIsError
        expr: muster_condition{check!="backup-conflict"} == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports the error {{ $labels.check }}"
          action: "Run etcdctl doctor with this server among the endpoints, and follow its remedy."
          runbook_url: file:///opt/muster/manual/docs/runbooks/background-job.html
      # Open ports may be intended, and the backup and certificates have their own alerts.
      - alert: ConditionPersists
        expr: muster_condition{check!~"auth-(v2|v3|peer|proxy)|backup-(age|target)|.*(cert|ca)-file|client-certificate|secret-clients"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has reported the warning {{ $labels.check }} for 10 minutes"
          action: "Run etcdctl doctor with this server among the endpoints, and follow its remedy."
          runbook_url: file:///opt/muster/manual/docs/runbooks/background-job.html
