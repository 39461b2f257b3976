// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"net/http"
	"runtime"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"ferrite/actors"
	"ferrite/cluster/internal/doubt"
	"ferrite/notify"
)

// metric is one row of /metrics: its name, help and where its value comes from. Values are read when asked for;
// nothing is counted twice.
type metric struct {
	name, help string
	value      func(figures) float64
}

var metrics = []metric{
	{"conductor_operations", "Operations (power, provisioning, management) under way.", func(f figures) float64 { return float64(f.fleet.Operations) }},
	{"conductor_operations_queued", "Operations that wait because as many run as may.", func(f figures) float64 { return float64(f.fleet.Queued) }},
	{"conductor_actors", "Node actors alive.", func(f figures) float64 { return float64(f.fleet.Actors) }},
	{"conductor_power_sync_total", "Power readings asked for by the sweep.", func(f figures) float64 { return float64(f.fleet.Polls) }},
	{"conductor_power_sync_match_total", "Power readings equal to the record: nothing else happened.", func(f figures) float64 { return float64(f.fleet.Matches) }},
	{"conductor_power_sync_failures_total", "Power readings that were not answered.", func(f figures) float64 { return float64(f.fleet.Failures) }},
	{"conductor_fence_rejections_total", "BMC commands refused because the permit was lost.", func(f figures) float64 { return float64(f.fleet.Fenced) }},
	{"conductor_permits_expired_total", "BMC commands put off because their permit was too old when it came to sending.", func(f figures) float64 { return float64(f.fleet.Expired) }},
	{"conductor_permits_renewed_total", "Permits that had grown old while their operation waited for the log, a slot or the BMC, and were renewed before the command.", func(f figures) float64 { return float64(f.fleet.Renewed) }},
	{"conductor_requests_shed_total", "Requests refused because too many were waiting.", func(f figures) float64 { return float64(f.fleet.Shed) }},
	{"conductor_bmc_subnets_down", "Subnets in which many of this conductor's BMCs fail at once: their power states are frozen. Host names of BMCs count as one more: many that cannot be resolved. One that fails is counted by each conductor that sees it: take max, not sum.", func(f figures) float64 { return float64(f.fleet.SubnetsDown) }},
	{"conductor_bmc_subnet_failures", "Failures of whole subnets that are not over; each is counted by one of all conductors: take sum.", func(f figures) float64 { return float64(f.failures) }},
	{"conductor_bmc_frozen_readings_total", "Readings that nothing followed from because their subnet was down, or might be.", func(f figures) float64 { return float64(f.fleet.Frozen) }},
	{"conductor_findings_late", "Findings of the power sweep that wait for their turn behind users' requests.", func(f figures) float64 { return float64(f.fleet.Late) }},
	{"conductor_power_ons_waiting", "Machines that the power sync will switch on when it is their turn in their subnet.", func(f figures) float64 { return float64(f.fleet.Staggered) }},
	{"conductor_self_power_offs_total", "Times that a machine has switched itself off against its record.", func(f figures) float64 { return float64(f.fleet.SelfOffs) }},
	{"conductor_lock_refusals_total", "Requests refused with NodeLocked.", func(f figures) float64 { return float64(f.fleet.LockRefusals) }},
	{"conductor_quarantined_total", "Nodes quarantined because their rules failed.", func(f figures) float64 { return float64(f.fleet.Quarantined) }},
	{"conductor_releases_total", "Operations ended by force.", func(f figures) float64 { return float64(f.fleet.Released) }},
	{"conductor_commits_total", "Log entries applied.", func(f figures) float64 { return float64(f.store.Commits) }},
	{"conductor_commit_conflicts_total", "Transactions refused because a record had changed.", func(f figures) float64 { return float64(f.store.Conflicts) }},
	{"conductor_notify_published_total", "Notifications of this conductor that NATS confirmed.", func(f figures) float64 { return float64(f.base.Published) }},
	{"conductor_notify_refused_total", "Notifications that NATS will never take (too big); they are logged and skipped.", func(f figures) float64 { return float64(f.bus.Refused) }},
	{"conductor_notify_skipped_total", "Events of Ferrite's own that NATS is not set up to take.", func(f figures) float64 { return float64(f.bus.Skipped) }},
	{"conductor_notify_retries_total", "Further attempts to publish a batch of notifications.", func(f figures) float64 { return float64(f.bus.Retries) }},
	{"conductor_nova_sent_total", "Power updates that Nova has taken.", func(f figures) float64 { return float64(f.nova.Sent) }},
	{"conductor_nova_superseded_total", "Power updates not sent because a newer one of the same server was.", func(f figures) float64 { return float64(f.nova.Superseded) }},
	{"conductor_nova_failed_total", "Requests to Nova or Keystone that failed.", func(f figures) float64 { return float64(f.nova.Failed) }},
	{"conductor_nova_dropped_total", "Power updates that Nova refused.", func(f figures) float64 { return float64(f.nova.Dropped) }},
	{
		"conductor_nova_backlog", "Nodes whose power state waits for Nova; every conductor knows it: take max, not sum.",
		func(f figures) float64 { return float64(f.novaBacklog) },
	},
	{"conductor_notify_outbox", "Events in the outbox that have yet to be sent to NATS, RabbitMQ or Nova; every conductor knows it: take max, not sum.", func(f figures) float64 { return float64(f.store.OutboxDepth) }},
	{"conductor_notify_dropped_total", "Notifications dropped because the outbox was full; every conductor counts all of them: take max, not sum.", func(f figures) float64 { return float64(f.store.OutboxDropped) }},
	{"conductor_mailbox_depth", "Requests that wait for their node's actor.", func(f figures) float64 { return float64(f.fleet.Waiting) }},
	{"conductor_bmc_shared_nodes", "Nodes whose BMC address another, earlier node has too.", func(f figures) float64 { return float64(f.twice) }},
	{"conductor_open_clean_ups", "Nodes that a failure has left with work in Neutron, in Cinder or at the BMC, which is repeated until it succeeds; every conductor counts all of them: take max, not sum.", func(f figures) float64 { return float64(f.base.CleanUps) }},
	{"conductor_bmc_guarded_nodes", "Nodes whose power is not cut because their BMC has work that has outlived its flow; every conductor counts all of them: take max, not sum.", func(f figures) float64 { return float64(f.base.Guarded) }},
	{"conductor_time_seconds", "This conductor's clock, as Unix time.", func(figures) float64 { return float64(time.Now().Unix()) }},
	{"conductor_new_formats", "1 once the log uses the formats with large values, which older versions cannot read.", func(f figures) float64 { return oneIf(f.cluster.log.NewFormats) }},
	{"conductor_records_to_move", "Records whose large values have yet to be moved to the new formats; only the leader knows all of them: take max, not sum.", func(f figures) float64 { return float64(f.cluster.log.Inline) }},
	{"conductor_disk_free_bytes", "Free space on the disk of the data folder.", func(f figures) float64 { return float64(f.store.DiskFree) }},
	{"conductor_disk_low", "1 while changes are refused for lack of disk space.", func(f figures) float64 { return oneIf(f.store.DiskLow) }},
	{"conductor_image_cache_bytes", "Bytes that the image cache holds or has reserved.", func(f figures) float64 { return float64(f.images.Bytes) }},
	{"conductor_image_downloaded_bytes_total", "Bytes that the image cache has read from sources.", func(f figures) float64 { return float64(f.images.Downloaded) }},
	{"conductor_image_sent_bytes_total", "Bytes of disk images sent to machines.", func(f figures) float64 { return float64(f.images.Sent) }},
	{"conductor_image_streams", "Disk images being sent; those beyond image_streams trickle.", func(f figures) float64 { return float64(f.images.Streams) }},
	{"conductor_claims_total", "Nodes that this conductor became the owner of by writing them.", func(f figures) float64 { return float64(f.fleet.Claims) }},
	{"conductor_view_changes_total", "Membership changes that caused nodes to be reassigned.", func(f figures) float64 { return float64(f.cluster.follower.Views) }},
	{"conductor_members", "Conductors alive, this one included.", func(f figures) float64 { return float64(f.cluster.members) }},
	{"conductor_nodes_owned", "Nodes that this conductor manages.", func(f figures) float64 { return float64(f.cluster.owned) }},
	{"conductor_hop_sent_total", "Requests handed on to the conductor that owns their node.", func(f figures) float64 { return float64(f.cluster.calls.Sent) }},
	{"conductor_hop_served_total", "Requests taken from other conductors.", func(f figures) float64 { return float64(f.cluster.calls.Served) }},
	{"conductor_hop_refused_total", "Requests that no conductor took in time.", func(f figures) float64 { return float64(f.cluster.calls.Refused) }},
	{"conductor_raft_term", "Term of the log: it grows with every election.", func(f figures) float64 { return float64(f.cluster.log.Term) }},
	{"conductor_raft_leader", "1 on the conductor that leads the log.", func(f figures) float64 { return oneIf(f.cluster.log.Leads) }},
	{"conductor_raft_voter", "1 on a conductor that votes in the log.", func(f figures) float64 { return oneIf(f.cluster.log.HasVoter) }},
	{"conductor_raft_voters", "Conductors that vote in the log.", func(f figures) float64 { return float64(f.cluster.log.Voters) }},
	{"conductor_raft_members", "Conductors that keep the log, voters included.", func(f figures) float64 { return float64(f.cluster.log.Members) }},
	{"conductor_raft_applied_bytes_total", "Bytes of the log's entries that this conductor has applied.", func(f figures) float64 { return float64(f.cluster.log.Bytes) }},
	{"conductor_raft_lag_entries", "Entries of the log that are here and not applied yet.", func(f figures) float64 { return float64(f.cluster.log.Unheld) }},
	{"conductor_raft_unproven_seconds", "For how long this conductor has seen no proof that the log can commit; 0 while the last proof is recent.", func(f figures) float64 { return f.cluster.unproven.Seconds() }},
	{"conductor_raft_contact_age_seconds", "For how long the log's leader has not been heard; 0 on the leader.", func(f figures) float64 { return f.cluster.silence.Seconds() }},
}

func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

// scrape receives the samples of one request for /metrics.
type scrape chan<- prometheus.Metric

// add sends a sample. It is a counter if its name ends in "_total", and a gauge otherwise.
func (s scrape) add(name, help string, value float64, labels prometheus.Labels) {
	kind := prometheus.GaugeValue
	if strings.HasSuffix(name, "_total") {
		kind = prometheus.CounterValue
	}
	s <- prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, labels), kind, value)
}

// histogram sends a histogram, unless its labels are invalid.
func (s scrape) histogram(name, help string, count uint64, sum float64, buckets map[float64]uint64, labels prometheus.Labels) {
	if h, err := prometheus.NewConstHistogram(prometheus.NewDesc(name, help, nil, labels), count, sum, buckets); err == nil {
		s <- h
	}
}

// ageBuckets bound the histogram of how long ago each node's power was confirmed, in seconds.
var ageBuckets = []float64{1, 2, 5, 10, 20, 45, 60, 90, 120, 300, 900}

// ownMetrics reads the conductor's figures. No series is per node.
func (c *core) ownMetrics(s scrape) {
	s.add("conductor_info", "This conductor.", 1, prometheus.Labels{"name": c.cfg.Name, "version": c.cfg.Version, "go": runtime.Version()})
	c.troubleMetrics(s)
	c.logOutputMetrics(s)
	c.pathMetrics(s)
	c.reachMetrics(s)
	serving, log := c.serving.Load(), c.openLog()
	if log == nil {
		return // there is no log to report on
	}
	s.add("conductor_doubt", "1 while the data folder may be older than the machines, so that none is erased, deployed or reset.", oneIf(doubt.Read(log).Open()), nil)
	teardownLimit{c}.report(s)
	s.add("conductor_key_rotation_seconds", "How long a rotation of the cluster key, or the dropping of the old key, has been going on; 0 = neither is.",
		c.keys.RotatingFor().Seconds(), nil)
	f := c.figures(log)
	for _, row := range metrics {
		s.add(row.name, row.help, row.value(f), nil)
	}
	for state, n := range f.base.ByProvision {
		s.add("conductor_nodes", "Nodes by provision state.", float64(n), prometheus.Labels{"provision_state": state})
	}
	for state, n := range f.base.ByPower {
		s.add("conductor_nodes_power", "Nodes by power state.", float64(n), prometheus.Labels{"power_state": state})
	}
	if serving != nil {
		serving.servingMetrics(s, f)
	}
}

// servingMetrics sends the figures of the parts that start last.
func (c *Conductor) servingMetrics(s scrape, f figures) {
	nodeMetrics(s, c.store, time.Now())
	jobMetrics(s, c.jobs.List())
	if c.publisher != nil {
		s.add("conductor_notify_up", "0 while this conductor publishes and NATS does not confirm it, else 1.", oneIf(!f.bus.Stuck), nil)
		s.add("conductor_notify_publisher", "1 on the conductor that publishes notifications: the one that leads the log.", oneIf(f.bus.Runs), nil)
	}
	c.rabbitMetrics(s)
	c.ageMetrics(s)
	c.healthMetrics(s)
	c.front.tokenMetrics(s)
	c.front.userFileMetrics(s)
	s.add("conductor_power_sync_forces", "1 while force_power_state_during_sync is in effect, else 0.", oneIf(c.fleet.Settings().Policy.ForcePower), nil)
	c.requestMetrics(s)
	c.backlogMetrics(s)
	took := f.cluster.follower.Takeovers
	s.histogram("conductor_takeover_seconds", "From seeing a conductor gone until all of its nodes that fell to this one were active here.", took.Count, took.Sum, took.Buckets, nil)
	c.causeMetrics(s)
	breakers := c.fleet.Sweep().Breakers()
	for state, n := range breakers {
		s.add("conductor_bmc_breaker", "Nodes of the power sync by how their BMC does: closed answers, failing has retries left, open is given up.", float64(n), prometheus.Labels{"state": state})
	}
	s.add("ironic_power_sync_nodes", "Nodes that take part in the power sync (Ironic's PowerSyncNodesCount).", float64(breakers["closed"]+breakers["failing"]), nil)
	s.add("ironic_power_sync_recovery_nodes", "Nodes whose BMC is given up and tried again (Ironic's PowerSyncRecoveryNodeCount).", float64(breakers["open"]), nil)
	s.add("conductor_notify_lag_seconds", "For how long NATS has not confirmed the notifications that it was given.", lagging(f.bus).Seconds(), nil)
}

// logOutputMetrics sends the figures of the log's output, which cannot report its own trouble.
func (c *core) logOutputMetrics(s scrape) {
	output := c.cfg.LogOutput.Stats()
	s.add("conductor_log_delay_seconds", "How long the oldest line has waited for the log's output.", output.Delay.Seconds(), nil)
	s.add("conductor_log_dropped_total", "Log lines that were dropped because the output was blocked or closed, audit lines included.", float64(output.Dropped.Audit+output.Dropped.Other), nil)
	s.add("conductor_log_audit_dropped_total", "Audit lines among the dropped ones.", float64(output.Dropped.Audit), nil)
}

// requestMetrics sends the histograms of BMC request times.
func (c *Conductor) requestMetrics(s scrape) {
	for _, l := range c.fleet.Latencies() {
		buckets := make(map[float64]uint64, len(l.Buckets))
		for i, n := range l.Buckets {
			buckets[actors.LatencyBounds[i]] = n
		}
		labels := prometheus.Labels{"proto": cmp.Or(l.Protocol, "ipmi"), "vendor": l.Vendor, "op": l.Op, "code": l.Code}
		s.histogram("conductor_bmc_request_seconds", "Times of BMC requests.", l.Count, l.Sum, buckets, labels)
	}
}

// lagging returns how long NATS has left published messages unconfirmed.
func lagging(s notify.Stats) time.Duration {
	if s.Waits.IsZero() {
		return 0
	}
	return time.Since(s.Waits)
}

// ageMetrics makes the freshness histogram from the sweep's own marks.
func (c *Conductor) ageMetrics(out scrape) {
	count, sum, counts := uint64(0), 0.0, make([]uint64, len(ageBuckets))
	observe := func(age time.Duration) {
		s := age.Seconds()
		count++
		sum += s
		for i, b := range ageBuckets {
			if s <= b {
				counts[i]++
			}
		}
	}
	unread := c.fleet.Sweep().Ages(time.Now(), observe)
	overdue := c.fleet.Sweep().Overdue(time.Now(), observe)

	buckets := make(map[float64]uint64, len(counts))
	for i, b := range ageBuckets {
		buckets[b] = counts[i]
	}
	out.add("conductor_power_unread_nodes", "Synchronised nodes whose power state this conductor has not confirmed yet.", float64(unread), nil)
	out.add("conductor_power_overdue_nodes", "Synchronised nodes whose first reading by this conductor is overdue.", float64(overdue), nil)
	out.histogram("conductor_power_age_seconds", "How long ago each synchronised node's power state was last confirmed, or how long an overdue one has waited.", count, sum, buckets, nil)
}

// metricsHandler serves /metrics.
func (c *core) metricsHandler(answers prometheus.Collector) http.Handler {
	r := prometheus.NewRegistry()
	r.MustRegister(answers)
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	r.MustRegister(prometheus.CollectorFunc(func(ch chan<- prometheus.Metric) {
		for _, collect := range []func(scrape){c.ownMetrics, c.front.metrics, c.certificateMetrics, c.driverMetrics, c.consoleMetrics, c.sensorMetrics, c.baselines.metrics} {
			collect(ch)
		}
	}))
	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(r, promhttp.HandlerOpts{}))
	if c.cfg.Sensors.Wanted() {
		mux.HandleFunc("/metrics/sensors", func(w http.ResponseWriter, q *http.Request) { c.sensors.Load().ServeHTTP(w, q) })
	}
	return mux
}
