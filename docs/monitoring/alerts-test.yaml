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
