// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"bytes"
	"fmt"
	"math"
	"net/http"
	"time"

	"ferrite/internal/host/doctor"
)

// readMetrics fetches /metrics.
func (e *examination) readMetrics() {
	status, body, err := e.api.get(e.ctx, "/metrics")
	if err == nil && status == http.StatusOK {
		e.metrics, err = doctor.ReadMetrics(bytes.NewReader(body))
	}
	if err != nil || e.metrics == nil {
		e.add(areaConductor.Warn("figures", fmt.Sprintf("/metrics: %d %v", status, err), "the conductor's metrics", "check the log"))
	}
}

// figures checks the values in /metrics.
func (e *examination) figures() {
	m := e.metrics
	if m == nil {
		return
	}
	running, name := m.Label("conductor_info", "version"), m.Label("conductor_info", "name")
	if running == e.version {
		e.add(areaConductor.OK("version", "%s is %s, as this binary", name, running))
	} else {
		e.add(areaConductor.Warn("version", fmt.Sprintf("%s is %s, this binary is %s", name, running, e.version), "the same", `restart the conductor to use the new binary; for a cluster, follow docs/guides/UPGRADE.md`))
	}
	if e.valid && e.api.derived && name != e.cfg.Name {
		e.add(areaConductor.Warn("settings", fmt.Sprintf("the conductor is %q, by these settings it would be %q", name, e.cfg.Name), "the settings of the conductor that runs", "give doctor the same --config, flags and environment"))
	}
	e.programs()
	e.backlog()
	e.powerSync()
	e.failedReadings()
	e.healthLag()
	e.commitBacklog()
	e.replica()
	e.rates()
	for _, r := range figureRows {
		if n := m.Count(r.series); n > 0 {
			f := areaConductor.Warn(r.check, fmt.Sprintf(r.found, n), "none", r.do)
			if r.grave {
				f.Status = doctor.Fail
			}
			e.add(f)
		}
	}
}

// programs checks the driver programs that the conductor runs.
func (e *examination) programs() {
	const (
		check, wanted = "driver program", "a program that keeps running"
		do            = "correct it in drivers_dir; the conductor restarts it, and logs the cause (docs/guides/DRIVERS.md)"
	)
	for _, name := range e.metrics.Labels("conductor_driver_up", "driver") {
		failures := e.metrics.Count("conductor_driver_failures_total", "driver", name)
		switch {
		case e.metrics.Count("conductor_driver_up", "driver", name) == 0:
			e.add(areaConductor.Fail(check, name+" does not run, so its machines are neither read nor switched", wanted, do))
		case failures > 0:
			e.add(areaConductor.Warn(check, fmt.Sprintf("%s runs, but has failed (restarts: %d)", name, failures), wanted, do))
		default:
			e.add(areaConductor.OK(check, "%s runs", name))
		}
	}
}

// figureRows are counts that should be 0.
var figureRows = []struct {
	check, series, found, do string
	grave                    bool
}{
	{"disk", "conductor_disk_low", "changes are refused for lack of disk space (%d)", "make room in the data folder's file system; the conductor recovers automatically", true},
	{"log output", "conductor_log_delay_seconds", "blocked for %d s: lines wait in memory", "resume or restart what reads the conductor's log, such as journald", false},
	{"lost log lines", "conductor_log_dropped_total", "%d were dropped since the start", "check what reads the conductor's log; if that has ended, restart the conductor", false},
	{"lost audit lines", "conductor_log_audit_dropped_total", "%d were dropped since the start", "\"ferrite node timeline\" still shows the requests to each node", false},
	{"lost notifications", "conductor_notify_dropped_total", "%d were dropped from the full outbox since the start", "consumers must read the nodes again; raise outbox_max_mb", false},
	{"refused notifications", "conductor_notify_refused_total", "%d were too big for NATS since the start", "raise max_payload there", false},
	{"refused by RabbitMQ", "conductor_rabbitmq_refused_total", "%d notifications were too big since the start", "raise max_message_size there", false},
	{"overload", "conductor_requests_shed_total", "%d requests were refused since the start because too many waited", "check what clients do, then max_waiting_requests and the disk", false},
	{"own failures", "conductor_bmc_engine_failures_total", "%d failures of the IPMI engine's code since the start", "a bug: keep the log and report it (ferrite support-bundle)", false},
	{"network", "conductor_bmc_socket_errors_total", "%d errors of receiving from BMCs since the start", "check the log and \"ip -s link\"", false},
	{"subnets", "conductor_bmc_subnets_down", "%d subnets of BMCs fail as a whole: their nodes are frozen", "check switch, route and firewall; the log names them, and \"ferrite cluster members\" warns if other conductors reach them", true},
	{"own network", "conductor_bmc_subnets_lost", "this conductor has lost BMCs that others reach (subnets: %d)", "\"ferrite cluster members\" says what to check on this host, and whether its nodes have moved", true},
	{"BMC certificates", "conductor_bmc_certificates_due", "%d of this conductor's BMCs still answer, but need a new certificate", `renew them; "ferrite node problems" has the nodes and dates`, false},
	{
		"slow controllers", "conductor_redfish_slow_controllers",
		"Redfish controllers are too slow to have all their systems read in each interval (%d)",
		"raise sync_power_state_interval; the log names each controller and the interval that it needs", false,
	},
	{"shared BMCs", "conductor_bmc_shared_nodes", "%d nodes have the BMC address of another", "correct driver_info: operations on one drive the other too", false},
}

// backlog checks the backlog of unpublished notifications.
func (e *examination) backlog() {
	const long = 60
	waiting, lag := e.metrics.Count("conductor_notify_outbox"), e.metrics.Count("conductor_notify_lag_seconds")
	up, _ := e.metrics.Value("conductor_notify_up")
	publishes, publisher := e.metrics.Value("conductor_notify_publisher")
	found := fmt.Sprintf("%d events wait for NATS or Nova", waiting)
	if e.metrics.Count("conductor_rabbitmq_backlog") > 0 {
		found = fmt.Sprintf("%d events wait for NATS, RabbitMQ or Nova", waiting)
	}
	if publisher && publishes == 0 {
		found += "; another conductor, the leader of the log, publishes them"
	}
	switch {
	case publishes == 1 && up == 0 && waiting > 0:
		e.add(areaConductor.Fail("outbox", found+", and NATS confirms nothing", "NATS to confirm what it is given", "check NATS and nats_url; operations continue meanwhile"))
	case lag > long:
		e.add(areaConductor.Warn("outbox", fmt.Sprintf("%s, for %d s", found, lag), "an outbox that empties", "check NATS and Nova"))
	default:
		e.add(areaConductor.OK("outbox", "%s", found))
	}
}

// seconds formats a histogram bound for display.
func seconds(s float64) string {
	if math.IsInf(s, 1) {
		return "longer than is counted"
	}
	return time.Duration(s * float64(time.Second)).String()
}

// replica checks the raft log: its leader, this replica's lag, and how many members may fail.
func (e *examination) replica() {
	m := e.metrics
	voters, known := m.Value("conductor_raft_voters")
	if !known {
		return
	}
	lag, silence := m.Count("conductor_raft_lag_entries"), m.Count("conductor_raft_contact_age_seconds")
	role := "follows"
	if m.Count("conductor_raft_leader") == 1 {
		role = "leads"
	}
	found := fmt.Sprintf("%s in term %d, %d entries behind, leader heard %d s ago; %d of %d members vote", role, m.Count("conductor_raft_term"), lag, silence, int(voters), m.Count("conductor_raft_members"))
	switch {
	case silence > 30:
		e.add(areaConductor.Fail("replica", found, "contact with a leader", e.unlessTroubled("start the other conductors, or check the network to them (raft_listen)")))
	case lag > 10_000 || silence > 5:
		e.add(areaConductor.Warn("replica", found, "a copy that keeps up with its leader", "check the disk and the network between conductors"))
	case int(voters) == 2:
		e.add(areaConductor.Warn("replica", found, "an odd number of voters: of two, none may be lost", "add a third conductor"))
	default:
		e.add(areaConductor.OK("replica", "%s", found))
	}
}

const quorumNeeded = "without a quorum of the conductors nothing is confirmed: start the others, or fix the network to them"

// readings times a read that the log's leader has confirmed: the minimum latency for a client (R1).
func (e *examination) readings() {
	began := time.Now()
	status, body, err := e.api.get(e.ctx, "/v1/nodes?limit=1&fields=uuid")
	took := time.Since(began)
	switch {
	case err != nil:
		e.add(areaConductor.Fail("log", err.Error(), "a read that the log confirms", "check the conductor's log"))
	case status == http.StatusUnauthorized:
		e.add(areaConductor.Warn("log", "the API requires a login", "a user of the API", "--user and --password-file, or FERRITE_API_USER and FERRITE_API_PASSWORD"))
	case status != http.StatusOK:
		e.add(areaConductor.Fail("log", fmt.Sprintf("a read is answered with %d: %s", status, e.reason(body)), "a read that the log confirms", e.unlessTroubled(quorumNeeded)))
	case e.api.stale != "":
		e.add(areaConductor.Fail("log", "a read is answered by what was known "+e.api.stale+" s ago, and so is what follows", "a read that the log confirms", e.unlessTroubled(quorumNeeded)))
	case took > time.Second:
		e.add(areaConductor.Warn("log", fmt.Sprintf("a confirmed read took %s: this replica is behind, or busy", took.Round(time.Millisecond)), "less than a second", "check the disk and the network between conductors"))
	default:
		e.add(areaConductor.OK("log", "a confirmed read took %s", took.Round(10*time.Microsecond)))
	}
}
