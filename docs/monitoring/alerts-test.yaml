# Tests for alerts.yaml: promtool test rules alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: healthy cluster, and an unrelated target that is down
    interval: 1m
    input_series:
      - {series: 'up{job="muster",instance="a"}', values: 1x60}
      - {series: 'up{job="muster",instance="b"}', values: 1x60}
      - {series: 'up{job="muster",instance="c"}', values: 1x60}
      - {series: 'up{job="node",instance="a"}', values: 0x60}
      - {series: 'etcd_server_has_leader{job="muster",instance="a"}', values: 1x60}
      - {series: 'etcd_server_has_leader{job="muster",instance="b"}', values: 1x60}
      - {series: 'etcd_server_has_leader{job="muster",instance="c"}', values: 1x60}
      - {series: 'etcd_network_active_peers{job="muster",instance="a",Local="a1",Remote="c3"}', values: 1x60}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[1h])', eval_time: 1h, exp_samples: []}

  - name: one dead member, in a job with any name
    interval: 1m
    input_series:
      - {series: 'up{job="store",instance="a"}', values: 1x60}
      - {series: 'up{job="store",instance="b"}', values: 1x60}
      - {series: 'up{job="store",instance="c"}', values: 1x9 0x50}
      - {series: 'etcd_server_has_leader{job="store",instance="a"}', values: 1x60}
      - {series: 'etcd_server_has_leader{job="store",instance="b"}', values: 1x60}
      - {series: 'etcd_server_has_leader{job="store",instance="c"}', values: 1x9 stale}
      - {series: 'etcd_network_active_peers{job="store",instance="a",Local="a1",Remote="c3"}', values: 1x9 0x50}
      - {series: 'etcd_network_active_peers{job="store",instance="b",Local="b2",Remote="c3"}', values: 1x9 0x50}
    promql_expr_test:
      - {expr: &firing 'count by (alertname, instance, Remote, group) (ALERTS{alertstate="firing"})', eval_time: 14m, exp_samples: []}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MemberDown",instance="c"}', value: 1}
          - {labels: '{alertname="PeerUnreachable",Remote="c3"}', value: 1}
    alert_rule_test:
      - alertname: MemberDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: store, instance: c, severity: warning}
            exp_annotations:
              summary: c has been down for 5 minutes
              action: Restart or replace the member before another one fails.
              runbook_url: file:///opt/muster/manual/docs/runbooks/member-down.html

  - name: all members dead since before Prometheus started
    interval: 1m
    input_series:
      - {series: 'up{job="muster",instance="a"}', values: 0x60}
      - {series: 'up{job="muster",instance="b"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="ClusterDown"}', value: 1}
          - {labels: '{alertname="MemberDown",instance="a"}', value: 1}
          - {labels: '{alertname="MemberDown",instance="b"}', value: 1}

  - name: all members gone from service discovery, beside a healthy cluster
    interval: 1m
    input_series:
      - {series: 'up{job="store",instance="a"}', values: 1x9 stale}
      - {series: 'etcd_server_has_leader{job="store",instance="a"}', values: 1x9 stale}
      - {series: 'up{job="muster",instance="b"}', values: 1x60}
      - {series: 'etcd_server_has_leader{job="muster",instance="b"}', values: 1x60}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="ClusterDown",job="store"}', value: 1}

  - name: rolling reboot that keeps the lock busy for 48 minutes; each machine is down for 4
    interval: 1m
    input_series:
      - {series: 'up{job="muster",instance="a"}', values: 1x4 0x3 1x51}
      - {series: 'up{job="muster",instance="b"}', values: 1x8 0x3 1x47}
      - {series: 'up{job="muster",instance="c"}', values: 1x12 0x3 1x43}
      - {series: 'etcd_server_has_leader{job="muster",instance="a"}', values: 1x4 stale _x3 1x51}
      - {series: 'etcd_server_has_leader{job="muster",instance="b"}', values: 1x8 stale _x3 1x47}
      - {series: 'etcd_server_has_leader{job="muster",instance="c"}', values: 1x12 stale _x3 1x43}
      - {series: 'etcd_network_active_peers{job="muster",instance="c",Local="c3",Remote="a1"}', values: 1x4 0x3 1x51}
      - {series: 'etcd_network_active_peers{job="muster",instance="c",Local="c3",Remote="b2"}', values: 1x8 0x3 1x47}
      # Each change of leader fails one write.
      - {series: 'etcd_server_proposals_failed_total{job="muster",instance="c"}', values: 0x4 1x3 2x3 stale _x3 0x43}
      - {series: 'muster_reboot_lock_holders{job="muster",instance="c",group=""}', values: 0x4 1x47 0x7}
      - series: 'muster_reboot_lock_holder_age_seconds{job="muster",instance="c",group=""}'
        values: 0x4 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0+60x3 0x7
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h, exp_samples: []}

  - name: machine that keeps the reboot lock
    interval: 1m
    input_series:
      - {series: 'muster_reboot_lock_holder_age_seconds{job="muster",instance="a",group="workers"}', values: 0+60x60}
      - {series: 'muster_reboot_lock_holder_age_seconds{job="muster",instance="b",group="workers"}', values: 0+60x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: []}
      - expr: *firing
        eval_time: 31m
        exp_samples:
          - {labels: '{alertname="MachineDidNotReturn",group="workers"}', value: 1}

  - name: writes that keep failing
    interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_failed_total{job="muster",instance="a"}', values: 0+1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="WritesUnanswered",instance="a"}', value: 1}

  - name: a member with other data that is replaced, then one of another history
    interval: 1m
    input_series:
      - {series: 'muster_diverged_members{job="muster",instance="a",reason="data"}', values: 0x4 1x4 0x10}
      - {series: 'muster_diverged_members{job="muster",instance="b",reason="data"}', values: 0x4 1x4 0x10}
      - {series: 'muster_diverged_members{job="muster",instance="a",reason="history"}', values: 0x14 1x5}
      - {series: 'muster_diverged_members{job="muster",instance="b",reason="history"}', values: 0x20}
    promql_expr_test:
      - {expr: &reasons 'count by (alertname, reason) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: []}
      - expr: *reasons
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="MembersDiverged",reason="data"}', value: 1}
      - {expr: *reasons, eval_time: 10m, exp_samples: []}
      - expr: *reasons
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MembersDiverged",reason="history"}', value: 1}

  - name: damage that is repaired at once, and damage that stays
    interval: 1m
    input_series:
      - {series: 'muster_data_damaged{job="muster",instance="a"}', values: 0 1 0x10}
      - {series: 'muster_data_damaged{job="muster",instance="b"}', values: 0 1x11}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="DataDamaged",instance="b"}', value: 1}

  - name: v3 data that approaches the quota, raises an alarm and is compacted
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="muster",instance="a"}', values: 70x9 90x19 10x10}
      - {series: 'etcd_server_quota_backend_bytes{job="muster",instance="a"}', values: 100x40}
      - {series: 'muster_alarms{job="muster",instance="a",alarm="NOSPACE"}', values: 0x19 1x9 0x10}
      - {series: 'muster_alarms{job="muster",instance="a",alarm="CORRUPT"}', values: 0x40}
    promql_expr_test:
      - {expr: &alarms 'count by (alertname, alarm) (ALERTS{alertstate="firing"})', eval_time: 14m, exp_samples: []}
      - expr: *alarms
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuotaNearlyFull"}', value: 1}
          - {labels: '{alertname="AlarmActive",alarm="NOSPACE"}', value: 1}
      - {expr: *alarms, eval_time: 30m, exp_samples: []}

  - name: history that grows in one cluster and is compacted in another
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_mvcc_current_revision{job="growing",instance="a"}', values: 2000000+1000x70}
      - {series: 'etcd_debugging_mvcc_compact_revision{job="growing",instance="a"}', values: 0x70}
      - {series: 'etcd_debugging_mvcc_current_revision{job="compacted",instance="b"}', values: 2000000+1000x70}
      - {series: 'etcd_debugging_mvcc_compact_revision{job="compacted",instance="b"}', values: 1990000+1000x70}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 61m
        exp_samples:
          - {labels: '{alertname="HistoryNotCompacted",job="growing"}', value: 1}

  - name: server errors on a, clients' errors and ended streams on b, and a learner c that rejects calls
    interval: 1m
    input_series:
      - {series: 'etcd_server_is_learner{job="muster",instance="a"}', values: 0x70}
      - {series: 'etcd_server_is_learner{job="muster",instance="b"}', values: 0x70}
      - {series: 'etcd_server_is_learner{job="muster",instance="c"}', values: 1x70}
      - {series: 'grpc_server_handled_total{job="muster",instance="a",grpc_type="unary",grpc_code="OK"}', values: 0+90x70}
      - {series: 'grpc_server_handled_total{job="muster",instance="a",grpc_type="unary",grpc_code="Unavailable"}', values: 0+10x30 300x39}
      - {series: 'grpc_server_handled_total{job="muster",instance="b",grpc_type="unary",grpc_code="NotFound"}', values: 0+10x70}
      - {series: 'grpc_server_handled_total{job="muster",instance="b",grpc_type="bidi_stream",grpc_code="Unavailable"}', values: 0+10x70}
      - {series: 'grpc_server_handled_total{job="muster",instance="c",grpc_type="unary",grpc_code="Unavailable"}', values: 0+10x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="V3CallsFailing",instance="a"}', value: 1}
      - expr: *firing
        eval_time: 61m
        exp_samples:
          - {labels: '{alertname="LearnerNotPromoted",instance="c"}', value: 1}

  - name: a backup that has stopped on a, and one with a long lag and a single failure on b
    interval: 1m
    input_series:
      - {series: 'muster_backup_age_seconds{job="muster",instance="a"}', values: 5+60x40}
      - {series: 'muster_backup_max_lag_seconds{job="muster",instance="a"}', values: 10x40}
      - {series: 'muster_backup_failures_total{job="muster",instance="a"}', values: 0+20x40}
      - {series: 'muster_backup_age_seconds{job="muster",instance="b"}', values: 300x40}
      - {series: 'muster_backup_max_lag_seconds{job="muster",instance="b"}', values: 600x40}
      - {series: 'muster_backup_failures_total{job="muster",instance="b"}', values: 0 1x39}
    promql_expr_test:
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="BackupBehind",instance="a"}', value: 1}
          - {labels: '{alertname="BackupFailing",instance="a"}', value: 1}

  - name: a backup with writes that a lacks, and that b lacked until they were dropped
    interval: 1m
    input_series:
      - {series: 'muster_backup_conflicting_timelines{job="muster",instance="a"}', values: 0x4 2x5}
      - {series: 'muster_condition{job="muster",instance="a",check="backup-conflict"}', values: 0x4 2x5}
      - {series: 'muster_backup_conflicting_timelines{job="muster",instance="b"}', values: 1x4 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="BackupConflict",instance="a"}', value: 1}

  - name: a client certificate that is due on a, one that was replaced on b, and clients of the old secret on c
    interval: 1m
    input_series:
      - {series: 'muster_client_certificates_expiring{job="muster",instance="a"}', values: 1x20}
      - {series: 'muster_condition{job="muster",instance="a",check="client-certificate"}', values: 1x20}
      - {series: 'muster_client_certificates_expiring{job="muster",instance="b"}', values: 1x9 0x10}
      - {series: 'muster_condition{job="muster",instance="c",check="secret-clients"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="ClientCertificateExpiring",instance="a"}', value: 1}

  - name: a trusted CA that is due on a, a certificate that has expired on b, and one that was renewed on c
    interval: 1m
    input_series:
      - {series: 'muster_condition{job="muster",instance="a",check="trusted-ca-file"}', values: 1x20}
      - {series: 'muster_condition{job="muster",instance="b",check="peer-cert-file"}', values: 2x20}
      - {series: 'muster_condition{job="muster",instance="c",check="cert-file"}', values: 1x9 0x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="CertificateExpiring",instance="a"}', value: 1}
          - {labels: '{alertname="CertificateExpiring",instance="b"}', value: 1}
          - {labels: '{alertname="ConditionIsError",instance="b"}', value: 1}

  - name: a lost token on a, a dead job on b, and an open port and a short failure on c
    interval: 1m
    input_series:
      - {series: 'muster_condition{job="muster",instance="a",check="discovery-token"}', values: 1x20}
      - {series: 'muster_condition{job="muster",instance="b",check="thread"}', values: 0x9 2x10}
      - {series: 'muster_condition{job="muster",instance="c",check="auth-v2"}', values: 1x20}
      - {series: 'muster_condition{job="muster",instance="c",check="compaction"}', values: 0x5 1x8 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="ConditionPersists",instance="a"}', value: 1}
          - {labels: '{alertname="ConditionIsError",instance="b"}', value: 1}
