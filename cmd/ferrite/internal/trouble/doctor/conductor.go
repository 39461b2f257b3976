// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

const areaConductor doctor.Area = "conductor"

// conductor asks the running conductor, if there is one.
func (e *examination) conductor() {
	began := time.Now()
	status, body, err := e.api.get(e.ctx, "/readyz")
	took := time.Since(began)
	where := e.api.Base.String()
	word, ailment, _ := strings.Cut(strings.TrimSpace(string(body)), ", but ")
	switch {
	case err != nil:
		e.absent(where, err)
		return
	case status == http.StatusOK && word == "ready":
		e.up = true
		e.readMetrics()
		if ailment == "" {
			e.add(areaConductor.OK("ready", "%s answers in %s", where, took.Round(10*time.Microsecond)))
		} else {
			e.add(areaConductor.Warn("ready", where+" is ready, but "+e.quote(ailment), "a conductor without trouble", e.unlessTroubled("see the findings about its disk")))
		}
	case status == http.StatusServiceUnavailable:
		e.up = true
		e.readMetrics()
		do := "see the conductor's log; this is normal while it starts, stops or has no quorum"
		if strings.Contains(string(body), "waits for ") {
			do = "start the others, or fix their disks or the network to them; this conductor then resumes automatically"
		}
		e.add(areaConductor.Fail("ready", where+" is not ready: "+e.quote(string(body)), "200 of /readyz", e.unlessTroubled(do)))
	default:
		e.add(areaConductor.Fail("ready", fmt.Sprintf("%s answers /readyz with %d: it is not a conductor", where, status), "a conductor's API", "correct --api, or stop what holds the port"))
		return
	}
	if e.pid == 0 && e.api.derived {
		if p := doctor.Look(e.cfg.APIListen); strings.HasPrefix(p.Command, "ferrite") {
			e.pid = p.PID
			e.known = knownSecrets(e) // with those of that process
			e.add(areaConductor.Warn("data folder", fmt.Sprintf("the conductor (process %d) does not use %s", e.pid, e.cfg.DataDir), "the data folder of the conductor that runs", "give doctor the same --config, flags and environment"))
		}
	}
	e.figures()
	e.readings()
	e.members()
	var s client.Cluster
	_, _ = e.api.json(e.ctx, "/v1/x/cluster", &s) // readings reports a missing login
	e.troubles(s.Members)
	e.quorum(s)
	e.sharedBootURL(s.Members)
	if s.Version != nil {
		e.add(areaConductor.OK("cluster version", "%s", cmdutil.DescribeVersion(s.Version)))
	}
	e.doubt(s)
	e.teardownLimit()
	e.nodes()
}

// absent reports the findings for a conductor that does not respond.
func (e *examination) absent(where string, err error) {
	switch {
	case e.pid != 0 && e.api.derived:
		e.add(areaConductor.Fail("ready", fmt.Sprintf("process %d uses %s, but %s does not answer: %v", e.pid, e.cfg.DataDir, where, err), "an API that answers", "give doctor the conductor's settings; if they are these, see its log"))
	case errors.Is(err, syscall.ECONNREFUSED):
		e.add(areaConductor.Warn("ready", "no conductor runs at "+where+": the checks that need it are skipped", "a conductor that runs", "\"systemctl start ferrite\", \"ferrite serve\", or pass --api"))
	default:
		e.add(areaConductor.Fail("ready", where+": "+err.Error(), "an API that answers", "correct --api, or check the network and the certificate (--ca-file)"))
	}
}

func clip(s string) string {
	s = strings.TrimSpace(s)
	if len(s) > 300 {
		return s[:300] + "..."
	}
	return s
}

// quote prepares a text of the conductor for a finding.
func (e *examination) quote(s string) string { return clip(e.known.Answer(s)) }

// reason extracts the message from a JSON error response.
func (e *examination) reason(body []byte) string {
	text, _ := cmdutil.Fault(body)
	return e.quote(cmp.Or(text, string(body)))
}

// members checks which conductors are serving.
func (e *examination) members() {
	var doc struct{ Conductors []client.Conductor }
	if status, err := e.api.json(e.ctx, "/v1/conductors", &doc); err != nil {
		if status != http.StatusUnauthorized { // already reported
			e.add(areaConductor.Warn("members", err.Error(), "the list of conductors", "check the conductor's log"))
		}
		return
	}
	var alive, dead []string
	for _, c := range doc.Conductors {
		if c.Alive {
			alive = append(alive, c.Hostname)
		} else {
			dead = append(dead, c.Hostname)
		}
	}
	found := fmt.Sprintf("%d alive: %s", len(alive), hostrange.Fold(alive))
	if len(dead) > 0 {
		e.add(areaConductor.Warn("members", found+"; not alive: "+hostrange.Fold(dead), "all that are registered", `start them again, or remove them permanently: "ferrite cluster evict NAME"`))
		return
	}
	e.add(areaConductor.OK("members", "%s", found))
}

// quorum reports how many conductors may fail, and the warnings of "ferrite cluster members".
func (e *examination) quorum(s client.Cluster) {
	if len(s.Members) < 2 || !s.Quorum {
		return // readings reports a missing login or quorum
	}
	const do = "see \"ferrite cluster members\""
	if s.Survives == 0 {
		e.add(areaConductor.Warn("quorum", s.Advice, "a voter to spare", do))
	} else {
		e.add(areaConductor.OK("quorum", "%s", s.Advice))
	}
	for _, warning := range s.Warnings {
		repeats := func(m client.Member) bool { return m.Trouble != nil && strings.Contains(warning, m.Trouble.Cause) }
		if !slices.ContainsFunc(s.Members, repeats) {
			e.add(areaConductor.Warn("cluster", warning, "no warning", do))
		}
	}
}

// tooLong is how old an operation may be: the longest timeout of a phase is 10 minutes by default.
const tooLong = 30 * time.Minute

// nodes checks the states of all nodes.
func (e *examination) nodes() {
	status, body, err := e.api.get(e.ctx, "/v1/x/summary")
	if err == nil && status == http.StatusOK {
		f := &fleetSummary{raw: body}
		if err = json.Unmarshal(body, f); err == nil {
			e.fleet = f
		}
	}
	switch {
	case e.fleet != nil:
	case err != nil:
		e.add(areaConductor.Warn("nodes", err.Error(), "their states", "check the conductor's log"))
		return
	case status == http.StatusUnauthorized:
		return // already reported
	case status == http.StatusNotFound:
		e.add(areaConductor.Warn("nodes", "this conductor's version does not report them", "a newer one", `restart the conductor to use the new binary; for a cluster, follow docs/guides/UPGRADE.md`))
		return
	case status == http.StatusServiceUnavailable:
		e.add(areaConductor.Warn("nodes", fmt.Sprintf("%d: %s", status, e.reason(body)), "their states", e.unlessTroubled(quorumNeeded)))
		return
	default:
		e.add(areaConductor.Warn("nodes", fmt.Sprintf("%d: %s", status, e.reason(body)), "their states", "ask on the conductor's own machine, or sign in"))
		return
	}
	f := e.fleet
	e.add(areaConductor.OK("nodes", "%d; power: %s; provisioning: %s", f.Nodes, countsText(f.Power), countsText(f.Provision)))
	faults := maps.Clone(f.Maintenance)
	delete(faults, "none")
	if len(faults) > 0 {
		e.add(areaConductor.Warn("maintenance", fmt.Sprintf("%s, by users: %d; like %s", countsText(faults), f.Maintenance["none"], names(f.Faults)), "no node with a fault",
			"see the causes: \"ferrite node list --maintenance --fields name,fault,last_error\"; only a power failure ends by itself, when the BMC answers"))
	} else {
		e.add(areaConductor.OK("maintenance", "no node with a fault, %d by users", f.Maintenance["none"]))
	}
	if f.Quarantined > 0 {
		e.add(areaConductor.Fail("quarantine", fmt.Sprintf("%d: %s; the first because of: %s", f.Quarantined, names(f.Quarantine), e.quote(f.Quarantine[0].Why)), "none: a bug caused the quarantine",
			"keep the log and report it (ferrite support-bundle); \"ferrite node release NODE --allow unknown-state\" puts a node back"))
	} else {
		e.add(areaConductor.OK("quarantine", "no node"))
	}
	e.operations()
}

func (e *examination) operations() {
	f := e.fleet
	if f.FirmwareWork > 0 {
		found := fmt.Sprintf("under way on %s: %s", prose.Count(f.FirmwareWork, "node"), names(f.FirmwareNodes))
		e.add(areaConductor.Warn("firmware work", found, "its end before anybody touches these machines",
			`Do not cut the power. "ferrite node show NODE" says what the BMC is doing`))
	}
	if f.FirmwareWork > 0 && f.Operations == 0 { // a flow holds no lock while it waits for the BMC
		return
	}
	if f.Oldest == nil || f.Oldest.Since == nil {
		e.add(areaConductor.OK("operations", "%d under way", f.Operations))
		return
	}
	age := time.Since(*f.Oldest.Since).Round(time.Second)
	found := fmt.Sprintf("%d under way, the oldest (%s of %s) for %s", f.Operations, f.Oldest.Verb, cmp.Or(f.Oldest.Name, f.Oldest.Node), age)
	if age > tooLong {
		e.add(areaConductor.Warn("operations", found, tooLong.String()+" at most", "\"ferrite node show "+cmp.Or(f.Oldest.Name, f.Oldest.Node)+"\" shows what it is waiting for; \"ferrite node release NODE --allow unknown-state\" ends it"))
		return
	}
	e.add(areaConductor.OK("operations", "%s", found))
}

// countsText is "3 active, 2 manageable", the most first.
func countsText(counts map[string]int) string {
	keys := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(keys, func(a, b string) int { return cmp.Compare(counts[b], counts[a]) })
	parts := make([]string, len(keys))
	for i, k := range keys {
		parts[i] = fmt.Sprintf("%d %s", counts[k], cmp.Or(k, "unknown"))
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

// names folds the names of nodes.
func names(nodes []troubledNode) string {
	var all []string
	for _, n := range nodes {
		all = append(all, cmp.Or(n.Name, n.Node))
	}
	return hostrange.Fold(all)
}
