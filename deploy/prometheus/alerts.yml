# Alerts for Conclave. severity "page": callers suffer, or money is at risk; "ticket": they
# will, if nobody looks. Each says what to do in its runbook line.
groups:
  - name: callers
    rules:
      - alert: NodeDown
        expr: up{job="conclave"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.site }} is down"
          runbook: "Its calls have failed over to the site's other nodes. Run systemctl status conclave and journalctl -u conclave there; conclave doctor shows what prevents a start."
      - alert: SiteDown
        expr: sum by (site) (up{job="conclave"}) == 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "All nodes of {{ $labels.site }} are down"
          runbook: "See docs/guides/recover.md#a-site-is-down. conclave sites list at another site shows whether it is down, or only unreachable from here."
      - alert: CallersRefused
        expr: conclave_overloaded == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} is overloaded, and refuses calls to protect audio quality"
          runbook: "Check what else uses the machine's CPUs. If the load is audio, add a node to the site."
      - alert: AudioLate
        expr: rate(conclave_media_ticks_late_total[5m]) / rate(conclave_media_ticks_total[5m]) > 0.02
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the audio of {{ $labels.node }} is late"
          runbook: "The machine or its hypervisor is busy. conclave doctor shows whether the audio threads may raise their priority (LimitNICE); conclave nodes drain moves the conferences away."
      - alert: VideoShed
        expr: avg_over_time(conclave_video_shedding[5m]) > 0.5
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} reduces video to protect audio"
          runbook: "See docs/operator/video.md, Overload. The node's log tells whether its CPUs or max-video-rate are the cause; otherwise a link from another node is congested."
      - alert: PoorQuality
        expr: sum by (site, direction) (rate(conclave_stay_mos_sum[15m])) / sum by (site, direction) (rate(conclave_stay_mos_count[15m])) < 3.4
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Calls of {{ $labels.site }} ({{ $labels.direction }}) have a mean opinion score of {{ $value | humanize }}"
          runbook: "See docs/operator/quality.md. inbound: the network from the callers; outbound: to them. conclave conferences quality shows the figures of an active conference."
      - alert: CallsFail
        expr: sum by (site) (rate(conclave_sip_requests_total{method="INVITE",status=~"5.."}[5m])) / sum by (site) (rate(conclave_sip_requests_total{method="INVITE"}[5m])) > 0.05
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.site }} fail"
          runbook: "503: /readyz of its nodes shows why they refuse calls. Other responses: journalctl -u conclave."
      - alert: CallersNotReached
        expr: increase(conclave_calls_not_taken_over_total[10m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Failover to {{ $labels.node }} failed for {{ $value | humanize }} calls: the callers did not respond"
          runbook: "Gateways must accept a re-INVITE from every node of a site: check that they and the firewalls allow all its addresses."

  - name: cluster
    rules:
      - alert: NoLeader
        expr: sum by (site) (conclave_raft_leading) == 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.site }} has no Raft leader: its callers talk in local conferences"
          runbook: "Start its nodes that are down: a majority of the voters must run, and in a new site all founders. conclave doctor on a node names the cause."
      - alert: ManyElections
        expr: max by (site) (increase(conclave_raft_term[15m])) > 3
        labels: {severity: ticket}
        annotations:
          summary: "The nodes of {{ $labels.site }} hold repeated Raft elections"
          runbook: "The network between them loses packets, or a disk is slow: run conclave doctor on each."
      - alert: ForwardedCallsRefused
        expr: increase(conclave_handovers_refused_total[10m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} refused calls that claim to be forwarded by a node"
          runbook: "conclave doctor compares the clocks, which may differ by at most 10 s. If they are right, this is an intrusion attempt: see the addresses in the node's log."
      - alert: CallsBetweenNodesUnencrypted
        expr: conclave_peers_unencrypted > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} calls other nodes without encryption"
          runbook: "conclave cluster alarms names the nodes and the cause: an earlier release, or a firewall that blocks TLS at the SIP port."
      - alert: TLSBetweenNodesBlocked
        expr: conclave_peers_tls_broken > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} cannot call other nodes, because TLS is blocked"
          runbook: "Open the TCP port of SIP between the nodes, and turn SIP inspection (ALG) off. conclave cluster alarms names them."
      - alert: CarrierFails
        expr: conclave_carrier_problems > 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "A carrier is down for {{ $labels.node }}, rejects its calls, or refuses its registration"
          runbook: "conclave cluster alarms names the carrier and the error. conclave carriers test places a call through it."
      - alert: CarrierAnswerRatioLow
        expr: max by (carrier) (conclave_carrier_answer_ratio_low) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Far fewer calls through carrier {{ $labels.carrier }} are answered than usual"
          runbook: "The dashboard of carriers shows how the calls end. conclave carriers test places a call through it."
      - alert: CodesGuessed
        expr: conclave_guessing_strained > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Access codes or passwords are being guessed from many numbers or networks"
          runbook: "The log of {{ $labels.node }} names the callers that were locked out. If they come from one network, refuse it with conclave rules add refuse. Give rooms longer codes."
      - alert: NodeLeftOutOfUse
        expr: conclave_draining == 1
        for: 12h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.site }} has been draining since yesterday, and takes no calls"
          runbook: "Run conclave nodes undrain, or conclave sites undrain, when the maintenance is done."
      - alert: MistakeInProgram
        expr: increase(conclave_panics_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "A panic ended a call, conference or request at {{ $labels.node }}"
          runbook: "journalctl -u conclave has the panic with its stack trace; please report it."
      - alert: FewSocketsLeft
        expr: process_open_fds{job="conclave"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} uses {{ $value | humanizePercentage }} of its open file limit"
          runbook: "Raise LimitNOFILE (systemctl edit conclave), and restart the node."

  - name: money
    rules:
      - alert: DatabaseAway
        expr: conclave_store_away == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The database is unavailable to {{ $labels.node }}"
          runbook: "Calls continue from its local replica, for up to --copy-max-age. Check the database; conclave doctor on the node shows whether it is reachable from there."
      - alert: DatabaseComesAndGoes
        expr: increase(conclave_store_away_total[15m]) > 5 or (increase(conclave_store_away_total[15m]) and increase(conclave_store_away_total[5m]) >= 3)
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} has lost the database {{ $value | printf \"%.0f\" }} times within 15 minutes"
          runbook: "Queries fail or exceed --store-timeout; journalctl -u conclave has the errors. Check the database's load and the round trip to it. XXC02: CockroachDB is throttled to five concurrent transactions until it has a valid licence; see docs/operator/cockroachdb.md."
      # Needs the metrics of CockroachDB itself: see prometheus.yml. A single server needs no licence.
      - alert: CockroachDBLicence
        expr: max(seconds_until_enterprise_license_expiry) < 14 * 86400 and count(seconds_until_enterprise_license_expiry) > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "CockroachDB has no licence, or one that expires within two weeks"
          runbook: "Install a licence key in time: docs/operator/cockroachdb.md. Without a valid one it is throttled to five concurrent transactions, and nodes continue without the database."
      # A healthy journal holds 1 to 2 s of records at a round trip of 300 ms. A full outage is left to DatabaseAway;
      # min_over_time keeps the alert up while the database comes and goes.
      - alert: JournalBehind
        expr: conclave_journal_oldest_seconds > 15 and min_over_time(conclave_store_away[1m]) == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The journal of {{ $labels.node }} is {{ $value | humanizeDuration }} behind although the database is reachable"
          runbook: "Usage records and balances are late. After an outage this clears by itself. Otherwise check the database's load and locks, and the round trip to it."
      # Retries that soon succeed are normal, so failures count only while the journal is stalled.
      - alert: JournalDeliveriesFail
        expr: increase(conclave_journal_failures_total[2m]) >= 3 and conclave_journal_oldest_seconds > 10 and min_over_time(conclave_store_away[1m]) == 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "Journal deliveries of {{ $labels.node }} keep failing although the database is reachable"
          runbook: "No record is lost. Look for lock conflicts and slow statements in the database, or for another node that is cut off from it. The node logs the errors at --log-level debug."
      - alert: PruningIsBehind
        expr: conclave_pruning_pass_seconds > 86400
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} has not finished a pruning pass for {{ $value | humanizeDuration }}"
          runbook: "Data is kept beyond its retention period. The first pass over a large database can take that long. Otherwise search the node's log for 'pruning failed', and check the database's load."
      - alert: OfflineCreditInUse
        expr: conclave_offline_credit_stays > 0 or increase(conclave_offline_stays_total[5m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} uses offline credit, or did in the last 5 minutes"
          runbook: "The database did not authorize these stays in time. Callers are refused once an account's offline credit is used up. Check the database and the network to it."
      - alert: CallSetupOverload
        expr: increase(conclave_setup_refused_total[5m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} has refused new calls for overload in the last 5 minutes"
          runbook: "Carriers should try another node after a 503. Spread the calls over more nodes, or give this one more processors."
      - alert: CallsLostInFailover
        expr: increase(conclave_failover_calls_lost_total[5m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} reports calls that did not survive the failure or stop of their node"
          runbook: "conclave cluster alarms has the counts. docs/operator/outages.md says what endpoints behind a NAT need."
      - alert: JournalFills
        expr: conclave_journal_bytes / conclave_journal_max_bytes > 0.5
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The journal of {{ $labels.node }} is {{ $value | humanizePercentage }} full"
          runbook: "At 75 % it refuses calls. Bring the database back, or give the node a larger --journal-size."
      - alert: CallsNotRecorded
        expr: conclave_journal_full == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} refuses calls because its journal cannot store their records"
          runbook: "/readyz shows why: the journal is full, or its disk is full or not writable."
      - alert: RecordsRefused
        expr: conclave_journal_dead_letters > 0
        labels: {severity: ticket}
        annotations:
          summary: "The database has permanently rejected {{ $value | humanize }} records of {{ $labels.node }}"
          runbook: "conclave journal show gives the reasons; conclave journal requeue delivers them again once the cause is fixed."
      - alert: DatabaseWentBack
        expr: increase(conclave_store_rewinds_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: "The database has lost commits of {{ $labels.node }}, by a promotion or a restore"
          runbook: "The journals replay charges, payments and configuration changes by themselves. conclave cluster alarms names what has not come back."
      - alert: DatabaseRefused
        expr: conclave_store_refused == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} reaches only database servers that are read-only or superseded"
          runbook: "conclave cluster alarms shows which, and what to do."
      - alert: RecordsNotRetained
        expr: increase(conclave_journal_retention_failures_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} cannot retain delivered records, so a database failover could lose its charges"
          runbook: "Its log has the error. Check the disk."
      - alert: StaysUnsettled
        expr: conclave_unsettled > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanize }} unsettled stays are queued in the memory of {{ $labels.node }}"
          runbook: "Its journal cannot be written: check the disk, and do not stop the node until this is fixed."
      - alert: CopyOutdated
        expr: conclave_copy_age_seconds > 6 * 3600
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The local replica of {{ $labels.node }}, which it needs in a database outage, is stale"
          runbook: "journalctl -u conclave shows why the refresh fails; the disk of the data directory may be full."
      - alert: CertificateOverdue
        expr: conclave_https_certificate_overdue == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The HTTPS certificate of {{ $labels.node }} is missing, expires soon, or must be replaced"
          runbook: "With domain, journalctl -u conclave shows why orders fail, and until when they pause. With tls-cert, replace the files. With self-signed, restart the node."
      - alert: RecordingsFail
        expr: increase(conclave_recording_failures_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Recordings fail at {{ $labels.node }}"
          runbook: "See docs/operator/recording-storage.md. The disk has less free space than --recording-min-free (for video, four times that), or is slow."
      - alert: RecordingsHaveOneCopy
        expr: conclave_recording_single_copy_seconds >= 1800
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} has the only available copy of some recordings"
          runbook: "docs/operator/recording-storage.md. conclave cluster alarms shows the last error. Another node must be up and upgraded, and have free disk space."
      - alert: RecordingUploadsFail
        expr: conclave_recording_bucket_failing_seconds >= 1800
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} cannot upload recordings to the bucket"
          runbook: "conclave doctor on that node says why. Recordings stay on the nodes' disks meanwhile."
