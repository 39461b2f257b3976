rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'conductor_bmc_rate_short{job="a",instance="c1",setting="ipmi.rate"}', values: '0x4 1x20'}
      - {series: 'conductor_bmc_rate_short{job="a",instance="c2",setting="ipmi.rate"}', values: '0x4 1x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: FerriteRatesTooLow, exp_alerts: []}
      - eval_time: 20m
        alertname: FerriteRatesTooLow
        exp_alerts:
          - exp_labels: {severity: warning, job: a, setting: ipmi.rate}
            exp_annotations:
              summary: 'ipmi.rate does not allow a power reading in every interval'
              description: 'Raise that rate or sync_power_state_interval. `ferrite doctor` shows the figures.'
  - interval: 1m
    input_series:
      - {series: 'conductor_time_seconds{instance="c1"}', values: '2+60x10'}
      - {series: 'conductor_time_seconds{instance="c2"}', values: '-90+60x10'}
    alert_rule_test:
      - {eval_time: 2m, alertname: FerriteClockSkew, exp_alerts: []}
      - eval_time: 8m
        alertname: FerriteClockSkew
        exp_alerts:
          - exp_labels: {severity: warning, instance: c2}
            exp_annotations:
              summary: 'the clock of c2 differs from that of Prometheus'
              description: 'Check NTP on both. Timestamps, tokens and certificates depend on the clock.'
  - interval: 1m
    input_series:
      - {series: 'up{job="rack-a",instance="c1"}', values: '1 1 0x10'}
      - {series: 'up{job="rack-a",instance="switch"}', values: '0x12'} # another target, and never a conductor
      - {series: 'conductor_info{job="rack-a",instance="c1",name="c1"}', values: '1 1 stale'}
      - {series: 'conductor_disk_low{instance="c1"}', values: '0x4 1x10'}
      - {series: 'conductor_notify_dropped_total{instance="c1"}', values: '0x4 3x10'}
      - {series: 'conductor_notify_dropped_total{instance="c2"}', values: '0x4 3x10'}
      - {series: 'conductor_notify_up{instance="c1"}', values: '1x20'}
      - {series: 'conductor_notify_publisher{instance="c1"}', values: '1x20'}
      - {series: 'conductor_bmc_subnets_down{instance="c1"}', values: '0x4 1x3 0x10'}
      - {series: 'conductor_bmc_subnets_down{instance="c2"}', values: '0x4 1x3 0x10'}
      - {series: 'conductor_bmc_subnet_failures{instance="c1"}', values: '0x4 1 0x12'}
      - {series: 'conductor_bmc_subnet_failures{instance="c2"}', values: '0x5 1x3 0x9'}
      - {series: 'conductor_api_connections_refused_total{instance="c1",reason="idle"}', values: '0+60x20'}
      - {series: 'conductor_api_connections_refused_total{instance="c1",reason="total"}', values: '0x8 60+60x11'}
      - {series: 'conductor_api_requests_refused_total{instance="c1",reason="memory"}', values: '0x20'}
      - {series: 'conductor_api_requests_refused_total{instance="c1",reason="password"}', values: '0x8 30x11'}
      - {series: 'conductor_raft_leader{instance="c1"}', values: '1x8 0x10'}
      - {series: 'conductor_raft_leader{instance="c2"}', values: '0x20'}
      - {series: 'conductor_raft_members{instance="c1"}', values: '3x20'}
      - {series: 'conductor_members{instance="c1"}', values: '3x4 2x10'}
      - {series: 'conductor_members{instance="c2"}', values: '3x20'}
      - {series: 'conductor_raft_contact_age_seconds{instance="c1"}', values: '0x8 9x10'}
      - {series: 'conductor_raft_contact_age_seconds{instance="c2"}', values: '0x20'}
      - {series: 'conductor_raft_term{instance="c1"}', values: '2x8 2+2x10'}
      - {series: 'conductor_raft_term{instance="c2"}', values: '2x8 3x10'}
    alert_rule_test:
      - {eval_time: 8m, alertname: FerriteNoQuorum, exp_alerts: []}
      - eval_time: 11m
        alertname: FerriteNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'the cluster has no leader'
              description: 'Too few voters reach each other, so changes are refused. `ferrite cluster members` names the missing ones. Start them, or repair the network. If they are lost for good, see docs/guides/CLUSTER.md.'
      - {eval_time: 4m, alertname: FerriteMemberMissing, exp_alerts: []}
      - eval_time: 8m
        alertname: FerriteMemberMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: '1 conductors are missing'
              description: 'The others have their nodes. Start or replace them before another is lost. `ferrite cluster members` names them, and says how many more losses the cluster survives.'
      - {eval_time: 8m, alertname: FerriteCutOff, exp_alerts: []}
      - eval_time: 11m
        alertname: FerriteCutOff
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'c1 has no contact with the leader'
              description: 'It refuses changes, and the others take its nodes. Look at the network on its --raft-listen port, and at the load of the machine.'
      - {eval_time: 8m, alertname: FerriteElections, exp_alerts: []}
      - eval_time: 16m
        alertname: FerriteElections
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'the log of c1 keeps changing its leader'
              description: 'Each change stops writes for up to a second. Look for slow disks (fsync), an overloaded machine, packet loss between the conductors.'
      - {eval_time: 1m, alertname: FerriteDown, exp_alerts: []}
      - eval_time: 5m
        alertname: FerriteDown
        exp_alerts:
          - exp_labels: {severity: critical, job: rack-a, instance: c1}
            exp_annotations:
              summary: c1 does not answer
              description: 'In a cluster, the others have its nodes. A single conductor switches and reads no machine until it is back, and then continues its work. Check `systemctl status ferrite` and its log.'
      - {eval_time: 4m, alertname: FerriteDiskLow, exp_alerts: []}
      - eval_time: 6m
        alertname: FerriteDiskLow
        exp_alerts:
          - exp_labels: {severity: critical, instance: c1}
            exp_annotations:
              summary: 'c1 refuses changes: its disk is nearly full'
              description: Make room in the data folder's file system; the conductor recovers automatically. Reads and power readings continue.
      - eval_time: 6m
        alertname: FerriteSubnetDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 1 BMC subnets are down
              description: 'Check the switches, routes and firewalls on the way to the subnet that the log names. The subnet "names" means DNS. Meanwhile its power states are frozen, and for an hour none of its nodes enters maintenance.'
      - {eval_time: 12m, alertname: FerriteSubnetDown, exp_alerts: []}
      - {eval_time: 8m, alertname: FerriteAPIFull, exp_alerts: []}
      - eval_time: 18m
        alertname: FerriteAPIFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: c1 refuses API clients
              description: They open more connections, or send and ask for more at once, than the limits allow. The label reason of conductor_api_connections_refused_total and conductor_api_requests_refused_total names the limit. Look for a client that leaks connections; raise the limit in api.max_* (SIGHUP) if there is none.
      - {eval_time: 8m, alertname: FerritePasswordGuessing, exp_alerts: []}
      - eval_time: 12m
        alertname: FerritePasswordGuessing
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1, reason: password}
            exp_annotations:
              summary: many wrong passwords were sent to c1
              description: Sign-ins from an address with many wrong passwords are refused unread. Look for a client with an old password first.
      - {eval_time: 12m, alertname: FerriteNotificationsStuck, exp_alerts: []}
      - {eval_time: 4m, alertname: FerriteNotificationsLost, exp_alerts: []}
      - eval_time: 8m
        alertname: FerriteNotificationsLost
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: notifications were lost
              description: Too many were waiting for NATS or RabbitMQ, or one was larger than the max_payload of NATS or the max_message_size of RabbitMQ. Programs that follow them must read the nodes again.
  - interval: 1m # RabbitMQ refuses a message at 10 minutes, and stops at 20
    input_series:
      - {series: 'conductor_rabbitmq_backlog_seconds{instance="c1"}', values: '1x20 60+60x20'}
      - {series: 'conductor_rabbitmq_backlog_seconds{instance="c2"}', values: '1x20 60+60x20'}
      - {series: 'conductor_rabbitmq_refused_total{instance="c1"}', values: '0x10 1x30'}
    alert_rule_test:
      - {eval_time: 24m, alertname: FerriteRabbitMQBacklog, exp_alerts: []}
      - eval_time: 28m
        alertname: FerriteRabbitMQBacklog
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'notifications have waited for RabbitMQ for more than 5 minutes'
              description: 'Operations and NATS continue. Run ferrite doctor on the leader, which must have the settings for RabbitMQ.'
      - eval_time: 12m
        alertname: FerriteNotificationsLost
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'notifications were lost'
              description: 'Too many were waiting for NATS or RabbitMQ, or one was larger than the max_payload of NATS or the max_message_size of RabbitMQ. Programs that follow them must read the nodes again.'
  - interval: 1m # what goes wrong at 20 minutes; before that no alarm
    input_series:
      - {series: 'conductor_notify_up{instance="c1"}', values: '1x20 0x60'}
      - {series: 'conductor_notify_publisher{instance="c1"}', values: '1x80'}
      - {series: 'conductor_notify_up{instance="c2"}', values: '0x80'} # it does not publish: nothing to confirm
      - {series: 'conductor_notify_publisher{instance="c2"}', values: '0x80'}
      - {series: 'conductor_nova_backlog{instance="c1"}', values: '0x20 3x60'}
      - {series: 'conductor_nova_dropped_total{instance="c1"}', values: '2x20 3x60'}
      - {series: 'conductor_bmc_breaker{instance="c1",state="open"}', values: '0x20 7x60'}
      - {series: 'conductor_bmc_breaker{instance="c1",state="closed"}', values: '99x80'}
      - {series: 'conductor_bmc_logins_refused_total{instance="c1"}', values: '3x20 12x60'}
      - {series: 'conductor_power_age_seconds_bucket{instance="c1",le="60"}', values: '100x20 90x60'}
      - {series: 'conductor_power_age_seconds_bucket{instance="c1",le="600"}', values: '100x80'}
      - {series: 'conductor_power_age_seconds_bucket{instance="c1",le="+Inf"}', values: '100x80'}
      - {series: 'conductor_backlog_seconds{instance="c1"}', values: '1x20 40x60'}
      - {series: 'conductor_requests_shed_total{instance="c1"}', values: '5x20 65+60x60'}
      - {series: 'conductor_nodes_unacknowledged{instance="c1",severity="critical"}', values: '0x20 3x60'}
      - {series: 'conductor_nodes_unacknowledged{instance="c2",severity="critical"}', values: '0x20 3x60'}
      - {series: 'conductor_nodes_unacknowledged{instance="c1",severity="warning"}', values: '9x80'}
      - {series: 'ferrite_node_health{instance="c1",node_name="r01n01"}', values: '1x20 2x60'}
      - {series: 'ferrite_node_health{instance="c1",node_name="r01n02"}', values: '0x80'}
      - {series: 'conductor_quarantined_total{instance="c1"}', values: '0x20 1x60'}
      - {series: 'conductor_bmc_engine_failures_total{instance="c1"}', values: '0x20 1x60'}
      - {series: 'conductor_fence_rejections_total{instance="c1"}', values: '0x20 1x60'}
      - {series: 'conductor_disk_free_bytes{instance="c1"}', values: '5e10+0x20 5e10-1e8x60'}
    alert_rule_test:
      - {eval_time: 20m, alertname: FerriteNotificationsStuck, exp_alerts: []}
      - eval_time: 27m
        alertname: FerriteNotificationsStuck
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'NATS does not confirm notifications from c1'
              description: 'Operations continue, and notifications wait in the outbox. Check NATS and nats_url.'
      - {eval_time: 24m, alertname: FerriteNovaBacklog, exp_alerts: []}
      - eval_time: 27m
        alertname: FerriteNovaBacklog
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'power updates have waited for Nova for more than 5 minutes'
              description: 'They are sent when Nova answers. Check Nova, Keystone and the nova.* settings.'
      - {eval_time: 20m, alertname: FerriteNovaDropped, exp_alerts: []}
      - eval_time: 22m
        alertname: FerriteNovaDropped
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'power updates for Nova were dropped by c1'
              description: 'Nova has refused them, and the log has its reason; Nova''s own periodic task will notice the power later.'
      - {eval_time: 30m, alertname: FerriteBMCsGivenUp, exp_alerts: []}
      - eval_time: 37m
        alertname: FerriteBMCsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1, state: open}
            exp_annotations:
              summary: '7 BMCs do not answer'
              description: 'These nodes are in maintenance with fault "power failure". `ferrite node list --maintenance` names them; they recover automatically.'
      - {eval_time: 20m, alertname: FerriteLoginsRefused, exp_alerts: []}
      - eval_time: 22m
        alertname: FerriteLoginsRefused
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'BMCs refuse the login of c1'
              description: 'Correct the login of the node, or unlock the account. Ferrite tries again only rarely, but also at each of your commands: docs/reference/BMCS.md.'
      - {eval_time: 22m, alertname: FerriteMachinesBroken, exp_alerts: []}
      - eval_time: 24m
        alertname: FerriteMachinesBroken
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: '3 machines have a critical problem that nobody has acknowledged'
              description: '`ferrite node problems --unacknowledged` lists them by cause: docs/guides/PROBLEMS.md.'
      - {eval_time: 20m, alertname: FerriteMachineCritical, exp_alerts: []}
      - eval_time: 22m
        alertname: FerriteMachineCritical
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1, node_name: r01n01}
            exp_annotations:
              summary: 'sensors of r01n01 are critical'
              description: '`ferrite node sensors NODE --alarms` reads them now. This alert needs sensor_data.send_sensor_data, and a Prometheus job for /metrics/sensors.'
      - {eval_time: 30m, alertname: FerritePowerStale, exp_alerts: []}
      - eval_time: 37m
        alertname: FerritePowerStale
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'power states on c1 are minutes old'
              description: 'If a limit is the cause, FerriteRatesTooLow names it. Otherwise the CPU is overloaded, or many BMCs fail, which conductor_bmc_request_seconds shows.'
      - {eval_time: 20m, alertname: FerriteShedding, exp_alerts: []}
      - eval_time: 27m
        alertname: FerriteShedding
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'c1 refuses requests: its queue is full'
              description: 'Clients write faster than the disk can store. Check the clients first, and then max_waiting_requests and the latency of the disk.'
      - {eval_time: 20m, alertname: FerriteBacklog, exp_alerts: []}
      - eval_time: 27m
        alertname: FerriteBacklog
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'changes on c1 wait for the log'
              description: 'Work goes on, but slowly. conductor_backlog_changes shows what waits, and conductor_last_commit_seconds whether a disk or the network is slow. `ferrite doctor` shows both.'
      - {eval_time: 20m, alertname: FerriteQuarantined, exp_alerts: []}
      - eval_time: 22m
        alertname: FerriteQuarantined
        exp_alerts:
          - exp_labels: {severity: critical, instance: c1}
            exp_annotations:
              summary: 'Ferrite''s own rules failed on a node'
              description: 'A bug has taken one node out of service. Report it with the log. `ferrite node release NODE --allow unknown-state` returns the node to service.'
      - {eval_time: 20m, alertname: FerriteEngineFailed, exp_alerts: []}
      - eval_time: 22m
        alertname: FerriteEngineFailed
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'Ferrite''s IPMI engine failed on a BMC'
              description: 'A bug has paused the work with one BMC for a while. Report it with the log.'
      - {eval_time: 20m, alertname: FerriteFenced, exp_alerts: []}
      - eval_time: 22m
        alertname: FerriteFenced
        exp_alerts:
          - exp_labels: {severity: info, instance: c1}
            exp_annotations:
              summary: 'a command was stopped because its permit was lost'
              description: 'Its node had moved to another conductor, or its operation was released by force. Nothing was sent to the BMC.'
      - {eval_time: 20m, alertname: FerriteDiskFilling, exp_alerts: []}
      - eval_time: 75m
        alertname: FerriteDiskFilling
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'the disk of c1 will be full within a day'
              description: 'Find what grows on that disk, such as the notifications that wait while NATS is down (outbox_max_mb).'
  - interval: 1m # two clusters: a healthy one must not mask the other's failure
    input_series:
      - {series: 'conductor_raft_leader{job="rack-a",instance="a1"}', values: '1x20'}
      - {series: 'conductor_raft_leader{job="rack-b",instance="b1"}', values: '1x4 0x16'}
      - {series: 'conductor_raft_members{job="rack-a",instance="a1"}', values: '5x20'}
      - {series: 'conductor_members{job="rack-a",instance="a1"}', values: '5x20'}
      - {series: 'conductor_raft_members{job="rack-b",instance="b1"}', values: '3x20'}
      - {series: 'conductor_members{job="rack-b",instance="b1"}', values: '3x20'}
      - {series: 'conductor_bmc_shared_nodes{job="rack-a",instance="a1"}', values: '0x4 2x16'}
      - {series: 'conductor_bmc_shared_nodes{job="rack-a",instance="a2"}', values: '0x4 2x16'}
      - {series: 'conductor_bmc_shared_nodes{job="rack-b",instance="b1"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: FerriteNoQuorum, exp_alerts: []}
      - eval_time: 8m
        alertname: FerriteNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical, job: rack-b}
            exp_annotations:
              summary: 'the cluster has no leader'
              description: 'Too few voters reach each other, so changes are refused. `ferrite cluster members` names the missing ones. Start them, or repair the network. If they are lost for good, see docs/guides/CLUSTER.md.'
      - {eval_time: 15m, alertname: FerriteMemberMissing, exp_alerts: []}
      - {eval_time: 8m, alertname: FerriteBMCShared, exp_alerts: []}
      - eval_time: 12m
        alertname: FerriteBMCShared
        exp_alerts:
          - exp_labels: {severity: warning, job: rack-a}
            exp_annotations:
              summary: '2 nodes share a BMC with another node'
              description: 'Two nodes describe one machine, so the power sync switches it for neither. `baremetal node validate` names the other node. Correct or delete one of them.'
  - interval: 1m
    input_series:
      - {series: 'conductor_certificate_days_left{instance="c1",setting="tls_cert"}', values: '40-1x45'}
    alert_rule_test:
      - {eval_time: 10m, alertname: FerriteCertificateEnds, exp_alerts: []}
      - eval_time: 11m
        alertname: FerriteCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1, setting: tls_cert}
            exp_annotations:
              summary: 'tls_cert of c1 expires in 29 days'
              description: 'Renew it; the conductor reloads it automatically (docs/guides/CLUSTER.md, "Certificates"). Those of a cluster were mostly made on one day, and end on one.'
      - {eval_time: 37m, alertname: FerriteCertificateEndsAtOnce, exp_alerts: []}
      - eval_time: 41m
        alertname: FerriteCertificateEndsAtOnce
        exp_alerts:
          - exp_labels: {severity: critical, instance: c1, setting: tls_cert}
            exp_annotations:
              summary: 'tls_cert of c1 has expired'
              description: 'From then on other conductors, or clients, refuse this one. Renew it now: docs/guides/CLUSTER.md, "Certificates".'
  - interval: 1m
    input_series:
      - {series: 'conductor_disk_trouble{instance="c1",kind="hung"}', values: '0x4 1x15'}
      - {series: 'conductor_raft_contact_age_seconds{instance="c1"}', values: '0x4 10+60x15'}
      - {series: 'conductor_raft_unproven_seconds{instance="c1"}', values: '0x4 10+60x15'}
      - {series: 'conductor_disk_trouble{instance="c2",kind="damaged"}', values: '0 1x2 0x2 1x13'} # the first repair is quick
      - {series: 'conductor_disk_trouble{instance="c3",kind="disputed"}', values: '0x4 1x15'}
      - {series: 'conductor_raft_contact_age_seconds{instance="c3"}', values: '0x20'}
      - {series: 'conductor_raft_unproven_seconds{instance="c3"}', values: '0x9 10+60x10'}
    alert_rule_test:
      - {eval_time: 3m, alertname: FerriteDiskHung, exp_alerts: []}
      - eval_time: 5m
        alertname: FerriteDiskHung
        exp_alerts:
          - exp_labels: {severity: critical, instance: c1, kind: hung}
            exp_annotations:
              summary: 'the disk of c1 hangs'
              description: 'It is not ready and changes nothing; in a cluster the others have its nodes. Check the disk and the log of the kernel. The conductor returns by itself when the disk does: docs/guides/TROUBLESHOOTING.md.'
      - {eval_time: 10m, alertname: FerriteCutOff, exp_alerts: []}
      - {eval_time: 10m, alertname: FerriteDataDamaged, exp_alerts: []}
      - eval_time: 13m
        alertname: FerriteDataDamaged
        exp_alerts:
          - exp_labels: {severity: critical, instance: c2, kind: damaged}
            exp_annotations:
              summary: 'the data of c2 is damaged, and not repaired yet'
              description: 'It is not ready and cannot stand in for another conductor. `ferrite cluster members` and its log say what the repair waits for: docs/guides/TROUBLESHOOTING.md, "A repair waits or stops".'
      - {eval_time: 3m, alertname: FerriteDataDisputed, exp_alerts: []}
      - eval_time: 5m
        alertname: FerriteDataDisputed
        exp_alerts:
          - exp_labels: {severity: critical, instance: c3, kind: disputed}
            exp_annotations:
              summary: 'the digest of the data of c3 is disputed'
              description: 'No majority says whose data is right, so nothing is repaired. Keep all data folders, and read its log: docs/guides/TROUBLESHOOTING.md, "The conductors disagree".'
      - {eval_time: 9m, alertname: FerriteNoCommits, exp_alerts: []}
      - eval_time: 12m
        alertname: FerriteNoCommits
        exp_alerts:
          - exp_labels: {severity: critical, instance: c3}
            exp_annotations:
              summary: 'c3 hears the leader, but sees no commits'
              description: 'It is not ready. Check the disks of the voters and the network between them; `ferrite cluster members` shows who is behind.'
  - interval: 5m
    input_series:
      - {series: 'conductor_repair_last_time_seconds{instance="c1"}', values: '0x11 3500x11 0x83 32000x11'} # a restart lies between the repairs
      - {series: 'conductor_scrub_interval_seconds{instance="c1"}', values: '3600x120'}
      - {series: 'conductor_scrub_interval_seconds{instance="c2"}', values: '3600x120'}
      - {series: 'conductor_scrub_interval_seconds{instance="c3"}', values: '3600x120'}
      - {series: 'conductor_scrub_last_time_seconds{instance="c1"}', values: '0+300x120'}
      - {series: 'conductor_scrub_last_time_seconds{instance="c2"}', values: '0x120'} # none has ever ended
      - {series: 'conductor_scrub_last_time_seconds{instance="c3"}', values: '0x23 7200x96'}
      - {series: 'process_start_time_seconds{instance="c1"}', values: '1x120'}
      - {series: 'process_start_time_seconds{instance="c2"}', values: '1x120'}
      - {series: 'process_start_time_seconds{instance="c3"}', values: '1x120'}
    alert_rule_test:
      - {eval_time: 30m, alertname: FerriteDataRepaired, exp_alerts: []}
      - eval_time: 3h
        alertname: FerriteDataRepaired
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'c1 has repaired damaged data'
              description: 'Its log names the file. Check the disk and the log of the kernel: docs/guides/TROUBLESHOOTING.md.'
      - {eval_time: 8h, alertname: FerriteDataRepaired, exp_alerts: []}
      - {eval_time: 8h, alertname: FerriteRepairsRepeat, exp_alerts: []}
      - eval_time: 9h30m
        alertname: FerriteRepairsRepeat
        exp_alerts:
          - exp_labels: {severity: critical, instance: c1}
            exp_annotations:
              summary: 'c1 has repaired damaged data more than once in a week'
              description: 'Its disk, controller or memory is failing. Replace it: docs/guides/TROUBLESHOOTING.md.'
      - {eval_time: 2h, alertname: FerriteScrubOverdue, exp_alerts: []}
      - eval_time: 4h
        alertname: FerriteScrubOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: c2}
            exp_annotations:
              summary: 'c2 has not read all of its data for two scrub intervals'
              description: 'Damage may go unnoticed. Read its log, and raise scrub_rate_mb if the data folder is large: docs/guides/TROUBLESHOOTING.md.'
      - eval_time: 6h
        alertname: FerriteScrubOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: c2}
            exp_annotations:
              summary: 'c2 has not read all of its data for two scrub intervals'
              description: 'Damage may go unnoticed. Read its log, and raise scrub_rate_mb if the data folder is large: docs/guides/TROUBLESHOOTING.md.'
          - exp_labels: {severity: warning, instance: c3}
            exp_annotations:
              summary: 'c3 has not read all of its data for two scrub intervals'
              description: 'Damage may go unnoticed. Read its log, and raise scrub_rate_mb if the data folder is large: docs/guides/TROUBLESHOOTING.md.'
  - interval: 1m
    input_series:
      - {series: 'conductor_teardown_limit_tripped{instance="c1"}', values: '0x4 1x5 0x5'}
      - {series: 'conductor_teardown_limit_tripped{instance="c2"}', values: '0x4 1x5 0x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: FerriteTeardownLimit, exp_alerts: []}
      - eval_time: 6m
        alertname: FerriteTeardownLimit
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'the limit on teardowns has tripped'
              description: 'Further teardowns of machines in use are refused. Find and stop the cause, then run `ferrite teardown-limit lift`: docs/guides/REFUSALS.md.'
      - {eval_time: 13m, alertname: FerriteTeardownLimit, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'conductor_api_tokens_unconfirmed{instance="c1"}', values: '2x9 0x5'}
      - {series: 'conductor_api_tokens_unconfirmed{instance="c2"}', values: '2x9 0x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: FerriteTokensHeld, exp_alerts: []}
      - eval_time: 7m
        alertname: FerriteTokensHeld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'API tokens do not work since a restore, a recovery or doubt'
              description: 'Their scripts get 401. `ferrite token list` names them. Repeat any lost revocation, then run `ferrite token confirm --all`: docs/guides/AUTH.md.'
      - {eval_time: 12m, alertname: FerriteTokensHeld, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'conductor_user_file_differs{instance="c1",setting="roles_file",file="/etc/ferrite/roles"}', values: '1x9 0x5'}
      - {series: 'conductor_user_file_differs{instance="c2",setting="roles_file"}', values: '1x9 0x5'}
      - {series: 'conductor_user_file_differs{instance="c1",setting="htpasswd_file",file="/etc/ferrite/htpasswd"}', values: '0x5 1x2 0x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: FerriteUsersDiffer, exp_alerts: []}
      - eval_time: 7m
        alertname: FerriteUsersDiffer
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1, setting: roles_file, file: /etc/ferrite/roles}
            exp_annotations:
              summary: 'roles_file differs between conductors: c1 reads /etc/ferrite/roles'
              description: 'A removed user, an old password or an old role may still work at one of them. `ferrite doctor` shows which files agree. Copy the right one to all: docs/guides/AUTH.md.'
          - exp_labels: {severity: warning, instance: c2, setting: roles_file}
            exp_annotations:
              summary: 'roles_file differs between conductors: c2 reads no file'
              description: 'A removed user, an old password or an old role may still work at one of them. `ferrite doctor` shows which files agree. Copy the right one to all: docs/guides/AUTH.md.'
      - {eval_time: 12m, alertname: FerriteUsersDiffer, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'conductor_doubt{instance="c1"}', values: '0x4 1x5'}
      - {series: 'conductor_doubt{instance="c2"}', values: '0x4 1x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: FerriteDoubt, exp_alerts: []}
      - eval_time: 6m
        alertname: FerriteDoubt
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'the data folder may be older than the machines'
              description: 'Nothing is erased, deployed, reset or switched off by force. Read `ferrite doubt show`, then run `ferrite doubt lift`: docs/guides/BACKUP.md.'
  - interval: 1m
    input_series:
      - {series: 'conductor_log_delay_seconds{instance="c1"}', values: '0 0 0 30 90'}
      - {series: 'conductor_log_dropped_total{instance="c1"}', values: '0x4'}
      - {series: 'conductor_log_dropped_total{instance="c2"}', values: '0 0 0 5 9'}
    alert_rule_test:
      - {eval_time: 2m, alertname: FerriteLogBlocked, exp_alerts: []}
      - eval_time: 4m
        alertname: FerriteLogBlocked
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'the log output of c1 is blocked or closed'
              description: 'The conductor keeps working, but may lose audit lines. Resume what reads its log. If that has ended, restart the conductor.'
          - exp_labels: {severity: warning, instance: c2}
            exp_annotations:
              summary: 'the log output of c2 is blocked or closed'
              description: 'The conductor keeps working, but may lose audit lines. Resume what reads its log. If that has ended, restart the conductor.'
  - interval: 1m
    input_series:
      - {series: 'conductor_key_rotation_seconds{instance="c1"}', values: '0+60x12 0'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FerriteKeyRotationStalled, exp_alerts: []}
      - eval_time: 11m
        alertname: FerriteKeyRotationStalled
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'the rotation of the cluster key does not end on c1'
              description: '`ferrite secrets status` names what it waits for. Keep both keys until it has ended, because backups need them.'
      - {eval_time: 13m, alertname: FerriteKeyRotationStalled, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'conductor_bmc_subnets_lost{instance="c1"}', values: '0 1 0 1x5'}
    alert_rule_test:
      - {eval_time: 4m, alertname: FerriteBMCNetworkLost, exp_alerts: []}
      - eval_time: 6m
        alertname: FerriteBMCNetworkLost
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1}
            exp_annotations:
              summary: 'c1 has lost BMCs that other conductors reach'
              description: '`ferrite cluster members` names the subnets, and says whether its nodes have moved. Check the link, routes, firewall and trust store of that host.'
  - interval: 1m
    input_series:
      - {series: 'conductor_broken_paths{instance="c1",port="remote_listen"}', values: '0 1 0 1x5'}
    alert_rule_test:
      - {eval_time: 4m, alertname: FerritePathBroken, exp_alerts: []}
      - eval_time: 6m
        alertname: FerritePathBroken
        exp_alerts:
          - exp_labels: {severity: warning, instance: c1, port: remote_listen}
            exp_annotations:
              summary: 'c1 gets no answer at the remote_listen port of another conductor'
              description: '`ferrite cluster members` names the other end, and says whether requests go around it. Check the network, and that the port is open on both hosts.'
  - interval: 1m
    input_series:
      - {series: 'conductor_nodes{job="a",instance="c1",provision_state="deploy failed"}', values: '6x20'}
      - {series: 'conductor_nodes{job="a",instance="c1",provision_state="active"}', values: '9x20'}
      - {series: 'conductor_nodes{job="a",instance="c2",provision_state="deploy failed"}', values: '6x20'}
      - {series: 'conductor_nodes{job="a",instance="c2",provision_state="active"}', values: '9x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: FerriteNodesFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: FerriteNodesFailed
        exp_alerts:
          - exp_labels: {severity: warning, job: a, provision_state: deploy failed}
            exp_annotations:
              summary: 'nodes in the state deploy failed: 6'
              description: '`ferrite node list --fold` names them, and `ferrite node show NODE` gives the cause and the next step.'
  - interval: 1m
    input_series:
      - {series: 'conductor_nodes_stuck{job="a",instance="c1",provision_state="deploying"}', values: '0x9 2x10'}
      - {series: 'conductor_nodes_stuck{job="a",instance="c2",provision_state="deploying"}', values: '0x9 2x10'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FerriteNodesStuck, exp_alerts: []}
      - eval_time: 16m
        alertname: FerriteNodesStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: a, provision_state: deploying}
            exp_annotations:
              summary: 'nodes that are stuck in the state deploying: 2'
              description: 'They have been in that state for three hours, or in clean wait for two days. `ferrite node list --fold` names the nodes in that state, and `ferrite node show NODE` says what one waits for.'
  - interval: 1m
    input_series:
      - {series: 'conductor_nodes_maintenance{job="a",instance="c1",fault="none"}', values: '3x70 4x70'}
      - {series: 'conductor_nodes_maintenance{job="a",instance="c1",fault="power failure"}', values: '2x141'}
      - {series: 'conductor_nodes{job="a",instance="c1",provision_state="active"}', values: '50x141'}
      - {series: 'conductor_nodes_maintenance{job="a",instance="c2",fault="none"}', values: '3x70 4x70'}
      - {series: 'conductor_nodes_maintenance{job="a",instance="c2",fault="power failure"}', values: '2x141'}
      - {series: 'conductor_nodes{job="a",instance="c2",provision_state="active"}', values: '50x141'}
    alert_rule_test:
      - {eval_time: 70m, alertname: FerriteManyInMaintenance, exp_alerts: []}
      - eval_time: 135m
        alertname: FerriteManyInMaintenance
        exp_alerts:
          - exp_labels: {severity: info, job: a}
            exp_annotations:
              summary: '6 nodes are in maintenance, which is more than a tenth'
              description: '`ferrite node list --maintenance --fields name,maintenance_reason` says why.'
  - interval: 1m
    input_series:
      - {series: 'conductor_job_failure_last_time_seconds{job="a",instance="c1"}', values: '0x4 300x70'}
      - {series: 'conductor_job_failure_last_time_seconds{job="a",instance="c2"}', values: '0x4 300x70'}
    alert_rule_test:
      - {eval_time: 4m, alertname: FerriteJobFailed, exp_alerts: []}
      - {eval_time: 66m, alertname: FerriteJobFailed, exp_alerts: []}
      - eval_time: 6m
        alertname: FerriteJobFailed
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations:
              summary: 'a job has failed in the last hour'
              description: 'Find it with `ferrite job list`, and read `ferrite job show JOB`. A retry ends this alert.'
  - interval: 1m
    input_series:
      - {series: 'conductor_api_request_seconds_count{job="a",instance="c1",status="200"}', values: '0+50x41'}
      - {series: 'conductor_api_request_seconds_count{job="a",instance="c1",status="404"}', values: '0+50x41'}
      - {series: 'conductor_api_request_seconds_count{job="a",instance="c1",status="503"}', values: '0+1x20 30+10x20'}
    alert_rule_test:
      - {eval_time: 20m, alertname: FerriteAPIErrors, exp_alerts: []}
      - eval_time: 40m
        alertname: FerriteAPIErrors
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: c1}
            exp_annotations:
              summary: 'c1 fails more than 5% of its API requests'
              description: 'conductor_api_request_seconds_count names the routes and statuses. Run `ferrite doctor`, and read the log.'
  - interval: 1m
    input_series:
      - {series: 'conductor_self_power_offs_total{job="a",instance="c1"}', values: '0x20 1x80'}
      - {series: 'conductor_self_power_offs_total{job="a",instance="c2"}', values: '4x10 0x90'} # a restart
    alert_rule_test:
      - {eval_time: 20m, alertname: FerriteMachineWentOff, exp_alerts: []}
      - {eval_time: 85m, alertname: FerriteMachineWentOff, exp_alerts: []}
      - eval_time: 22m
        alertname: FerriteMachineWentOff
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations:
              summary: 'a machine has switched itself off in the last hour'
              description: '`ferrite node problems --cause itself` names the machines. One that does so three times within an hour stays off. Check its cooling: docs/guides/PROBLEMS.md.'
