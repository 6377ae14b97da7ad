# Alert rules for ScoutFS; see how-to/monitor.md in the manual. Name the scrape jobs "scoutfs" or "scoutfs-ANYTHING".
groups:
  - name: scoutfs
    rules:
      - alert: ScoutFsNodeDown
        expr: up{job=~"scoutfs.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
          description: Check the host and the service, then the certificate and token of the scrape job.

      - alert: ScoutFsMountIsolated
        expr: scoutfs_state{state="isolated"} == 1
        labels: { severity: critical }
        annotations:
          summary: The mount of {{ $labels.instance }} is isolated, and all its operations fail.
          description: '"scoutfs status" shows the reason. Fix it, then unmount and mount the volume.'

      - alert: ScoutFsNotMounted
        expr: scoutfs_state{state=~"starting|stopping"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has been {{ $labels.state }} for 10 minutes.'
          description: '"scoutfs status" shows what the node is waiting for.'

      - alert: ScoutFsMountUnhealthy
        expr: scoutfs_healthy == 0 and ignoring (state) scoutfs_state{state="mounted"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The mount of {{ $labels.instance }} reports a fault.
          description: '"scoutfs status" shows the fault.'

      - alert: ScoutFsMountHung
        expr: scoutfs_metrics_stale_seconds > 30
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The mount of {{ $labels.instance }} does not respond, and its gauges are out of date.
          description: Check the log of the node and its devices.

      - alert: ScoutFsNoLeader
        expr: scoutfs_cluster_connected == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has no leader, and its applications block.'
          description: Check the network and that a majority of the quorum members is running.

      - alert: ScoutFsRepeatedElections
        expr: changes(scoutfs_cluster_term[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has seen more than 3 elections in 15 minutes.'
          description: The logs of the nodes give the reason for each election.

      - alert: ScoutFsFencePending
        expr: max without (reason, agent, last) (scoutfs_fence_wait_seconds) > 60
        labels: { severity: critical }
        annotations:
          summary: Mount {{ $labels.rid }} has not been fenced for a minute, and applications block.
          description: Run "scoutfs status" on {{ $labels.instance }} for the next step.

      - alert: ScoutFsDataSpaceLow
        expr: scoutfs_data_free_bytes / scoutfs_data_total_bytes < 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The data device of {{ $labels.instance }} has less than 5% free.
          description: Release archived files, delete files, or grow the volume.

      - alert: ScoutFsMetadataSpaceLow
        expr: scoutfs_meta_free_bytes / scoutfs_meta_total_bytes < 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The metadata device of {{ $labels.instance }} has less than 5% free.
          description: Delete files or grow the volume. Releasing files does not help.

      - alert: ScoutFsCommitStuck
        expr: scoutfs_commit_running_seconds > 60 unless scoutfs_frozen == 1
        labels: { severity: critical }
        annotations:
          summary: A commit of {{ $labels.instance }} has been running for a minute.
          description: '"scoutfs status" shows errors of the devices and whether there is a leader.'

      - alert: ScoutFsSlowCommits
        expr: histogram_quantile(0.99, rate(scoutfs_commit_duration_seconds_bucket[5m])) > 5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 1% of the commits of {{ $labels.instance }} take more than 5 seconds.
          description: Compare the device latencies of this node and of the leader.

      - alert: ScoutFsLockWaitsStuck
        expr: scoutfs_cluster_lock_waits > 0 and rate(scoutfs_lock_wait_duration_seconds_count[2m]) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Operations of {{ $labels.instance }} wait for cluster locks, and none is granted.
          description: '"scoutfs top" names the locks and files. Look for a node that hangs or must be fenced.'

      - alert: ScoutFsSlowLocks
        expr: histogram_quantile(0.99, rate(scoutfs_lock_wait_duration_seconds_bucket[5m])) > 5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 1% of the lock waits of {{ $labels.instance }} take more than 5 seconds.
          description: '"scoutfs top" names the locks, files and processes.'

      - alert: ScoutFsDeviceStalled
        expr: >-
          scoutfs_device_io_pending > 0
          and sum without (operation) (rate(scoutfs_device_io_duration_seconds_count[2m])) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The {{ $labels.device }} device of {{ $labels.instance }} completes no requests.
          description: Check the paths to the disk, and the kernel log or event log of the host.

      - alert: ScoutFsSlowDevice
        expr: histogram_quantile(0.99, rate(scoutfs_device_io_duration_seconds_bucket[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The {{ $labels.device }} device of {{ $labels.instance }} is slow to {{ $labels.operation }}.
          description: 1% of the requests take more than a second. Check the load of the array and its paths.

      - alert: ScoutFsRecallsWaiting
        expr: scoutfs_waiting_for_data > 0 and rate(scoutfs_recall_duration_seconds_count[5m]) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Processes on {{ $labels.instance }} wait for offline data, and no recall completes.
          description: '"scoutfs recalls" lists them. Check that the archiver runs and can reach its store.'

      - alert: ScoutFsArchiverUnhealthy
        expr: scoutfs_archiver_healthy == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The archiver at {{ $labels.instance }} reports a problem.
          description: '"scoutfs-archiver status" shows the problem.'

      - alert: ScoutFsCartridgeWanted
        expr: scoutfs_archiver_tape_cartridge_wanted > 0
        labels: { severity: warning }
        annotations:
          summary: Store {{ $labels.store }} waits for cartridge {{ $labels.barcode }}.
          description: Insert the cartridge. In a library, then run "scoutfs-archiver tape import".

      - alert: ScoutFsMetadataCorrupt
        expr: scoutfs_scrub_findings > 0
        labels: { severity: critical }
        annotations:
          summary: A scrub on {{ $labels.instance }} found corrupt metadata.
          description: '"scoutfs scrub status" lists the blocks, the affected files and the next step.'

      - alert: ScoutFsCertificateExpires
        expr: (scoutfs_certificate_expiry_timestamp_seconds > 0) - time() < 30 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires within 30 days.
          description: '"scoutfs status" shows why it was not renewed.'
