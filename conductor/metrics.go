// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"net/http"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"ferrite/actors"
	"ferrite/notify"
)

// metric is one row of /metrics: its name, help, kind and where its value comes from. Values are read when asked for;
// nothing is counted twice.
type metric struct {
	name, help string
	kind       prometheus.ValueType
	value      func(figures) float64
}

var metrics = []metric{
	{"conductor_operations", "Operations (power, provisioning, management) under way.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.fleet.Operations) }},
	{"conductor_actors", "Node actors alive.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.fleet.Actors) }},
	{"conductor_power_sync_total", "Power readings asked for by the sweep.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Polls) }},
	{"conductor_power_sync_match_total", "Power readings equal to the record: nothing else happened.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Matches) }},
	{"conductor_power_sync_failures_total", "Power readings that were not answered.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Failures) }},
	{"conductor_fence_rejections_total", "BMC commands refused because the permit was lost.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Fenced) }},
	{"conductor_permits_expired_total", "BMC commands put off because their permit was too old when it came to sending.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Expired) }},
	{"conductor_permits_renewed_total", "Permits that had grown old until their BMC's turn came, and were renewed before the command.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Renewed) }},
	{"conductor_requests_shed_total", "Requests refused because too many were waiting.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Shed) }},
	{"conductor_bmc_subnets_down", "Subnets in which many of this conductor's BMCs fail at once: their power states are frozen. Host names of BMCs count as one more: many that cannot be resolved. One that fails is counted by each conductor that sees it: take max, not sum.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.fleet.SubnetsDown) }},
	{"conductor_bmc_subnet_failures", "Failures of whole subnets that are not over; each is counted by one of all conductors: take sum.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.failures) }},
	{"conductor_bmc_frozen_readings_total", "Readings that nothing followed from because their subnet was down, or might be.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Frozen) }},
	{"conductor_findings_late", "Findings of the power sweep that wait for their turn behind users' requests.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.fleet.Late) }},
	{"conductor_lock_refusals_total", "Requests refused with NodeLocked.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.LockRefusals) }},
	{"conductor_quarantined_total", "Nodes quarantined because their rules failed.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Quarantined) }},
	{"conductor_releases_total", "Operations ended by force.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Released) }},
	{"conductor_commits_total", "Log entries applied.", prometheus.CounterValue, func(f figures) float64 { return float64(f.store.Commits) }},
	{"conductor_commit_conflicts_total", "Transactions refused because a record had changed.", prometheus.CounterValue, func(f figures) float64 { return float64(f.store.Conflicts) }},
	{"conductor_notify_published_total", "Notifications of this conductor that NATS confirmed.", prometheus.CounterValue, func(f figures) float64 { return float64(f.base.Published) }},
	{"conductor_notify_refused_total", "Notifications that NATS will never take (too big); they are logged and skipped.", prometheus.CounterValue, func(f figures) float64 { return float64(f.bus.Refused) }},
	{"conductor_notify_retries_total", "Further attempts to publish a batch of notifications.", prometheus.CounterValue, func(f figures) float64 { return float64(f.bus.Retries) }},
	{"conductor_nova_sent_total", "Power updates that Nova has taken.", prometheus.CounterValue, func(f figures) float64 { return float64(f.nova.Sent) }},
	{"conductor_nova_superseded_total", "Power updates not sent because a newer one of the same server was.", prometheus.CounterValue, func(f figures) float64 { return float64(f.nova.Superseded) }},
	{"conductor_nova_failed_total", "Requests to Nova or Keystone that failed; each is tried three times.", prometheus.CounterValue, func(f figures) float64 { return float64(f.nova.Failed) }},
	{"conductor_nova_dropped_total", "Power updates that Nova refused, or did not take in three tries.", prometheus.CounterValue, func(f figures) float64 { return float64(f.nova.Dropped) }},
	{"conductor_notify_outbox", "Events in the outbox that NATS or Nova have still to be told; every conductor knows it: take max, not sum.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.store.OutboxDepth) }},
	{"conductor_notify_dropped_total", "Notifications dropped because the outbox was full; every conductor counts all of them: take max, not sum.", prometheus.CounterValue, func(f figures) float64 { return float64(f.store.OutboxDropped) }},
	{"conductor_mailbox_depth", "Requests that wait for their node's actor.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.fleet.Waiting) }},
	{"conductor_bmc_shared_nodes", "Nodes whose BMC address another, earlier node has too.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.twice) }},
	{"conductor_bmc_guarded_nodes", "Nodes whose power is not cut because their BMC has work that has outlived its flow; every conductor counts all of them: take max, not sum.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.base.Guarded) }},
	{"conductor_time_seconds", "This conductor's clock, as Unix time.", prometheus.GaugeValue, func(figures) float64 { return float64(time.Now().Unix()) }},
	{"conductor_disk_free_bytes", "Free space on the disk of the data folder.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.store.DiskFree) }},
	{"conductor_disk_low", "1 while changes are refused for want of room on the disk.", prometheus.GaugeValue, func(f figures) float64 { return oneIf(f.store.DiskLow) }},
	{"conductor_image_cache_bytes", "Bytes that the image cache holds or has reserved.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.images.Bytes) }},
	{"conductor_image_downloaded_bytes_total", "Bytes that the image cache has read from sources.", prometheus.CounterValue, func(f figures) float64 { return float64(f.images.Downloaded) }},
	{"conductor_image_sent_bytes_total", "Bytes of disk images sent to machines.", prometheus.CounterValue, func(f figures) float64 { return float64(f.images.Sent) }},
	{"conductor_image_streams", "Disk images being sent; those beyond image_streams trickle.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.images.Streams) }},
	{"conductor_claims_total", "Nodes that this conductor became the owner of by writing them.", prometheus.CounterValue, func(f figures) float64 { return float64(f.fleet.Claims) }},
	{"conductor_view_changes_total", "Changes of the members that nodes were placed anew by.", prometheus.CounterValue, func(f figures) float64 { return float64(f.cluster.follower.Views) }},
	{"conductor_members", "Conductors alive, this one included.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.cluster.members) }},
	{"conductor_nodes_owned", "Nodes that this conductor looks after.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.cluster.owned) }},
	{"conductor_hop_sent_total", "Requests handed on to the conductor that owns their node.", prometheus.CounterValue, func(f figures) float64 { return float64(f.cluster.calls.Sent) }},
	{"conductor_hop_served_total", "Requests taken from other conductors.", prometheus.CounterValue, func(f figures) float64 { return float64(f.cluster.calls.Served) }},
	{"conductor_hop_refused_total", "Requests that no conductor took in time.", prometheus.CounterValue, func(f figures) float64 { return float64(f.cluster.calls.Refused) }},
	{"conductor_raft_term", "Term of the log: it grows with every election.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.cluster.log.Term) }},
	{"conductor_raft_leader", "1 on the conductor that leads the log.", prometheus.GaugeValue, func(f figures) float64 { return oneIf(f.cluster.log.Leads) }},
	{"conductor_raft_voter", "1 on a conductor that votes in the log.", prometheus.GaugeValue, func(f figures) float64 { return oneIf(f.cluster.log.HasVoter) }},
	{"conductor_raft_voters", "Conductors that vote in the log.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.cluster.log.Voters) }},
	{"conductor_raft_members", "Conductors that keep the log, voters included.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.cluster.log.Members) }},
	{"conductor_raft_lag_entries", "Entries of the log that are here and not applied yet.", prometheus.GaugeValue, func(f figures) float64 { return float64(f.cluster.log.Unheld) }},
	{"conductor_raft_contact_age_seconds", "For how long the log's leader has not been heard; 0 on the leader.", prometheus.GaugeValue, func(f figures) float64 { return f.cluster.silence.Seconds() }},
}

func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

// collector reads a conductor's figures at each scrape. No series is per node.
type collector struct {
	c           *Conductor
	descs       []*prometheus.Desc
	provision   *prometheus.Desc
	power       *prometheus.Desc
	info        *prometheus.Desc
	notifyState *prometheus.Desc
	publisher   *prometheus.Desc
	age         *prometheus.Desc
	unread      *prometheus.Desc
	forces      *prometheus.Desc
	request     *prometheus.Desc
	breaker     *prometheus.Desc
	takeover    *prometheus.Desc
	lag         *prometheus.Desc
	synced      *prometheus.Desc
	recovering  *prometheus.Desc
}

// ageBuckets bound the histogram of how long ago each node's power was confirmed, in seconds.
var ageBuckets = []float64{1, 2, 5, 10, 20, 45, 60, 90, 120, 300, 900}

func newCollector(c *Conductor) *collector {
	m := &collector{
		c:           c,
		provision:   prometheus.NewDesc("conductor_nodes", "Nodes by provision state.", []string{"provision_state"}, nil),
		power:       prometheus.NewDesc("conductor_nodes_power", "Nodes by power state.", []string{"power_state"}, nil),
		info:        prometheus.NewDesc("conductor_info", "This conductor.", []string{"name", "version", "go"}, nil),
		notifyState: prometheus.NewDesc("conductor_notify_up", "0 while this conductor publishes and NATS does not confirm it, else 1.", nil, nil),
		publisher:   prometheus.NewDesc("conductor_notify_publisher", "1 on the conductor that publishes notifications: the one that leads the log.", nil, nil),
		request:     prometheus.NewDesc("conductor_bmc_request_seconds", "Times of BMC requests.", []string{"proto", "vendor", "op", "code"}, nil),
		breaker:     prometheus.NewDesc("conductor_bmc_breaker", "Nodes of the power sync by how their BMC does: closed answers, failing has retries left, open is given up.", []string{"state"}, nil),
		takeover:    prometheus.NewDesc("conductor_takeover_seconds", "From seeing a conductor gone until all of its nodes that fell to this one were active here.", nil, nil),
		lag:         prometheus.NewDesc("conductor_notify_lag_seconds", "For how long NATS has not confirmed the notifications that it was given.", nil, nil),
		synced:      prometheus.NewDesc("ironic_power_sync_nodes", "Nodes that take part in the power sync (Ironic's PowerSyncNodesCount).", nil, nil),
		recovering:  prometheus.NewDesc("ironic_power_sync_recovery_nodes", "Nodes whose BMC is given up and tried again (Ironic's PowerSyncRecoveryNodeCount).", nil, nil),
		unread:      prometheus.NewDesc("conductor_power_unread_nodes", "Synchronised nodes whose power state this conductor has not confirmed yet.", nil, nil),
		forces:      prometheus.NewDesc("conductor_power_sync_forces", "1 while force_power_state_during_sync is in effect, else 0.", nil, nil),
		age:         prometheus.NewDesc("conductor_power_age_seconds", "How long ago each synchronised node's power state was last confirmed.", nil, nil),
	}
	for _, row := range metrics {
		m.descs = append(m.descs, prometheus.NewDesc(row.name, row.help, nil, nil))
	}
	return m
}

// Describe lists the series.
func (m *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range m.descs {
		ch <- d
	}
	for _, d := range []*prometheus.Desc{m.provision, m.power, m.info, m.notifyState, m.publisher, m.age, m.unread, m.forces, m.request, m.breaker, m.takeover, m.lag, m.synced, m.recovering} {
		ch <- d
	}
}

// Collect reads the series.
func (m *collector) Collect(ch chan<- prometheus.Metric) {
	ch <- prometheus.MustNewConstMetric(m.info, prometheus.GaugeValue, 1, m.c.cfg.Name, m.c.cfg.Version, runtime.Version())
	at := m.c.stage.Load()
	if at < joining {
		return // there is no log to report on
	}
	f := m.c.figures()
	for i, row := range metrics {
		ch <- prometheus.MustNewConstMetric(m.descs[i], row.kind, row.value(f))
	}
	for state, n := range f.base.ByProvision {
		ch <- prometheus.MustNewConstMetric(m.provision, prometheus.GaugeValue, float64(n), state)
	}
	for state, n := range f.base.ByPower {
		ch <- prometheus.MustNewConstMetric(m.power, prometheus.GaugeValue, float64(n), state)
	}
	if at < serving {
		return
	}
	if m.c.publisher != nil {
		ch <- prometheus.MustNewConstMetric(m.notifyState, prometheus.GaugeValue, oneIf(!f.bus.Stuck))
		ch <- prometheus.MustNewConstMetric(m.publisher, prometheus.GaugeValue, oneIf(f.bus.Runs))
	}
	m.ages(ch)
	ch <- prometheus.MustNewConstMetric(m.forces, prometheus.GaugeValue, map[bool]float64{true: 1}[m.c.fleet.Settings().Policy.ForcePower])
	m.requests(ch)
	took := f.cluster.follower.Takeovers
	if h, err := prometheus.NewConstHistogram(m.takeover, took.Count, took.Sum, took.Buckets); err == nil {
		ch <- h
	}
	breakers := m.c.fleet.Sweep().Breakers()
	for state, n := range breakers {
		ch <- prometheus.MustNewConstMetric(m.breaker, prometheus.GaugeValue, float64(n), state)
	}
	ch <- prometheus.MustNewConstMetric(m.synced, prometheus.GaugeValue, float64(breakers["closed"]+breakers["failing"]))
	ch <- prometheus.MustNewConstMetric(m.recovering, prometheus.GaugeValue, float64(breakers["open"]))
	ch <- prometheus.MustNewConstMetric(m.lag, prometheus.GaugeValue, lagging(f.bus).Seconds())
}

// requests are the histograms of BMC request times.
func (m *collector) requests(ch chan<- prometheus.Metric) {
	for _, l := range m.c.fleet.Latencies() {
		buckets := make(map[float64]uint64, len(l.Buckets))
		for i, n := range l.Buckets {
			buckets[actors.LatencyBounds[i]] = n
		}
		if h, err := prometheus.NewConstHistogram(m.request, l.Count, l.Sum, buckets, cmp.Or(l.Protocol, "ipmi"), l.Vendor, l.Op, l.Code); err == nil {
			ch <- h
		}
	}
}

// lagging returns how long NATS has left published messages unconfirmed.
func lagging(s notify.Stats) time.Duration {
	if s.Waits.IsZero() {
		return 0
	}
	return time.Since(s.Waits)
}

// ages makes the freshness histogram from the sweep's own marks.
func (m *collector) ages(ch chan<- prometheus.Metric) {
	count, sum, counts := uint64(0), 0.0, make([]uint64, len(ageBuckets))
	unread := m.c.fleet.Sweep().Ages(time.Now(), func(age time.Duration) {
		s := age.Seconds()
		count++
		sum += s
		for i, b := range ageBuckets {
			if s <= b {
				counts[i]++
			}
		}
	})
	buckets := make(map[float64]uint64, len(counts))
	for i, b := range ageBuckets {
		buckets[b] = counts[i]
	}
	ch <- prometheus.MustNewConstMetric(m.unread, prometheus.GaugeValue, float64(unread))
	if h, err := prometheus.NewConstHistogram(m.age, count, sum, buckets); err == nil {
		ch <- h
	}
}

// metricsHandler serves /metrics.
func (c *Conductor) metricsHandler() http.Handler {
	r := prometheus.NewRegistry()
	r.MustRegister(newCollector(c), newAPICollector(&c.front), newCertificateCollector(c), collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	r.MustRegister(prometheus.CollectorFunc(c.driverMetrics))
	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(r, promhttp.HandlerOpts{}))
	r.MustRegister(prometheus.CollectorFunc(c.consoleMetrics))
	if c.cfg.Sensors.Wanted() {
		r.MustRegister(c.sensorCounters()...)
		mux.HandleFunc("/metrics/sensors", func(w http.ResponseWriter, q *http.Request) { c.sensors.Load().ServeHTTP(w, q) })
	}
	return mux
}
