# Unit tests of the alert rules. scripts/alerts.sh runs them.
rule_files: [alerts.yml]
# One test covers eight days, which takes long with shorter steps.
evaluation_interval: 5m

tests:
  - name: a restart raises no alert, and neither do other jobs
    interval: 5m
    input_series:
      - { series: 'up{job="triton", instance="node"}', values: "1 0 1 0 0" }
      - { series: 'up{job="other", instance="printer"}', values: "0 0 0 0 0" }
    alert_rule_test:
      - { alertname: TritonTubeProcessDown, eval_time: 5m, exp_alerts: [] }
      - alertname: TritonTubeProcessDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: node }
            exp_annotations:
              summary: "node does not answer. Check that it runs."

  - name: a leader is missing, also when no web service is left
    interval: 5m
    input_series:
      - { series: 'triton_leads{job="triton", instance="web"}', values: "1 1 0 0 1 stale" }
    alert_rule_test:
      - { alertname: TritonTubeNoLeader, eval_time: 10m, exp_alerts: [] }
      - alertname: TritonTubeNoLeader
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No web service leads, so nothing is repaired. Check the web services and etcd.
      - { alertname: TritonTubeNoLeader, eval_time: 20m, exp_alerts: [] }
      - alertname: TritonTubeNoLeader
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No web service leads, so nothing is repaired. Check the web services and etcd.

  - name: only the leader's findings count
    interval: 5m
    input_series:
      - { series: 'triton_leads{job="triton", instance="leader"}', values: "1+0x9" }
      - { series: 'triton_leads{job="triton", instance="former"}', values: "0+0x9" }
      - { series: 'triton_findings{job="triton", instance="leader", severity="critical"}', values: "0 0 1 1" }
      - { series: 'triton_findings{job="triton", instance="leader", severity="warning"}', values: "0 0 1+0x7" }
      - { series: 'triton_findings{job="triton", instance="leader", severity="advice"}', values: "1+0x9" }
      - { series: 'triton_findings{job="triton", instance="former", severity="critical"}', values: "1+0x9" }
      - { series: 'triton_findings{job="triton", instance="former", severity="warning"}', values: "1+0x9" }
    alert_rule_test:
      - { alertname: TritonTubeOutage, eval_time: 10m, exp_alerts: [] }
      - alertname: TritonTubeOutage
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, job: triton, instance: leader }
            exp_annotations:
              summary: People cannot watch or upload. Run `tritonctl doctor`.
      - { alertname: TritonTubeNeedsAdministrator, eval_time: 35m, exp_alerts: [] }
      - alertname: TritonTubeNeedsAdministrator
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: leader }
            exp_annotations:
              summary: Something needs an administrator. Run `tritonctl doctor`.

  - name: several web services raise one alert about missing copies and about etcd
    interval: 5m
    input_series:
      - { series: 'triton_cluster_partitions_degraded{job="triton", instance="one"}', values: "0 768 768 768" }
      - { series: 'triton_cluster_partitions_degraded{job="triton", instance="two"}', values: "0 768 768 768" }
      - { series: 'triton_etcd_full{job="triton", instance="one"}', values: "0 1" }
      - { series: 'triton_etcd_full{job="triton", instance="two"}', values: "0 1" }
    alert_rule_test:
      - { alertname: TritonTubeCopiesMissing, eval_time: 10m, exp_alerts: [] }
      - alertname: TritonTubeCopiesMissing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Some videos have fewer copies than they should, because a storage node does not answer.
      - { alertname: TritonTubeEtcdFull, eval_time: 0m, exp_alerts: [] }
      - alertname: TritonTubeEtcdFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: etcd has reached its quota, and refuses changes. Compact and defragment it, and disarm its alarm.

  - name: etcd comes close to its quota
    interval: 5m
    input_series:
      - { series: 'triton_etcd_database_bytes{job="triton", instance="one"}', values: "79 79 80 80" }
      - { series: 'triton_etcd_quota_bytes{job="triton", instance="one"}', values: "100+0x3" }
    alert_rule_test:
      - { alertname: TritonTubeEtcdNearlyFull, eval_time: 10m, exp_alerts: [] }
      - alertname: TritonTubeEtcdNearlyFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: etcd uses 80 % of its quota. Defragment it, or raise the quota.

  - name: a member of etcd restarts, and later dies
    interval: 5m
    input_series:
      - { series: 'triton_etcd_members{job="triton", instance="one"}', values: "3+0x5" }
      - { series: 'triton_etcd_members_answering{job="triton", instance="one"}', values: "3 2 3 2 2 2" }
    alert_rule_test:
      - { alertname: TritonTubeEtcdMemberMissing, eval_time: 20m, exp_alerts: [] }
      - alertname: TritonTubeEtcdMemberMissing
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A member of etcd is missing, so the next failure may stop all changes. Bring it back, or replace it.

  - name: disks fail and fill up, and old damage raises no alert
    interval: 5m
    input_series:
      - { series: 'triton_disk_read_only{job="triton", instance="node"}', values: "0 0 1" }
      - { series: 'triton_store_quarantined{job="triton", instance="node"}', values: "4 4 5" }
      - { series: 'triton_disk_capacity_bytes{job="triton", instance="node"}', values: "100+0x7" }
      - { series: 'triton_disk_free_bytes{job="triton", instance="node"}', values: "11 11 11 11 9 9 9 9" }
    alert_rule_test:
      - { alertname: TritonTubeDiskFailing, eval_time: 5m, exp_alerts: [] }
      - alertname: TritonTubeDiskFailing
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, job: triton, instance: node }
            exp_annotations:
              summary: "The disk of node accepts no more writes. Check it, and restart the service."
      - { alertname: TritonTubeDiskDamagesCopies, eval_time: 5m, exp_alerts: [] }
      - alertname: TritonTubeDiskDamagesCopies
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: node }
            exp_annotations:
              summary: "The disk of node has damaged a copy. If this happens again, replace the disk."
      - { alertname: TritonTubeDiskAlmostFull, eval_time: 30m, exp_alerts: [] }
      - alertname: TritonTubeDiskAlmostFull
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: node }
            exp_annotations:
              summary: "The disk of node is more than 90 % full. Delete videos, or add a machine."

  - name: the space ends only if there is a forecast
    interval: 5m
    input_series:
      - { series: 'triton_leads{job="triton", instance="leader"}', values: "1+0x44" }
      - { series: 'triton_leads{job="triton", instance="former"}', values: "0+0x44" }
      - { series: 'triton_space_days_left{job="triton", instance="leader"}', values: "-1+0x14 31+0x14 20+0x14" }
      - { series: 'triton_space_days_left{job="triton", instance="former"}', values: "5+0x44" }
    alert_rule_test:
      - { alertname: TritonTubeSpaceEnding, eval_time: 70m, exp_alerts: [] }
      - { alertname: TritonTubeSpaceEnding, eval_time: 145m, exp_alerts: [] }
      - alertname: TritonTubeSpaceEnding
        eval_time: 220m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: leader }
            exp_annotations:
              summary: "The space ends in about 20 days. Delete videos, or add a machine."

  - name: a backup becomes old, but not one that was never made
    interval: 5m
    input_series:
      - { series: 'triton_leads{job="triton", instance="leader"}', values: "1+0x2320" }
      - { series: 'triton_leads{job="triton", instance="former"}', values: "0+0x2320" }
      - { series: 'triton_leads{job="triton", instance="without-backup"}', values: "1+0x2320" }
      - { series: 'triton_last_backup_timestamp_seconds{job="triton", instance="leader"}', values: "3600+0x2320" }
      - { series: 'triton_last_backup_timestamp_seconds{job="triton", instance="former"}', values: "1+0x2320" }
      - { series: 'triton_last_backup_timestamp_seconds{job="triton", instance="without-backup"}', values: "0+0x2320" }
    alert_rule_test:
      - { alertname: TritonTubeBackupOld, eval_time: 192h55m, exp_alerts: [] }
      - alertname: TritonTubeBackupOld
        eval_time: 193h
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: leader }
            exp_annotations:
              summary: The last complete backup is too old. Check why the backups fail.

  - name: originals are lost
    interval: 5m
    input_series:
      - { series: 'triton_leads{job="triton", instance="leader"}', values: "1+0x1" }
      - { series: 'triton_leads{job="triton", instance="former"}', values: "0+0x1" }
      - { series: 'triton_lost_originals{job="triton", instance="leader"}', values: "0 2" }
      - { series: 'triton_lost_originals{job="triton", instance="former"}', values: "2 2" }
    alert_rule_test:
      - { alertname: TritonTubeLostOriginals, eval_time: 0m, exp_alerts: [] }
      - alertname: TritonTubeLostOriginals
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: leader }
            exp_annotations:
              summary: The catalog lacks videos that the storage nodes have. Restore a newer backup, or run `web-svc recover`.

  - name: a certificate that ends soon raises an alert, and a new order or a short life does not
    interval: 5m
    input_series:
      - { series: 'triton_certificate_expiry_timestamp_seconds{job="triton", instance="old"}', values: "800000x6" }
      - { series: 'triton_certificate_expiry_timestamp_seconds{job="triton", instance="new"}', values: "0 900000x5" }
      - { series: 'triton_certificate_expiry_timestamp_seconds{job="triton", instance="short"}', values: "200000x6" }
      - { series: 'triton_certificate_lifetime_seconds{job="triton", instance="short"}', values: "576000x6" }
      - { series: 'triton_certificate_lifetime_seconds{job="triton", instance="old"}', values: "7776000x6" }
    alert_rule_test:
      - alertname: TritonTubeCertificateEnding
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: old }
            exp_annotations:
              summary: "The certificate of old is missing, or ends soon. Run `tritonctl doctor`."

  - name: a machine is vital, and after the remedy the room for healing is missing
    interval: 5m
    input_series:
      - { series: 'triton_leads{job="triton", instance="leader"}', values: "1x15" }
      - { series: 'triton_leads{job="triton", instance="former"}', values: "0x15" }
      - { series: 'triton_cluster_survival{job="triton", instance="leader", verdict="machine-is-vital"}', values: "1x7 0x7" }
      - { series: 'triton_cluster_survival{job="triton", instance="leader", verdict="no-room-to-heal"}', values: "0x7 1x7" }
      - { series: 'triton_cluster_survival{job="triton", instance="former", verdict="machine-is-vital"}', values: "1x15" }
      - { series: 'triton_cluster_survival{job="triton", instance="former", verdict="no-room-to-heal"}', values: "1x15" }
    alert_rule_test:
      - { alertname: TritonTubeMachineIsVital, eval_time: 25m, exp_alerts: [] }
      - { alertname: TritonTubeMachineIsVital, eval_time: 75m, exp_alerts: [] }
      - alertname: TritonTubeMachineIsVital
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: leader, verdict: machine-is-vital }
            exp_annotations:
              summary: Videos would be lost if one machine failed. `tritonctl doctor` names it, and the remedy.
      - { alertname: TritonTubeNoRoomToHeal, eval_time: 35m, exp_alerts: [] }
      - { alertname: TritonTubeNoRoomToHeal, eval_time: 65m, exp_alerts: [] }
      - alertname: TritonTubeNoRoomToHeal
        eval_time: 75m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: leader, verdict: no-room-to-heal }
            exp_annotations:
              summary: If a machine or a disk fails, the others lack the room for its copies. Add a machine, or delete videos.

  - name: a web service refuses viewers for a while
    interval: 1m
    input_series:
      - { series: 'triton_viewers_refused_total{job="triton", instance="web"}', values: "0x5 40x20" }
      - { series: 'http_connections_refused_total{job="triton", instance="web"}', values: "0x26" }
    alert_rule_test:
      - { alertname: TritonTubeOverloaded, eval_time: 25m, exp_alerts: [] }
      - alertname: TritonTubeOverloaded
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: web }
            exp_annotations:
              summary: New viewers of web have to wait. Add a cache or another web service.

  - name: viewers wait for ten minutes
    interval: 1m
    input_series:
      - { series: 'triton_player_waited_seconds_total{instance="web-1"}', values: "0+60x10 600x10" }
      - { series: 'triton_player_played_seconds_total{instance="web-1"}', values: "0+60x20" }
      - { series: 'triton_player_played_seconds_total{instance="web-2"}', values: "0+120x20" }
    alert_rule_test:
      - { alertname: TritonTubeViewersWaiting, eval_time: 5m, exp_alerts: [] }
      - { alertname: TritonTubeViewersWaiting, eval_time: 20m, exp_alerts: [] }
      - alertname: TritonTubeViewersWaiting
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Viewers spend 25% of their time waiting. Run `tritonctl doctor`, and check the network.

  - name: one client claims all the waiting that it can, beside a hundred viewers
    interval: 1m
    input_series:
      - { series: 'triton_player_waited_seconds_total{instance="web-1"}', values: "0+300x10" }
      - { series: 'triton_player_played_seconds_total{instance="web-1"}', values: "0x10" }
      - { series: 'triton_player_played_seconds_total{instance="web-2"}', values: "0+6000x10" }
    alert_rule_test:
      - { alertname: TritonTubeViewersWaiting, eval_time: 10m, exp_alerts: [] }

  - name: the only viewer waits for 45 seconds in five minutes
    interval: 1m
    input_series:
      - { series: 'triton_player_waited_seconds_total{instance="web-1"}', values: "0+9x10" }
      - { series: 'triton_player_played_seconds_total{instance="web-1"}', values: "0+51x10" }
      - { series: 'triton_player_played_seconds_total{instance="web-2"}', values: "0x10" }
    alert_rule_test:
      - { alertname: TritonTubeViewersWaiting, eval_time: 10m, exp_alerts: [] }

  - name: only lasting and frequent errors of real requests count
    interval: 1m
    input_series:
      - series: 'http_requests_total{job="triton", instance="failing", service="web-svc", route="/a", status="200"}'
        values: "0+90x20"
      - series: 'http_requests_total{job="triton", instance="failing", service="web-svc", route="/a", status="500"}'
        values: "0+10x20"
      - series: 'http_requests_total{job="triton", instance="busy", service="web-svc", route="/a", status="404"}'
        values: "0+990x20"
      - series: 'http_requests_total{job="triton", instance="busy", service="web-svc", route="/a", status="500"}'
        values: "0+10x20"
      - series: 'http_requests_total{job="triton", instance="quiet", service="web-svc", route="/a", status="500"}'
        values: "1x5 2x15"
      - series: 'http_requests_total{job="triton", instance="quiet", service="web-svc", route="/readyz", status="503"}'
        values: "0+10x20"
      - series: 'http_requests_total{job="triton", instance="quiet", service="web-svc", route="/trafficz", status="503"}'
        values: "0+10x20"
    alert_rule_test:
      - { alertname: TritonTubeServerErrors, eval_time: 10m, exp_alerts: [] }
      - alertname: TritonTubeServerErrors
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: triton, instance: failing }
            exp_annotations:
              summary: More than 2 % of the requests to failing fail. Its log has the causes.

  - name: an upload waits too long, and an import may
    interval: 1m
    input_series:
      - { series: 'triton_oldest_runnable_job_seconds{instance="leader", queue="uploads"}', values: "0+60x70 0x10" }
      - { series: 'triton_oldest_runnable_job_seconds{instance="leader", queue="background"}', values: "90000+60x80" }
      - { series: 'triton_oldest_runnable_job_seconds{instance="other", queue="uploads"}', values: "0x80" }
    alert_rule_test:
      - { alertname: TritonTubeJobsWaiting, eval_time: 65m, exp_alerts: [] }
      - { alertname: TritonTubeJobsWaiting, eval_time: 75m, exp_alerts: [] }
      - alertname: TritonTubeJobsWaiting
        eval_time: 70m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: An upload has waited for more than an hour. Check the workers with `tritonctl job list`, or add one.
