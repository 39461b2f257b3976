# Alert rules for Prometheus. "make alerts" checks them, and "make golden" lists them in docs/reference/alerts.md.
# The scrape job may have any name; each cluster needs one of its own, because cluster-wide alerts aggregate by job.
groups:
  - name: ferrite
    rules:
      - alert: FerriteDown
        expr: 'up == 0 and on (job, instance) last_over_time(conductor_info[14d])' # a target that was a conductor
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: 'In a cluster, the others have its nodes. A single conductor switches and reads no machine until it is back, and then continues its work. Check `systemctl status ferrite` and its log.'
      - alert: FerriteDiskLow
        expr: 'conductor_disk_low == 1'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} refuses changes: its disk is nearly full'
          description: 'Make room in the data folder''s file system; the conductor recovers automatically. Reads and power readings continue.'
      - alert: FerriteDiskFilling
        expr: 'predict_linear(conductor_disk_free_bytes[6h], 86400) < 0'
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'the disk of {{ $labels.instance }} will be full within a day'
          description: 'Find what grows on that disk, such as the notifications that wait while NATS is down (outbox_max_mb).'
      - alert: FerriteNotificationsStuck
        expr: 'conductor_notify_up == 0 and conductor_notify_publisher == 1'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'NATS does not confirm notifications from {{ $labels.instance }}'
          description: 'Operations continue, and notifications wait in the outbox. Check NATS and nats_url.'
      - alert: FerriteRabbitMQBacklog
        expr: 'max by (job) (conductor_rabbitmq_backlog_seconds) > 300'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'notifications have waited for RabbitMQ for more than 5 minutes'
          description: 'Operations and NATS continue. Run ferrite doctor on the leader, which must have the settings for RabbitMQ.'
      - alert: FerriteNotificationsLost
        expr: 'max by (job) (increase(conductor_notify_dropped_total[15m])) > 0 or sum by (job) (increase(conductor_notify_refused_total[15m])) > 0 or sum by (job) (increase(conductor_rabbitmq_refused_total[15m])) > 0'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: 'notifications were lost'
          description: 'Too many were waiting for NATS or RabbitMQ, or one was larger than the max_payload of NATS or the max_message_size of RabbitMQ. Programs that follow them must read the nodes again.'
      - alert: FerriteNovaDropped
        expr: 'increase(conductor_nova_dropped_total[15m]) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'power updates for Nova were dropped by {{ $labels.instance }}'
          description: 'Nova has refused them, and the log has its reason; Nova''s own periodic task will notice the power later.'
      - alert: FerriteNovaBacklog
        expr: 'max by (job) (conductor_nova_backlog) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'power updates have waited for Nova for more than 5 minutes'
          description: 'They are sent when Nova answers. Check Nova, Keystone and the nova.* settings.'
      - alert: FerriteSubnetDown
        expr: 'sum by (job) (conductor_bmc_subnet_failures) > 0 or max by (job) (conductor_bmc_subnets_down) > 0'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} BMC subnets are down'
          description: 'Check the switches, routes and firewalls on the way to the subnet that the log names. The subnet "names" means DNS. Meanwhile its power states are frozen, and for an hour none of its nodes enters maintenance.'
      - alert: FerriteBMCsGivenUp
        expr: 'conductor_bmc_breaker{state="open"} > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} BMCs do not answer'
          description: 'These nodes are in maintenance with fault "power failure". `ferrite node list --maintenance` names them; they recover automatically.'
      - alert: FerriteBMCShared
        expr: 'max by (job) (conductor_bmc_shared_nodes) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} nodes share a BMC with another node'
          description: 'Two nodes describe one machine, so the power sync switches it for neither. `baremetal node validate` names the other node. Correct or delete one of them.'
      - alert: FerriteLoginsRefused
        expr: 'increase(conductor_bmc_logins_refused_total[30m]) > 5'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'BMCs refuse the login of {{ $labels.instance }}'
          description: 'Correct the login of the node, or unlock the account. Ferrite tries again only rarely, but also at each of your commands: docs/reference/BMCS.md.'
      - alert: FerriteMachinesBroken
        expr: 'max by (job) (conductor_nodes_unacknowledged{severity="critical"}) > 0'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} machines have a critical problem that nobody has acknowledged'
          description: '`ferrite node problems --unacknowledged` lists them by cause: docs/guides/PROBLEMS.md.'
      - alert: FerriteMachineWentOff
        expr: 'sum by (job) (increase(conductor_self_power_offs_total[1h])) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'a machine has switched itself off in the last hour'
          description: '`ferrite node problems --cause itself` names the machines. One that does so three times within an hour stays off. Check its cooling: docs/guides/PROBLEMS.md.'
      - alert: FerriteMachineCritical
        expr: 'ferrite_node_health == 2'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'sensors of {{ $labels.node_name }} are critical'
          description: '`ferrite node sensors NODE --alarms` reads them now. This alert needs sensor_data.send_sensor_data, and a Prometheus job for /metrics/sensors.'
      - alert: FerritePowerStale
        expr: 'histogram_quantile(0.99, conductor_power_age_seconds_bucket) > 300'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'power states on {{ $labels.instance }} are minutes old'
          description: 'If a limit is the cause, FerriteRatesTooLow names it. Otherwise the CPU is overloaded, or many BMCs fail, which conductor_bmc_request_seconds shows.'
      - alert: FerriteRatesTooLow
        expr: 'max by (job, setting) (conductor_bmc_rate_short) > 0'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.setting }} does not allow a power reading in every interval'
          description: 'Raise that rate or sync_power_state_interval. `ferrite doctor` shows the figures.'
      - alert: FerriteShedding
        expr: 'rate(conductor_requests_shed_total[5m]) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} refuses requests: its queue is full'
          description: 'Clients write faster than the disk can store. Check the clients first, and then max_waiting_requests and the latency of the disk.'
      - alert: FerriteBacklog
        expr: 'conductor_backlog_seconds > 5'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'changes on {{ $labels.instance }} wait for the log'
          description: 'Work goes on, but slowly. conductor_backlog_changes shows what waits, and conductor_last_commit_seconds whether a disk or the network is slow. `ferrite doctor` shows both.'
      - alert: FerriteAPIFull
        expr: 'sum by (instance) (rate(conductor_api_connections_refused_total{reason!="idle"}[5m])) + sum by (instance) (rate(conductor_api_requests_refused_total{reason=~"memory|busy"}[5m])) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} refuses API clients'
          description: 'They open more connections, or send and ask for more at once, than the limits allow. The label reason of conductor_api_connections_refused_total and conductor_api_requests_refused_total names the limit. Look for a client that leaks connections; raise the limit in api.max_* (SIGHUP) if there is none.'
      - alert: FerritePasswordGuessing
        expr: 'increase(conductor_api_requests_refused_total{reason="password"}[15m]) > 20'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'many wrong passwords were sent to {{ $labels.instance }}'
          description: 'Sign-ins from an address with many wrong passwords are refused unread. Look for a client with an old password first.'
      - alert: FerriteQuarantined
        expr: 'increase(conductor_quarantined_total[1h]) > 0'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: 'Ferrite''s own rules failed on a node'
          description: 'A bug has taken one node out of service. Report it with the log. `ferrite node release NODE --allow unknown-state` returns the node to service.'
      - alert: FerriteEngineFailed
        expr: 'increase(conductor_bmc_engine_failures_total[1h]) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'Ferrite''s IPMI engine failed on a BMC'
          description: 'A bug has paused the work with one BMC for a while. Report it with the log.'
      - alert: FerriteNoQuorum
        expr: 'sum by (job) (conductor_raft_leader) == 0'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'the cluster has no leader'
          description: 'Too few voters reach each other, so changes are refused. `ferrite cluster members` names the missing ones. Start them, or repair the network. If they are lost for good, see docs/guides/CLUSTER.md.'
      - alert: FerriteMemberMissing
        expr: 'max by (job) (conductor_raft_members) - min by (job) (conductor_members) > 0'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} conductors are missing'
          description: 'The others have their nodes. Start or replace them before another is lost. `ferrite cluster members` names them, and says how many more losses the cluster survives.'
      - alert: FerriteLogBlocked
        expr: 'conductor_log_delay_seconds > 10 or increase(conductor_log_dropped_total[15m]) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'the log output of {{ $labels.instance }} is blocked or closed'
          description: 'The conductor keeps working, but may lose audit lines. Resume what reads its log. If that has ended, restart the conductor.'
      - alert: FerriteKeyRotationStalled
        expr: 'conductor_key_rotation_seconds > 600'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'the rotation of the cluster key does not end on {{ $labels.instance }}'
          description: '`ferrite secrets status` names what it waits for. Keep both keys until it has ended, because backups need them.'
      - alert: FerritePathBroken
        expr: 'conductor_broken_paths > 0'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} gets no answer at the {{ $labels.port }} port of another conductor'
          description: '`ferrite cluster members` names the other end, and says whether requests go around it. Check the network, and that the port is open on both hosts.'
      - alert: FerriteBMCNetworkLost
        expr: 'conductor_bmc_subnets_lost > 0'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has lost BMCs that other conductors reach'
          description: '`ferrite cluster members` names the subnets, and says whether its nodes have moved. Check the link, routes, firewall and trust store of that host.'
      - alert: FerriteCutOff
        expr: 'conductor_raft_contact_age_seconds > 5 unless on (job, instance) conductor_disk_trouble{kind="hung"} == 1'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has no contact with the leader'
          description: 'It refuses changes, and the others take its nodes. Look at the network on its --raft-listen port, and at the load of the machine.'
      - alert: FerriteElections
        expr: 'increase(conductor_raft_term[15m]) > 4'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'the log of {{ $labels.instance }} keeps changing its leader'
          description: 'Each change stops writes for up to a second. Look for slow disks (fsync), an overloaded machine, packet loss between the conductors.'
      - alert: FerriteClockSkew
        expr: 'abs(conductor_time_seconds - timestamp(conductor_time_seconds)) > 30'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'the clock of {{ $labels.instance }} differs from that of Prometheus'
          description: 'Check NTP on both. Timestamps, tokens and certificates depend on the clock.'
      - alert: FerriteFenced
        expr: 'increase(conductor_fence_rejections_total[15m]) > 0'
        for: 0m
        labels: {severity: info}
        annotations:
          summary: 'a command was stopped because its permit was lost'
          description: 'Its node had moved to another conductor, or its operation was released by force. Nothing was sent to the BMC.'
  - name: ferrite-disks
    rules:
      - alert: FerriteDiskHung
        expr: 'conductor_disk_trouble{kind="hung"} == 1'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: 'the disk of {{ $labels.instance }} hangs'
          description: 'It is not ready and changes nothing; in a cluster the others have its nodes. Check the disk and the log of the kernel. The conductor returns by itself when the disk does: docs/guides/TROUBLESHOOTING.md.'
      - alert: FerriteDoubt
        expr: 'max by (job) (conductor_doubt) == 1'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: 'the data folder may be older than the machines'
          description: 'Nothing is erased, deployed, reset or switched off by force. Read `ferrite doubt show`, then run `ferrite doubt lift`: docs/guides/BACKUP.md.'
      - alert: FerriteTokensHeld
        expr: 'max by (job) (conductor_api_tokens_unconfirmed) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'API tokens do not work since a restore, a recovery or doubt'
          description: 'Their scripts get 401. `ferrite token list` names them. Repeat any lost revocation, then run `ferrite token confirm --all`: docs/guides/AUTH.md.'
      - alert: FerriteUsersDiffer
        expr: 'conductor_user_file_differs == 1'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.setting }} differs between conductors: {{ $labels.instance }} reads {{ or $labels.file "no file" }}'
          description: 'A removed user, an old password or an old role may still work at one of them. `ferrite doctor` shows which files agree. Copy the right one to all: docs/guides/AUTH.md.'
      - alert: FerriteTeardownLimit
        expr: 'max by (job) (conductor_teardown_limit_tripped) == 1'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: 'the limit on teardowns has tripped'
          description: 'Further teardowns of machines in use are refused. Find and stop the cause, then run `ferrite teardown-limit lift`: docs/guides/REFUSALS.md.'
      - alert: FerriteDataDamaged
        expr: 'conductor_disk_trouble{kind="damaged"} == 1'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'the data of {{ $labels.instance }} is damaged, and not repaired yet'
          description: 'It is not ready and cannot stand in for another conductor. `ferrite cluster members` and its log say what the repair waits for: docs/guides/TROUBLESHOOTING.md, "A repair waits or stops".'
      - alert: FerriteDataDisputed
        expr: 'conductor_disk_trouble{kind="disputed"} == 1'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: 'the digest of the data of {{ $labels.instance }} is disputed'
          description: 'No majority says whose data is right, so nothing is repaired. Keep all data folders, and read its log: docs/guides/TROUBLESHOOTING.md, "The conductors disagree".'
      - alert: FerriteDataRepaired
        expr: 'time() - (max_over_time(conductor_repair_last_time_seconds[6h]) > 0) < 6 * 3600'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has repaired damaged data'
          description: 'Its log names the file. Check the disk and the log of the kernel: docs/guides/TROUBLESHOOTING.md.'
      - alert: FerriteRepairsRepeat
        expr: 'changes((conductor_repair_last_time_seconds > 0)[7d:5m]) > 0'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has repaired damaged data more than once in a week'
          description: 'Its disk, controller or memory is failing. Replace it: docs/guides/TROUBLESHOOTING.md.'
      - alert: FerriteScrubOverdue
        expr: 'time() - (conductor_scrub_last_time_seconds > 0 or process_start_time_seconds) > 2 * conductor_scrub_interval_seconds + 3600'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has not read all of its data for two scrub intervals'
          description: 'Damage may go unnoticed. Read its log, and raise scrub_rate_mb if the data folder is large: docs/guides/TROUBLESHOOTING.md.'
      - alert: FerriteNoCommits
        expr: 'conductor_raft_unproven_seconds > 0 and conductor_raft_contact_age_seconds < 2'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} hears the leader, but sees no commits'
          description: 'It is not ready. Check the disks of the voters and the network between them; `ferrite cluster members` shows who is behind.'
  - name: ferrite-work
    rules:
      - alert: FerriteNodesFailed
        expr: 'max by (job, provision_state) (conductor_nodes{provision_state=~".* failed|error"}) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'nodes in the state {{ $labels.provision_state }}: {{ $value }}'
          description: '`ferrite node list --fold` names them, and `ferrite node show NODE` gives the cause and the next step.'
      - alert: FerriteNodesStuck
        expr: 'max by (job, provision_state) (conductor_nodes_stuck) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'nodes that are stuck in the state {{ $labels.provision_state }}: {{ $value }}'
          description: 'They have been in that state for three hours, or in clean wait for two days. `ferrite node list --fold` names the nodes in that state, and `ferrite node show NODE` says what one waits for.'
      - alert: FerriteManyInMaintenance
        expr: 'max by (job) (sum without (fault) (conductor_nodes_maintenance) > sum without (provision_state) (conductor_nodes) / 10) >= 5'
        for: 1h
        labels: {severity: info}
        annotations:
          summary: '{{ $value }} nodes are in maintenance, which is more than a tenth'
          description: '`ferrite node list --maintenance --fields name,maintenance_reason` says why.'
      - alert: FerriteJobFailed
        expr: 'time() - max by (job) (conductor_job_failure_last_time_seconds > 0) < 3600'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'a job has failed in the last hour'
          description: 'Find it with `ferrite job list`, and read `ferrite job show JOB`. A retry ends this alert.'
      - alert: FerriteAPIErrors
        expr: 'sum by (job, instance) (rate(conductor_api_request_seconds_count{status=~"5.."}[5m])) > sum by (job, instance) (rate(conductor_api_request_seconds_count[5m])) / 20'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} fails more than 5% of its API requests'
          description: 'conductor_api_request_seconds_count names the routes and statuses. Run `ferrite doctor`, and read the log.'
  - name: ferrite-certificates
    rules:
      - alert: FerriteCertificateEnds
        expr: 'conductor_certificate_days_left < 30'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.setting }} of {{ $labels.instance }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | printf "%.0f" }} days{{ end }}'
          description: 'Renew it; the conductor reloads it automatically (docs/guides/CLUSTER.md, "Certificates"). Those of a cluster were mostly made on one day, and end on one.'
      - alert: FerriteCertificateEndsAtOnce
        expr: 'conductor_certificate_days_left < 3'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.setting }} of {{ $labels.instance }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | printf "%.1f" }} days{{ end }}'
          description: 'From then on other conductors, or clients, refuse this one. Renew it now: docs/guides/CLUSTER.md, "Certificates".'
