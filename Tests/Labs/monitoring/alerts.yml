# Tests for "promtool test rules". Each alert must fire for the instance "bad", and not for the near miss "good".
rule_files: [../../../docs/monitoring/scoutfs-alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: up{job="scoutfs",instance="bad"}
        values: "0x30"
      - series: up{job="scoutfs",instance="good"}
        values: "1 1 0 1x27"
    alert_rule_test:
      - alertname: ScoutFsNodeDown
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad }
            exp_annotations:
              summary: Prometheus cannot scrape bad.
              description: Check the host and the service, then the certificate and token of the scrape job.

  - interval: 1m
    input_series:
      - series: scoutfs_state{job="scoutfs",instance="bad",state="isolated"}
        values: "1x30"
      - series: scoutfs_state{job="scoutfs",instance="bad",state="mounted"}
        values: "0x30"
      - series: scoutfs_state{job="scoutfs",instance="good",state="isolated"}
        values: "0x30"
      - series: scoutfs_state{job="scoutfs",instance="good",state="mounted"}
        values: "1x30"
    alert_rule_test:
      - alertname: ScoutFsMountIsolated
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad, state: isolated }
            exp_annotations:
              summary: The mount of bad is isolated, and all its operations fail.
              description: '"scoutfs status" shows the reason. Fix it, then unmount and mount the volume.'

  - interval: 1m
    input_series:
      - series: scoutfs_state{job="scoutfs",instance="bad",state="starting"}
        values: "1x30"
      - series: scoutfs_state{job="scoutfs",instance="good",state="starting"}
        values: "0x19 1x10"
    alert_rule_test:
      - alertname: ScoutFsNotMounted
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad, state: starting }
            exp_annotations:
              summary: bad has been starting for 10 minutes.
              description: '"scoutfs status" shows what the node is waiting for.'

  - interval: 1m
    input_series:
      - series: scoutfs_healthy{job="scoutfs",instance="bad"}
        values: "0x30"
      - series: scoutfs_state{job="scoutfs",instance="bad",state="mounted"}
        values: "1x30"
      - series: scoutfs_healthy{job="scoutfs",instance="good"}
        values: "0x30"
      - series: scoutfs_state{job="scoutfs",instance="good",state="mounted"}
        values: "0x30"
    alert_rule_test:
      - alertname: ScoutFsMountUnhealthy
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: The mount of bad reports a fault.
              description: '"scoutfs status" shows the fault.'

  - interval: 1m
    input_series:
      - series: scoutfs_metrics_stale_seconds{job="scoutfs",instance="bad"}
        values: "0+60x30"
      - series: scoutfs_metrics_stale_seconds{job="scoutfs",instance="good"}
        values: "2x30"
    alert_rule_test:
      - alertname: ScoutFsMountHung
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad }
            exp_annotations:
              summary: The mount of bad does not respond, and its gauges are out of date.
              description: Check the log of the node and its devices.

  - interval: 1m
    input_series:
      - series: scoutfs_cluster_connected{job="scoutfs",instance="bad"}
        values: "0x30"
      - series: scoutfs_cluster_connected{job="scoutfs",instance="good"}
        values: "1x24 0"
    alert_rule_test:
      - alertname: ScoutFsNoLeader
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad }
            exp_annotations:
              summary: bad has no leader, and its applications block.
              description: Check the network and that a majority of the quorum members is running.

  - interval: 1m
    input_series:
      - series: scoutfs_cluster_term{job="scoutfs",instance="bad"}
        values: "1+1x30"
      - series: scoutfs_cluster_term{job="scoutfs",instance="good"}
        values: "1x19 2 3x9"
    alert_rule_test:
      - alertname: ScoutFsRepeatedElections
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: bad has seen more than 3 elections in 15 minutes.
              description: The logs of the nodes give the reason for each election.

  - interval: 1m
    input_series:
      - series: >-
          scoutfs_fence_wait_seconds{job="scoutfs",instance="bad",
          rid="17",reason="lost",agent="scsi",last="failed"}
        values: "0+60x30"
      - series: >-
          scoutfs_fence_wait_seconds{job="scoutfs",instance="good",
          rid="17",reason="lost",agent="scsi",last="failed"}
        values: "20x30"
    alert_rule_test:
      - alertname: ScoutFsFencePending
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad, rid: "17" }
            exp_annotations:
              summary: Mount 17 has not been fenced for a minute, and applications block.
              description: Run "scoutfs status" on bad for the next step.

  - interval: 1m
    input_series:
      - series: scoutfs_data_free_bytes{job="scoutfs",instance="bad"}
        values: "4x30"
      - series: scoutfs_data_total_bytes{job="scoutfs",instance="bad"}
        values: "100x30"
      - series: scoutfs_data_free_bytes{job="scoutfs",instance="good"}
        values: "0x30"
      - series: scoutfs_data_total_bytes{job="scoutfs",instance="good"}
        values: "0x30"
    alert_rule_test:
      - alertname: ScoutFsDataSpaceLow
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: The data device of bad has less than 5% free.
              description: Release archived files, delete files, or grow the volume.

  - interval: 1m
    input_series:
      - series: scoutfs_meta_free_bytes{job="scoutfs",instance="bad"}
        values: "4x30"
      - series: scoutfs_meta_total_bytes{job="scoutfs",instance="bad"}
        values: "100x30"
      - series: scoutfs_meta_free_bytes{job="scoutfs",instance="good"}
        values: "6x30"
      - series: scoutfs_meta_total_bytes{job="scoutfs",instance="good"}
        values: "100x30"
    alert_rule_test:
      - alertname: ScoutFsMetadataSpaceLow
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad }
            exp_annotations:
              summary: The metadata device of bad has less than 5% free.
              description: Delete files or grow the volume. Releasing files does not help.

  - interval: 1m
    input_series:
      - series: scoutfs_commit_running_seconds{job="scoutfs",instance="bad"}
        values: "0+60x30"
      - series: scoutfs_commit_running_seconds{job="scoutfs",instance="good"}
        values: "3x30"
    alert_rule_test:
      - alertname: ScoutFsCommitStuck
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad }
            exp_annotations:
              summary: A commit of bad has been running for a minute.
              description: '"scoutfs status" shows errors of the devices and whether there is a leader.'

  - interval: 1m
    input_series:
      - series: scoutfs_commit_duration_seconds_bucket{job="scoutfs",instance="bad",le="5"}
        values: "0+90x30"
      - series: scoutfs_commit_duration_seconds_bucket{job="scoutfs",instance="bad",le="10"}
        values: "0+100x30"
      - series: scoutfs_commit_duration_seconds_bucket{job="scoutfs",instance="bad",le="+Inf"}
        values: "0+100x30"
      - series: scoutfs_commit_duration_seconds_bucket{job="scoutfs",instance="good",le="5"}
        values: "0+100x30"
      - series: scoutfs_commit_duration_seconds_bucket{job="scoutfs",instance="good",le="10"}
        values: "0+100x30"
      - series: scoutfs_commit_duration_seconds_bucket{job="scoutfs",instance="good",le="+Inf"}
        values: "0+100x30"
    alert_rule_test:
      - alertname: ScoutFsSlowCommits
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: 1% of the commits of bad take more than 5 seconds.
              description: Compare the device latencies of this node and of the leader.

  - interval: 1m
    input_series:
      - series: scoutfs_cluster_lock_waits{job="scoutfs",instance="bad"}
        values: "2x30"
      - series: scoutfs_lock_wait_duration_seconds_count{job="scoutfs",instance="bad"}
        values: "9x30"
      - series: scoutfs_cluster_lock_waits{job="scoutfs",instance="good"}
        values: "2x30"
      - series: scoutfs_lock_wait_duration_seconds_count{job="scoutfs",instance="good"}
        values: "0+9x30"
    alert_rule_test:
      - alertname: ScoutFsLockWaitsStuck
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad }
            exp_annotations:
              summary: Operations of bad wait for cluster locks, and none is granted.
              description: '"scoutfs top" names the locks and files. Look for a node that hangs or must be fenced.'

  - interval: 1m
    input_series:
      - series: scoutfs_lock_wait_duration_seconds_bucket{job="scoutfs",instance="bad",le="5"}
        values: "0+90x30"
      - series: scoutfs_lock_wait_duration_seconds_bucket{job="scoutfs",instance="bad",le="10"}
        values: "0+100x30"
      - series: scoutfs_lock_wait_duration_seconds_bucket{job="scoutfs",instance="bad",le="+Inf"}
        values: "0+100x30"
      - series: scoutfs_lock_wait_duration_seconds_bucket{job="scoutfs",instance="good",le="5"}
        values: "0+100x30"
      - series: scoutfs_lock_wait_duration_seconds_bucket{job="scoutfs",instance="good",le="10"}
        values: "0+100x30"
      - series: scoutfs_lock_wait_duration_seconds_bucket{job="scoutfs",instance="good",le="+Inf"}
        values: "0+100x30"
    alert_rule_test:
      - alertname: ScoutFsSlowLocks
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: 1% of the lock waits of bad take more than 5 seconds.
              description: '"scoutfs top" names the locks, files and processes.'

  - interval: 1m
    input_series:
      - series: scoutfs_device_io_pending{job="scoutfs",instance="bad",device="data"}
        values: "2x30"
      - series: scoutfs_device_io_duration_seconds_count{job="scoutfs",instance="bad",device="data",operation="read"}
        values: "9x30"
      - series: scoutfs_device_io_duration_seconds_count{job="scoutfs",instance="bad",device="data",operation="write"}
        values: "9x30"
      - series: scoutfs_device_io_pending{job="scoutfs",instance="good",device="data"}
        values: "2x30"
      - series: scoutfs_device_io_duration_seconds_count{job="scoutfs",instance="good",device="data",operation="read"}
        values: "0+9x30"
      - series: scoutfs_device_io_duration_seconds_count{job="scoutfs",instance="good",device="data",operation="write"}
        values: "9x30"
    alert_rule_test:
      - alertname: ScoutFsDeviceStalled
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad, device: data }
            exp_annotations:
              summary: The data device of bad completes no requests.
              description: Check the paths to the disk, and the kernel log or event log of the host.

  - interval: 1m
    input_series:
      - series: >-
          scoutfs_device_io_duration_seconds_bucket{job="scoutfs",instance="bad",
          device="meta",operation="flush",le="1"}
        values: "0+90x30"
      - series: >-
          scoutfs_device_io_duration_seconds_bucket{job="scoutfs",instance="bad",
          device="meta",operation="flush",le="2.5"}
        values: "0+100x30"
      - series: >-
          scoutfs_device_io_duration_seconds_bucket{job="scoutfs",instance="bad",
          device="meta",operation="flush",le="+Inf"}
        values: "0+100x30"
      - series: >-
          scoutfs_device_io_duration_seconds_bucket{job="scoutfs",instance="good",
          device="meta",operation="flush",le="1"}
        values: "0+100x30"
      - series: >-
          scoutfs_device_io_duration_seconds_bucket{job="scoutfs",instance="good",
          device="meta",operation="flush",le="2.5"}
        values: "0+100x30"
      - series: >-
          scoutfs_device_io_duration_seconds_bucket{job="scoutfs",instance="good",
          device="meta",operation="flush",le="+Inf"}
        values: "0+100x30"
    alert_rule_test:
      - alertname: ScoutFsSlowDevice
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad, device: meta, operation: flush }
            exp_annotations:
              summary: The meta device of bad is slow to flush.
              description: 1% of the requests take more than a second. Check the load of the array and its paths.

  - interval: 1m
    input_series:
      - series: scoutfs_waiting_for_data{job="scoutfs",instance="bad"}
        values: "1x30"
      - series: scoutfs_recall_duration_seconds_count{job="scoutfs",instance="bad"}
        values: "4x30"
      - series: scoutfs_waiting_for_data{job="scoutfs",instance="good"}
        values: "1x30"
      - series: scoutfs_recall_duration_seconds_count{job="scoutfs",instance="good"}
        values: "0+1x30"
    alert_rule_test:
      - alertname: ScoutFsRecallsWaiting
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: Processes on bad wait for offline data, and no recall completes.
              description: '"scoutfs recalls" lists them. Check that the archiver runs and can reach its store.'

  - interval: 1m
    input_series:
      - series: scoutfs_archiver_healthy{job="scoutfs",instance="bad"}
        values: "0x30"
      - series: scoutfs_archiver_healthy{job="scoutfs",instance="good"}
        values: "1x19 0x10"
    alert_rule_test:
      - alertname: ScoutFsArchiverUnhealthy
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: The archiver at bad reports a problem.
              description: '"scoutfs-archiver status" shows the problem.'

  - interval: 1m
    input_series:
      - series: scoutfs_archiver_tape_cartridge_wanted{job="scoutfs",instance="bad",store="vault",barcode="A00001L9"}
        values: "_x24 1x5"
      - series: scoutfs_archiver_tape_cartridge_wanted{job="scoutfs",instance="good",store="vault",barcode="A00002L9"}
        values: "1x20 0x10"
    alert_rule_test:
      - alertname: ScoutFsCartridgeWanted
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad, store: vault, barcode: A00001L9 }
            exp_annotations:
              summary: Store vault waits for cartridge A00001L9.
              description: Insert the cartridge. In a library, then run "scoutfs-archiver tape import".

  - interval: 1m
    input_series:
      - series: scoutfs_scrub_findings{job="scoutfs",instance="bad"}
        values: "0x20 1x10"
      - series: scoutfs_scrub_findings{job="scoutfs",instance="good"}
        values: "1x20 0x10"
    alert_rule_test:
      - alertname: ScoutFsMetadataCorrupt
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: critical, job: scoutfs, instance: bad }
            exp_annotations:
              summary: A scrub on bad found corrupt metadata.
              description: '"scoutfs scrub status" lists the blocks, the affected files and the next step.'

  - interval: 1m
    input_series:
      - series: scoutfs_certificate_expiry_timestamp_seconds{job="scoutfs",instance="bad"}
        values: "2500000x30"
      - series: scoutfs_certificate_expiry_timestamp_seconds{job="scoutfs",instance="good"}
        values: "0x20 2600000x10"
    alert_rule_test:
      - alertname: ScoutFsCertificateExpires
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: scoutfs, instance: bad }
            exp_annotations:
              summary: The certificate of bad expires within 30 days.
              description: '"scoutfs status" shows why it was not renewed.'
