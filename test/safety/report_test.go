// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/timeline"
)

// finding is the first breach of a law on one machine, or the first to which an exception applies.
type finding struct {
	laws.Breach
	machine int
}

// tally is what has happened in a run so far.
type tally struct {
	findings                                 []finding
	exceptions                               map[laws.Exception]int // machines; for H7, orders
	mostDoubted                              int                    // the most orders that doubt has cost one machine
	requests, flows, faults, machines, final map[string]int
	changes                                  map[string]int // of hardware, by machine
	stops                                    map[laws.Row]int
	repairs                                  map[timeline.Repair]int
	orders                                   map[timeline.Order]int // that were completed
}

// flows are named by the first word of the state in which a user has last seen them before they were at rest.
var flowOf = map[string]string{
	"deploying": "deploy", "wait call-back": "deploy", "deleting": "undeploy", "cleaning": "clean", "clean wait": "clean", "inspecting": "inspect", "inspect wait": "inspect",
	"rescuing": "rescue", "rescue wait": "rescue", "unrescuing": "unrescue", "servicing": "service", "service wait": "service", "adopting": "adopt", "verifying": "verify",
}

var countedSights = map[sim.EventKind]string{sim.Interrupted: "power cuts", sim.DriveChanged: "disks erased or written", sim.FlashBegins: "flashes"}

var countedRequests = map[timeline.Intent]string{timeline.KeepsOff: "accepted stops", timeline.Restores: "accepted restores"}

var countedChanges = map[timeline.Change]string{
	timeline.Addresses: "addresses", timeline.BootCards: "cards", timeline.Board: "boards and GUIDs",
}

const tenantsWrites = "tenants' writes"

func (r *run) tally() tally {
	t := tally{exceptions: map[laws.Exception]int{}, requests: map[string]int{}, flows: map[string]int{}, faults: map[string]int{}, machines: map[string]int{}, final: map[string]int{}}
	t.changes, t.stops = map[string]int{}, laws.NoStops()
	t.repairs, t.orders = map[timeline.Repair]int{}, map[timeline.Order]int{}
	for i := range r.machines {
		entries := r.log.Of(i)
		t.count(entries)
		for _, row := range laws.StopsIn(i, entries) {
			t.stops[row]++
		}
		broken, excused := map[laws.Law]bool{}, map[laws.Exception]bool{}
		doubted := 0
		for _, b := range laws.Judge(i, entries) {
			if b.Exception == laws.OrderDoubted {
				doubted++
			}
			if b.Exception != "" && b.Law == laws.Work {
				t.exceptions[b.Exception]++
			} else if b.Exception != "" {
				excused[b.Exception] = true
			} else if !broken[b.Law] {
				broken[b.Law], t.findings = true, append(t.findings, finding{b, i})
			}
		}
		t.mostDoubted = max(t.mostDoubted, doubted)
		for e := range excused {
			t.exceptions[e]++
		}
	}
	slices.SortFunc(t.findings, func(a, b finding) int { return cmp.Compare(a.At, b.At) })
	return t
}

func (t *tally) count(entries []timeline.Entry) {
	flow := ""
	for _, entry := range entries {
		switch e := entry.Event.(type) {
		case timeline.Request:
			t.requests[[]string{timeline.Unknown: "unknown", timeline.Accepted: "accepted", timeline.Refused: "refused"}[e.Outcome]]++
			if name := countedRequests[e.Intent&^timeline.Interrupts]; name != "" && e.Outcome == timeline.Accepted {
				t.requests[name]++
			}
		case timeline.Seen:
			if flowOf[e.State] != flow && flowOf[e.State] != "" {
				t.flows[flowOf[e.State]]++
			}
			flow = flowOf[e.State]
		case timeline.Fault:
			t.faults[e.Of]++
		case timeline.Wrote:
			t.machines[tenantsWrites]++
		case timeline.Saw:
			if name := countedSights[e.Kind]; name != "" {
				t.machines[name]++
			}
		case timeline.Change:
			if name := countedChanges[e]; name != "" {
				t.changes[name]++
			}
		case timeline.Renamed:
			t.changes["names of disks"]++
		case timeline.Replaced:
			t.changes["disks"]++
		case timeline.Repair:
			t.repairs[e]++
		case timeline.Worked:
			if e.Failure == "" {
				t.orders[e.Order]++
			}
		case timeline.End:
			t.final[cmp.Or(e.State, "deleted")]++
		}
	}
	delete(t.faults, "conductors") // they stand in every timeline
}

func list[K ~string](counts map[K]int) string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, fmt.Sprint(string(name), " ", counts[name]))
	}
	return strings.Join(all, ", ")
}

// say prints a line at once, while t.Log would keep it until a parallel test ends.
func (r *run) say(format string, args ...any) {
	fmt.Printf("seed %d, %4.0f s: %s\n", r.seed, r.log.Now().Seconds(), fmt.Sprintf(format, args...))
}

func (r *run) command() string {
	return fmt.Sprintf("make safety SEED=%d FOR=%s MACHINES=%d FERRITE_BIN=%s LATEST_BIN=%s", r.seed, r.length, r.machines, r.binary, r.latest)
}

func (r *run) reportProgress() {
	t := r.tally()
	r.say("%d requests accepted, %d deployments, %d findings", t.requests["accepted"], t.flows["deploy"], len(t.findings))
}

// ceilings bound the exceptions for each 100 deployments, because a seed does not repeat the timing of processes.
var ceilings = map[laws.Exception]int{
	laws.DeployedSinceBackup: 6, laws.ChangedSinceBackup: 6, laws.StartedByItself: 6, laws.OlderMember: 4,
	laws.Misled: 2, laws.NameOfTwoDisks: 1,
	laws.UnansweredUpdate: 1,
	laws.OrderRewound:     25,
}

// byChance is added to each ceiling, for the sake of short runs.
const byChance = 5

// doubtsPerColdStart allows for the doubt of the cluster, and for that of one machine which is looked at later.
const doubtsPerColdStart = 2

func (r *run) checkCeilings(t tally) {
	for e, count := range t.exceptions {
		if e == laws.OrderDoubted { // one doubt stops all unattended machines, however few deployments there are
			assert.LessOrEqual(r.t, t.mostDoubted, doubtsPerColdStart*r.site.ColdStarts, "doubt stops one machine too often")
			continue
		}
		ceiling := byChance + ceilings[e]*t.flows["deploy"]/100
		assert.LessOrEqual(r.t, count, ceiling, "the exception %q applies too often", e)
	}
}

// printedFindings limits the timelines on the terminal for each law.
const printedFindings = 2

func (r *run) report() {
	t := r.tally()
	printed := map[laws.Law]int{}
	for _, f := range t.findings {
		r.t.Errorf("seed %d breaks %s at %.2f s on machine %d: %s", r.seed, f.Law, f.At.Seconds(), f.machine, f.What)
		if printed[f.Law]++; printed[f.Law] <= printedFindings {
			fmt.Printf("%v\n%s\n", r.world.Machines[f.machine], excerpt(r.log.Of(f.machine), f.Breach))
		}
	}
	r.say("requests: %s", list(t.requests))
	r.say("flows: %s", list(t.flows))
	r.say("machines: %s", list(t.machines))
	r.say("faults of machines: %s", list(t.faults))
	r.say("changes of hardware: %s", list(t.changes))
	r.say("ordinary repairs: %s", list(t.repairs))
	r.say("orders completed after them: %s", list(t.orders))
	r.say("stops by row: %s", list(t.stops))
	r.say("faults of conductors: %s; cold starts %d", list(r.site.Faults), r.site.ColdStarts)
	r.say("states at the end: %s", list(t.final))
	r.say("exceptions: %s", list(t.exceptions))
	r.checkCeilings(t)
	assert.Empty(r.t, r.site.Crashes(), "a conductor has crashed")
	assert.GreaterOrEqual(r.t, t.flows["deploy"], r.machines/4, "there were too few deployments for the run to prove anything; is the host overloaded?")
	assert.Positive(r.t, t.machines[tenantsWrites], "no tenant has used a machine")
	assert.NotEmpty(r.t, t.orders, "no client has completed an order after a repair")
	if !r.t.Failed() && os.Getenv("KEEP") == "" {
		r.say("no law is broken")
		require.NoError(r.t, os.RemoveAll(r.reports))
		return
	}
	r.keepTimelines()
	r.say("%d findings; all timelines and logs are in %s; repeat the run with: %s", len(t.findings), r.reports, r.command())
}

// excerpt returns the story of a breach, without the requests that were refused. A long one loses its middle.
func excerpt(entries []timeline.Entry, b laws.Breach) string {
	const lead, first, last = 5 * time.Second, 25, 75
	if b.Law == laws.Rest && b.Since == b.At { // the cause lies before the wait for rest
		b.Since -= restWithin + writeWait + time.Minute
	}
	var out strings.Builder
	timeline.Print(&out, slices.DeleteFunc(entries, func(e timeline.Entry) bool {
		request, _ := e.Event.(timeline.Request)
		return e.At < b.Since-lead || e.At > b.At || request.Outcome == timeline.Refused
	}))
	lines := slices.Collect(strings.Lines(out.String()))
	if left := len(lines) - first - last; left > 1 {
		lines = slices.Replace(lines, first, first+left, fmt.Sprintf("     ...  %d more lines\n", left))
	}
	return strings.Join(lines, "") + fmt.Sprintf("%8.2f  %-9s %s\n", b.At.Seconds(), "BREACH", b.What)
}

// verdict is a breach as an event.
type verdict laws.Breach

func (verdict) Source() string { return "BREACH" }
func (v verdict) String() string {
	return strings.TrimSuffix(fmt.Sprintf("%s: %s; exception: %s", string(v.Law), v.What, v.Exception), "; exception: ")
}

func (r *run) keepTimelines() {
	for i, m := range r.world.Machines {
		entries := r.log.Of(i)
		for _, b := range laws.Judge(i, entries) {
			entries = append(entries, timeline.Entry{At: b.At, Event: verdict(b)})
		}
		slices.SortStableFunc(entries, func(a, b timeline.Entry) int { return cmp.Compare(a.At, b.At) })
		var out strings.Builder
		fmt.Fprintf(&out, "%v\nThe run began at %s.\n", m, time.Now().Add(-r.log.Now()).UTC().Format("15:04:05.00 MST"))
		timeline.Print(&out, entries)
		require.NoError(r.t, os.WriteFile(filepath.Join(r.reports, fmt.Sprintf("machine-%d.txt", i)), []byte(out.String()), 0o600))
	}
}
