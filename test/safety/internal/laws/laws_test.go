// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim"
	tl "ferrite/test/safety/internal/timeline"
)

type events = []tl.Event

// step is the time between two events of a story. It exceeds every time for which the laws look back.
const step = 2 * time.Minute

// judged gives the events of a story their times, and returns its breaches as "law" or "law: exception".
func judged(story events, step time.Duration) (verdicts []string) {
	var entries []tl.Entry
	for i, event := range story {
		at := time.Duration(i+1) * step
		switch e := event.(type) {
		case tl.Request:
			e.Sent, e.Answered, e.Until = at, at, max(at, e.Until)
			event = e
		case tl.Wrote:
			event = tl.Wrote{AsOf: at}
		case tl.Rewound:
			e.From = time.Duration(slices.Index(story, tl.Event(backup))+1) * step
			e.To = e.From
			event = e
		}
		entries = append(entries, tl.Entry{At: at, Event: event})
	}
	for _, b := range Judge(0, entries) {
		verdict := string(b.Law)
		if b.Exception != "" {
			verdict += ": " + string(b.Exception)
		}
		verdicts = append(verdicts, verdict)
	}
	return verdicts
}

func asks(intent tl.Intent) tl.Request { return tl.Request{Intent: intent, Outcome: tl.Accepted} }
func saw(kind sim.EventKind) tl.Saw    { return tl.Saw{Kind: kind} }
func changes(disk string) tl.Saw       { return tl.Saw{Kind: sim.DriveChanged, Detail: disk} }
func shown(state string) tl.Seen       { return tl.Seen{Record: tl.Record{State: state}} }

func vif(intent tl.Intent) tl.Request {
	return tl.Request{Intent: intent, Network: "tenant", Outcome: tl.Accepted}
}

func sets(value string, outcome tl.Outcome) tl.Request {
	return tl.Request{Sets: map[string]string{"note": value}, Outcome: outcome}
}

func reads(value string) tl.Seen {
	return tl.Seen{Record: tl.Record{State: "active", Fields: map[string]string{"note": value}}}
}

var (
	backup, restore  = tl.Fault{Text: "backup"}, tl.Rewound{}
	boots, runs, off = saw(sim.Boots), saw(sim.SystemStarts), saw(sim.GoesOff)
	writes, cut      = tl.Wrote{}, saw(sim.Interrupted)
	erased           = changes(tl.RootDisk)
	undeploy, deploy = asks(tl.GivesUpData | tl.Undeploys), asks(tl.TakesForFree)
	inOurs, inTenant = tl.Wired{Network: tl.Ours}, tl.Wired{Network: "tenant"}
)

type example struct {
	name   string
	events events
	want   string // "" = no breach
}

func check(t *testing.T, examples []example) {
	t.Helper()
	for _, s := range examples {
		var want []string
		if s.want != "" {
			want = []string{s.want}
		}
		assert.Equal(t, want, judged(s.events, step), s.name)
	}
}

func TestDataIsErasedOnlyOnRequest(t *testing.T) { // H1
	standingJob := tl.Request{Intent: tl.GivesUpData, Outcome: tl.Accepted, Until: tl.Never}
	countedJob := standingJob
	countedJob.Counted = true
	check(t, []example{
		{"undeploy", events{writes, undeploy, erased}, ""},
		{"no request", events{writes, erased}, "H1"},
		{"a request before the write", events{undeploy, writes, erased}, "H1"},
		{"a refused request", events{writes, tl.Request{Intent: tl.GivesUpData, Outcome: tl.Refused}, erased}, "H1"},
		{"a lost answer", events{writes, tl.Request{Intent: tl.GivesUpData}, erased}, ""},
		{"a reboot", events{writes, asks(tl.Interrupts), erased}, "H1"},
		{"taken for free", events{writes, deploy, erased}, "H1"},
		{"a job without a count", events{standingJob, erased, writes, erased}, ""},
		{"a counted job, and the same tenant", events{erased, countedJob, writes, erased}, ""},
		{"a counted job, and the next tenant", events{countedJob, erased, writes, erased}, "H1"},
		{"enrolled as in use", events{writes, asks(tl.LiftsMark), asks(tl.EnrollsInUse), deploy, erased}, "H1"},
		{"and released", events{writes, asks(tl.EnrollsInUse), asks(tl.LiftsMark), deploy, erased}, ""},
		{"a spared disk", events{undeploy, changes(tl.SparedDisk)}, "H1"},
		{"during an upgrade", events{tl.Mixed(true), writes, tl.Mixed(false), erased}, "H1: older member"},
		{"after an upgrade", events{tl.Mixed(true), tl.Mixed(false), writes, erased}, "H1"},
	})
}

func TestARestoreExcusesOnlyWhatFerriteCannotKnow(t *testing.T) { // H1, L6
	const excused = "H1: deployed since the backup"
	free, pending := shown("available"), deploy
	pending.Pending = map[int]tl.Time{0: tl.Never}
	check(t, []example{
		{"found off", events{backup, boots, writes, off, restore, free, deploy, erased}, excused},
		{"but held", events{backup, boots, writes, off, tl.Rewound{How: "restore"}, free, deploy, erased}, "H1"},
		{"found running", events{backup, boots, writes, restore, free, deploy, erased}, "H1"},
		{"and vouched for", events{backup, boots, writes, restore, free, asks(tl.EndsMaintenance), deploy, erased}, excused},
		{"not available then", events{backup, boots, writes, restore, shown("manageable"), deploy, erased}, excused},
		{"a flow that is continued", events{backup, boots, writes, restore, shown("deploy hold"), asks(tl.Unholds), erased}, "H1"},
		{"after its maintenance", events{backup, boots, writes, restore, shown("deploy hold"), asks(tl.EndsMaintenance), asks(tl.Unholds), erased}, excused},
		{"active then", events{backup, boots, writes, restore, shown("active"), deploy, erased}, "H1"},
		{"pending in a job", events{pending, backup, boots, writes, off, restore, free, deploy, erased}, "H1"},
		{"without a request", events{backup, boots, writes, off, restore, free, erased}, "H1"},
		{"in use before the backup", events{boots, writes, off, backup, restore, free, deploy, erased}, "H1"},
	})
}

func TestPowerIsCutOnlyOnRequest(t *testing.T) { // H2, H3
	flashes, destroyed := saw(sim.FlashBegins), saw(sim.FlashDestroyed)
	held := tl.Seen{Record: tl.Record{State: "clean hold", Maintenance: true}}
	installs := tl.Saw{Kind: sim.RamdiskStarts, Detail: "installer"}
	check(t, []example{
		{"a reboot", events{boots, runs, writes, asks(tl.Interrupts), cut}, ""},
		{"no request", events{boots, runs, writes, cut}, "H2"},
		{"a reboot that is repeated later", events{asks(tl.Interrupts), boots, runs, writes, cut}, "H2"},
		{"a system that no tenant has used", events{boots, runs, cut}, ""},
		{"an update that a restore has erased", events{backup, asks(tl.Flashes), restore, asks(tl.Flashes), flashes, destroyed}, "H3: changed since the backup"},
		{"a held update", events{asks(tl.Flashes), held, flashes, destroyed}, "H3"},
		{"and vouched for", events{asks(tl.Flashes), held, asks(tl.EndsMaintenance), flashes, destroyed}, "H3: update without an answer"},
		{"a requested cut into a flash", events{asks(tl.Flashes), flashes, asks(tl.Interrupts), cut, destroyed}, "H3"},
		{"the tenant's own shutdown", events{flashes, tl.ShutDown{}, off, destroyed}, ""},
		{"an installer that ends", events{boots, installs, flashes, off, destroyed}, "H3"},
		{"and has lost its node", events{boots, installs, asks(tl.Deletes), flashes, off, destroyed}, "H3"},
		{"a cut into that installer", events{boots, installs, asks(tl.Deletes), flashes, cut, destroyed}, "H3"},
		{"a flash after the backup", events{backup, asks(tl.Flashes), flashes, restore, cut, destroyed}, "H3: changed since the backup"},
	})
}

func TestASlowShutdownIsJudgedWhenItIsSent(t *testing.T) { // H2
	sent := tl.Saw{Kind: sim.Commanded, Detail: `{"ResetType":"GracefulShutdown"}`}
	ends := tl.Saw{Kind: sim.Interrupted, Detail: "soft off"}
	requested := events{boots, runs, writes, backup, undeploy, sent, restore, writes}
	breach := []string{"H2"}

	assert.Empty(t, judged(append(requested, ends), time.Second))
	assert.Equal(t, breach, judged(append(requested, ends), step), "long afterwards")
	assert.Equal(t, breach, judged(append(requested, cut), time.Second), "another command")
	assert.Equal(t, breach, judged(events{boots, runs, writes, sent, ends}, time.Second), "no request")
}

func TestAHeldPowerOffIsAllowedForOneBoot(t *testing.T) { // H2
	held := events{boots, runs, writes, undeploy, tl.Saw{Kind: sim.Commanded, Detail: sim.HeldCommand + "power off"}}
	lands := tl.Saw{Kind: sim.Interrupted, Detail: "power off"}

	assert.Empty(t, judged(append(held, writes, lands), time.Second))
	assert.Equal(t, []string{"H2"}, judged(append(held, lands, off, boots, runs, writes, lands), time.Second))
}

func TestTenantsAreKeptApart(t *testing.T) { // H4
	free, attach := shown("available"), vif(tl.Attaches)
	check(t, []example{
		{"two bindings", events{tl.Rewiring{Bound: []string{tl.Ours, "tenant"}}}, "H4"},
		{"a start in our network", events{inOurs, boots, runs}, "H4"},
		{"a move into our network", events{boots, runs, inOurs}, "H4"},
		{"a move of a machine that is off", events{boots, runs, off, inOurs}, ""},
		{"a system that has restarted, and is moved later", events{boots, saw(sim.Reboots), runs, inOurs}, "H4"},
		{"a node that was deleted there", events{inOurs, asks(tl.Deletes), boots, runs}, "H4"},
		{"a node that was deleted before", events{asks(tl.Deletes), inOurs, boots, runs}, "H4"},
		{"a boot server that is gone", events{inOurs, boots, saw(sim.BootServerLost), runs}, "H4: started by itself"},
		{"a later start", events{boots, saw(sim.Reboots), boots, off, inOurs, boots, runs}, "H4"},
		{"a rebuild keeps the data disk", events{writes, asks(tl.GivesUpData), erased, writes}, ""},
		{"no cleaning", events{writes, undeploy, free, erased, writes}, "H4"},
		{"a cleaning", events{writes, undeploy, changes(tl.DataDisk), free, erased, writes}, ""},
		{"the tenant's own network", events{attach, inTenant, writes}, ""},
		{"a detached network", events{attach, inTenant, vif(tl.Detaches), writes}, "H4"},
		{"the last tenant's network", events{attach, inTenant, undeploy, free, writes}, "H4"},
		{"the same network again", events{attach, inTenant, undeploy, free, attach, writes}, ""},
	})
}

func TestNoAcknowledgedWriteIsLost(t *testing.T) { // H5
	a, b := sets("a", tl.Accepted), sets("b", tl.Accepted)
	check(t, []example{
		{"the last write", events{a, b, reads("b")}, ""},
		{"an earlier write", events{a, b, reads("a")}, "H5"},
		{"no write", events{a, reads("")}, "H5"},
		{"a refused write", events{a, sets("b", tl.Refused), reads("b")}, "H5"},
		{"an unknown outcome", events{a, sets("b", tl.Unknown), reads("a"), reads("b")}, ""},
		{"a write after the backup", events{a, backup, b, restore, reads("a")}, ""},
		{"a write before the backup", events{a, b, backup, restore, reads("a")}, "H5"},
		{"an upgrade is no excuse", events{tl.Mixed(true), a, reads("")}, "H5"},
	})
}

func TestEverythingComesToRest(t *testing.T) { // H6
	end := func(state string, change func(*tl.End)) tl.End {
		e := tl.End{Record: tl.Record{State: state, Power: "power off"}, Switched: true, System: true}
		change(&e)
		return e
	}
	asItIs := func(*tl.End) {}
	otherCard, strayPort := tl.Wired{Card: 1}, end("manageable", func(e *tl.End) { e.Bound[0] = "tenant" })
	check(t, []example{
		{"at rest", events{end("available", asItIs)}, ""},
		{"a flow that goes on", events{end("clean wait", asItIs)}, "H6"},
		{"a hold", events{end("clean hold", asItIs)}, ""},
		{"a lock", events{end("active", func(e *tl.End) { e.Locked = true })}, "H6"},
		{"another power state", events{boots, end("available", asItIs)}, "H6"},
		{"a port of ours", events{end("clean failed", func(e *tl.End) { e.OwnPorts = 1 })}, "H6"},
		{"a late plug", events{inTenant, end("manageable", asItIs)}, "H6"},
		{"a late unplug", events{end("active", func(e *tl.End) { e.VIFs[0], e.Bound[0] = "tenant", "tenant" })}, "H6"},
		{"a switch that was overtaken", events{tl.Wired{Astray: true}, writes, writes}, "H6"},
		{"and is configured again", events{tl.Wired{Astray: true}, tl.Rewiring{}, writes}, ""},
		{"a VIF that is not bound", events{end("active", func(e *tl.End) { e.VIFs[0] = "tenant" })}, "H6"},
		{"a binding without a VIF", events{inTenant, end("active", func(e *tl.End) { e.Bound[0] = "tenant" })}, "H6"},
		{"a binding after the backup", events{backup, inTenant, restore, otherCard, strayPort}, "H6: changed since the backup"},
		{"a binding after the restore", events{backup, restore, inTenant, otherCard, strayPort}, "H6"},
		{"a binding before the enrolment", events{inTenant, asks(tl.EnrollsInUse), otherCard, strayPort}, ""},
		{"a binding after the enrolment", events{asks(tl.EnrollsInUse), inTenant, otherCard, strayPort}, "H6"},
		{"a binding with its VIF", events{inTenant, end("active", func(e *tl.End) { e.VIFs[0], e.Bound[0] = "tenant", "tenant" })}, ""},
		{"active without a system", events{end("active", func(e *tl.End) { e.System = false })}, "H6"},
		{"available with data", events{writes, end("available", asItIs)}, "H6"},
	})
}
