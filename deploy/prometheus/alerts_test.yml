# promtool test rules alerts_test.yml: what each site and node says, and what follows.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a site has lost its quorum, another has not
    interval: 15s
    input_series:
      - {series: 'conclave_raft_leading{site="munich",node="m1"}', values: "1 0x20"}
      - {series: 'conclave_raft_leading{site="munich",node="m2"}', values: "0x20"}
      - {series: 'conclave_raft_leading{site="paris",node="p1"}', values: "1x20"}
    alert_rule_test:
      - eval_time: 2m
        alertname: NoLeader
        exp_alerts:
          - exp_labels: {severity: page, site: munich}
            exp_annotations:
              summary: "munich has no Raft leader: its callers talk in local conferences"
              runbook: "Start its nodes that are down: a majority of the voters must run, and in a new site all founders. conclave doctor on a node names the cause."

  - name: the founders of a site have never met
    interval: 15s
    input_series:
      - {series: 'conclave_raft_leading{site="munich",node="m1"}', values: "0x20"}
      - {series: 'conclave_raft_leading{site="munich",node="m2"}', values: "0x20"}
    alert_rule_test:
      - eval_time: 1m
        alertname: NoLeader
        exp_alerts:
          - exp_labels: {severity: page, site: munich}
            exp_annotations:
              summary: "munich has no Raft leader: its callers talk in local conferences"
              runbook: "Start its nodes that are down: a majority of the voters must run, and in a new site all founders. conclave doctor on a node names the cause."

  - name: one call in ten fails at one site; passwords that are asked for are no failures
    interval: 15s
    input_series:
      - {series: 'conclave_sip_requests_total{site="munich",node="m1",method="INVITE",status="200"}', values: "0+9x60"}
      - {series: 'conclave_sip_requests_total{site="munich",node="m1",method="INVITE",status="503"}', values: "0+1x60"}
      - {series: 'conclave_sip_requests_total{site="paris",node="p1",method="INVITE",status="200"}', values: "0+9x60"}
      - {series: 'conclave_sip_requests_total{site="paris",node="p1",method="INVITE",status="401"}', values: "0+9x60"}
    alert_rule_test:
      - eval_time: 12m
        alertname: CallsFail
        exp_alerts:
          - exp_labels: {severity: page, site: munich}
            exp_annotations:
              summary: "10% of the calls to munich fail"
              runbook: "503: /readyz of its nodes shows why they refuse calls. Other responses: journalctl -u conclave."

  - name: a journal that is half full tells so before it refuses calls
    interval: 15s
    input_series:
      - {series: 'conclave_journal_bytes{site="munich",node="m1"}', values: "60x20"}
      - {series: 'conclave_journal_max_bytes{site="munich",node="m1"}', values: "100x20"}
    alert_rule_test:
      - eval_time: 2m
        alertname: JournalFills
        exp_alerts:
          - exp_labels: {severity: page, site: munich, node: m1}
            exp_annotations:
              summary: "The journal of m1 is 60% full"
              runbook: "At 75 % it refuses calls. Bring the database back, or give the node a larger --journal-size."

  - name: a database that answers now and then, as CockroachDB does without a licence
    interval: 15s
    input_series:
      - {series: 'conclave_store_away_total{site="munich",node="m1"}', values: "0+1x80"}
      - {series: 'conclave_store_away_total{site="paris",node="p1"}', values: "1x80"}
    alert_rule_test:
      - eval_time: 15m
        alertname: DatabaseComesAndGoes
        exp_alerts:
          - exp_labels: {severity: page, site: munich, node: m1}
            exp_annotations:
              summary: "m1 has lost the database 60 times within 15 minutes"
              runbook: "Queries fail or exceed --store-timeout; journalctl -u conclave has the errors. Check the database's load and the round trip to it. XXC02: CockroachDB is throttled to five concurrent transactions until it has a valid licence; see docs/operator/cockroachdb.md."

  - name: CockroachDB has no licence, which its metric says with 0
    interval: 15s
    input_series:
      - {series: 'seconds_until_enterprise_license_expiry{instance="192.0.2.20:8080"}', values: "0x80"}
      - {series: 'seconds_until_enterprise_license_expiry{instance="192.0.2.21:8080"}', values: "0x80"}
    alert_rule_test:
      - eval_time: 15m
        alertname: CockroachDBLicence
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: "CockroachDB has no licence, or one that expires within two weeks"
              runbook: "Install a licence key in time: docs/operator/cockroachdb.md. Without a valid one it is throttled to five concurrent transactions, and nodes continue without the database."

  - name: a single CockroachDB server needs no licence
    interval: 15s
    input_series:
      - {series: 'seconds_until_enterprise_license_expiry{instance="192.0.2.20:8080"}', values: "0x80"}
    alert_rule_test:
      - {eval_time: 15m, alertname: CockroachDBLicence}

  - name: three timeouts in five minutes alert and clear; two do not alert
    interval: 15s
    input_series:
      - {series: 'conclave_store_away_total{site="munich",node="m1"}', values: "0x60 1 2 3x40"}
      - {series: 'conclave_store_away_total{site="munich",node="m2"}', values: "0x60 1 2x41"}
    alert_rule_test:
      - eval_time: 17m
        alertname: DatabaseComesAndGoes
        exp_alerts:
          - exp_labels: {severity: page, site: munich, node: m1}
            exp_annotations:
              summary: "m1 has lost the database 3 times within 15 minutes"
              runbook: "Queries fail or exceed --store-timeout; journalctl -u conclave has the errors. Check the database's load and the round trip to it. XXC02: CockroachDB is throttled to five concurrent transactions until it has a valid licence; see docs/operator/cockroachdb.md."
      - {eval_time: 22m, alertname: DatabaseComesAndGoes}

  - name: a journal is behind while the database is up (m1) or flaps (m2); not in an outage (m3), nor at a distant database (m4)
    interval: 15s
    input_series:
      - {series: 'conclave_journal_oldest_seconds{site="munich",node="m1"}', values: "0+15x20 1x10"}
      - {series: 'conclave_store_away{site="munich",node="m1"}', values: "0x31"}
      - {series: 'conclave_journal_oldest_seconds{site="munich",node="m2"}', values: "0+15x20 1x10"}
      - {series: 'conclave_store_away{site="munich",node="m2"}', values: "0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0x10"}
      - {series: 'conclave_journal_oldest_seconds{site="munich",node="m3"}', values: "0+15x31"}
      - {series: 'conclave_store_away{site="munich",node="m3"}', values: "1x31"}
      - {series: 'conclave_journal_oldest_seconds{site="munich",node="m4"}', values: "2x31"}
      - {series: 'conclave_store_away{site="munich",node="m4"}', values: "0x31"}
    alert_rule_test:
      - eval_time: 4m
        alertname: JournalBehind
        exp_alerts:
          - exp_labels: {severity: page, site: munich, node: m1}
            exp_annotations:
              summary: "The journal of m1 is 4m 0s behind although the database is reachable"
              runbook: "Usage records and balances are late. After an outage this clears by itself. Otherwise check the database's load and locks, and the round trip to it."
          - exp_labels: {severity: page, site: munich, node: m2}
            exp_annotations:
              summary: "The journal of m2 is 4m 0s behind although the database is reachable"
              runbook: "Usage records and balances are late. After an outage this clears by itself. Otherwise check the database's load and locks, and the round trip to it."
      - {eval_time: 6m, alertname: JournalBehind}

  - name: deliveries keep failing (m1); retries that succeed (m2) and an outage (m3) do not count
    interval: 15s
    input_series:
      - {series: 'conclave_journal_failures_total{site="munich",node="m1"}', values: "0+1x20 20x10"}
      - {series: 'conclave_journal_oldest_seconds{site="munich",node="m1"}', values: "0+15x20 1x10"}
      - {series: 'conclave_store_away{site="munich",node="m1"}', values: "0x31"}
      - {series: 'conclave_journal_failures_total{site="munich",node="m2"}', values: "0+50x31"}
      - {series: 'conclave_journal_oldest_seconds{site="munich",node="m2"}', values: "2x31"}
      - {series: 'conclave_store_away{site="munich",node="m2"}', values: "0x31"}
      - {series: 'conclave_journal_failures_total{site="munich",node="m3"}', values: "0+15x31"}
      - {series: 'conclave_journal_oldest_seconds{site="munich",node="m3"}', values: "0+15x31"}
      - {series: 'conclave_store_away{site="munich",node="m3"}', values: "1x31"}
    alert_rule_test:
      - eval_time: 4m
        alertname: JournalDeliveriesFail
        exp_alerts:
          - exp_labels: {severity: ticket, site: munich, node: m1}
            exp_annotations:
              summary: "Journal deliveries of m1 keep failing although the database is reachable"
              runbook: "No record is lost. Look for lock conflicts and slow statements in the database, or for another node that is cut off from it. The node logs the errors at --log-level debug."
      - {eval_time: 6m, alertname: JournalDeliveriesFail}

  - name: a burst only waits (m1), or is too large (m2)
    interval: 15s
    input_series:
      - {series: 'conclave_setup_refused_total{site="munich",node="m1"}', values: "0x49"}
      - {series: 'conclave_setup_refused_total{site="munich",node="m2"}', values: "0x3 70x45"}
    alert_rule_test:
      - eval_time: 2m
        alertname: CallSetupOverload
        exp_alerts:
          - exp_labels: {severity: page, site: munich, node: m2}
            exp_annotations:
              summary: "m2 has refused new calls for overload in the last 5 minutes"
              runbook: "Carriers should try another node after a 503. Spread the calls over more nodes, or give this one more processors."
      - {eval_time: 10m, alertname: CallSetupOverload}

  - name: a failover lost calls (m2)
    interval: 15s
    input_series:
      - {series: 'conclave_failover_calls_lost_total{site="munich",node="m1"}', values: "3x49"}
      - {series: 'conclave_failover_calls_lost_total{site="munich",node="m2"}', values: "0x3 2x45"}
    alert_rule_test:
      - eval_time: 2m
        alertname: CallsLostInFailover
        exp_alerts:
          - exp_labels: {severity: ticket, site: munich, node: m2}
            exp_annotations:
              summary: "m2 reports calls that did not survive the failure or stop of their node"
              runbook: "conclave cluster alarms has the counts. docs/operator/outages.md says what endpoints behind a NAT need."
      - {eval_time: 10m, alertname: CallsLostInFailover}

  - name: offline credit was used between two scrapes (m1), is held (m2), or was used long ago (m3)
    interval: 15s
    input_series:
      - {series: 'conclave_offline_stays_total{site="munich",node="m1"}', values: "0x3 1x45"}
      - {series: 'conclave_offline_credit_stays{site="munich",node="m1"}', values: "0x49"}
      - {series: 'conclave_offline_stays_total{site="munich",node="m2"}', values: "0x3 4x45"}
      - {series: 'conclave_offline_credit_stays{site="munich",node="m2"}', values: "0x3 4x32 0x12"}
      - {series: 'conclave_offline_stays_total{site="munich",node="m3"}', values: "7x49"}
      - {series: 'conclave_offline_credit_stays{site="munich",node="m3"}', values: "0x49"}
    alert_rule_test:
      - eval_time: 2m
        alertname: OfflineCreditInUse
        exp_alerts:
          - exp_labels: {severity: ticket, site: munich, node: m1}
            exp_annotations:
              summary: "m1 uses offline credit, or did in the last 5 minutes"
              runbook: "The database did not authorize these stays in time. Callers are refused once an account's offline credit is used up. Check the database and the network to it."
          - exp_labels: {severity: ticket, site: munich, node: m2}
            exp_annotations:
              summary: "m2 uses offline credit, or did in the last 5 minutes"
              runbook: "The database did not authorize these stays in time. Callers are refused once an account's offline credit is used up. Check the database and the network to it."
      - eval_time: 8m
        alertname: OfflineCreditInUse
        exp_alerts:
          - exp_labels: {severity: ticket, site: munich, node: m2}
            exp_annotations:
              summary: "m2 uses offline credit, or did in the last 5 minutes"
              runbook: "The database did not authorize these stays in time. Callers are refused once an account's offline credit is used up. Check the database and the network to it."
      - {eval_time: 10m, alertname: OfflineCreditInUse}

  - name: two nodes see the answer ratio of one carrier fall
    interval: 1m
    input_series:
      - {series: 'conclave_carrier_answer_ratio_low{node="m1",carrier="Cheap"}', values: "1x10"}
      - {series: 'conclave_carrier_answer_ratio_low{node="m2",carrier="Cheap"}', values: "1x10"}
      - {series: 'conclave_carrier_answer_ratio_low{node="m1",carrier="Good"}', values: "0x10"}
    alert_rule_test:
      - eval_time: 6m
        alertname: CarrierAnswerRatioLow
        exp_alerts:
          - exp_labels: {severity: ticket, carrier: Cheap}
            exp_annotations:
              summary: "Far fewer calls through carrier Cheap are answered than usual"
              runbook: "The dashboard of carriers shows how the calls end. conclave carriers test places a call through it."
