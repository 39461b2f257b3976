// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"ferrite/node"
)

var (
	supply = Fault{ID: "ps2", Kind: PowerSupply, Number: 2, Condition: InputLost, Severity: node.HealthCritical, Serial: "A1"}
	warm   = Fault{ID: "inlet", Kind: Temperature, Condition: TooHigh, Severity: node.HealthWarning}
	hot    = Fault{ID: "inlet", Kind: Temperature, Condition: TooHigh, Severity: node.HealthCritical}
	ecc    = Fault{ID: "dimm", Kind: Memory, Condition: Uncorrectable, Severity: node.HealthCritical}
)

// life is one machine over time, with a look each minute.
type life struct {
	Record
	seen    Sightings
	now     time.Time
	commits int
}

func newLife() *life {
	return &life{seen: Sightings{}, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
}

func (l *life) look(x Look) *life {
	l.now = l.now.Add(time.Minute)
	x.At, x.BMC = l.now, "bmc"
	if next, changed := l.After(x, l.seen, time.Minute); changed {
		l.Record, _ = Decode(next.Encode())
		l.commits++
	}
	return l
}

func (l *life) parts(faults ...Fault) *life {
	return l.look(Look{Signs: Heard, Findings: &Findings{Faults: faults, Parts: map[string]bool{"ps2": true, "inlet": true}}})
}

func (l *life) log(n News) *life {
	n.Position.Known = true
	return l.look(Look{News: &n})
}

func (l *life) list() string {
	var all []string
	for _, p := range l.OpenProblems() {
		all = append(all, p.Cause()+" "+p.Severity)
	}
	return strings.Join(all, "; ")
}

func (l *life) health() string {
	return BriefOf(l.Encode()).Health(&node.Node{ProvisionState: node.Active})
}

func anyProblem(Problem) bool { return true }

func TestAProblemBeginsAtOnceAndEndsWhenItsPartHasStayedWell(t *testing.T) {
	l := newLife()
	assert.Equal(t, Unknown, l.health())
	assert.Equal(t, node.HealthOK, l.parts().health())
	assert.Equal(t, Unknown, l.Brief().Health(&node.Node{Maintenance: true}), "nobody watches it")
	assert.Equal(t, "Power supply 2: input lost critical", l.parts(supply).list())
	began := l.now
	l.parts(supply).parts(supply)
	assert.Equal(t, 2, l.commits, "M2")
	assert.Equal(t, l.now, l.seen["sensors/ps2"].Last)
	assert.Equal(t, node.HealthCritical, l.parts().health())
	assert.Equal(t, node.HealthOK, l.parts().health())
	assert.Equal(t, []time.Time{began, began.Add(2 * time.Minute)}, []time.Time{l.Problems[0].FirstSeen, l.Problems[0].LastSeen})
	assert.Empty(t, l.seen)
}

func TestAPartThatWasNotReadIsNotWell(t *testing.T) {
	for name, found := range map[string]Findings{
		"no reading":       {Parts: map[string]bool{"ps2": false, "inlet": true}},
		"a partial list":   {Parts: map[string]bool{"inlet": true}, Partial: true},
		"nothing was read": {Partial: true},
	} {
		l := newLife().parts(supply).parts()
		for range 5 {
			l.look(Look{Findings: &found})
		}
		assert.Equal(t, node.HealthCritical, l.health(), name)
		assert.Equal(t, node.HealthCritical, l.parts().health(), "%s: the settling time begins again", name)
	}
	assert.Equal(t, Unknown, newLife().parts().look(Look{Findings: &Findings{Partial: true}}).health())
}

func TestAFlappingSensorCostsFewCommitsAndOneLine(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const hours = 4
		l, states := newLife(), rapid.SliceOfN(rapid.SampledFrom([][]Fault{nil, {warm}, {hot}}), 2, 12).Draw(t, "states")
		for minute := range hours * 60 {
			l.parts(states[minute%len(states)]...)
			require.LessOrEqual(t, len(l.Problems), 1)
		}
		require.LessOrEqual(t, l.commits, 8+2*hours)
	})
}

func TestASignIsListedUntilAPartExplainsIt(t *testing.T) {
	l := newLife().parts().look(Look{Signs: Heard | ReportsCritical})
	assert.Equal(t, "Machine: reports critical health critical", l.list())
	with := func(signs Signs, f Fault) string {
		return l.look(Look{Signs: Heard | signs, Findings: &Findings{Faults: []Fault{f}}}).list()
	}
	assert.Equal(t, "Machine: reports critical health critical; Temperature: too high warning", with(ReportsCritical, warm))
	assert.Equal(t, "Temperature: too high critical", with(ReportsCritical, hot))
	assert.Equal(t, "Temperature: too high critical; Chassis: open warning", with(CoolingFault|Intrusion, hot))
}

func TestAnAcknowledgementEndsWithNews(t *testing.T) {
	acknowledged := func(f Fault) *life {
		l := newLife().parts(f)
		l.Record, _ = l.Acknowledge(anyProblem, &Ack{Note: "ticket 7"})
		return l
	}
	other := supply
	other.Serial = "B2"
	assert.Empty(t, acknowledged(warm).parts().parts().parts(warm).Brief().Unheeded, "it flaps")
	assert.Equal(t, node.HealthCritical, acknowledged(warm).parts(hot).Brief().Unheeded, "it is worse")
	assert.Equal(t, node.HealthCritical, acknowledged(supply).parts(other).Brief().Unheeded, "the spare part is broken too")
	l := acknowledged(warm).parts().parts()
	l.now = l.now.Add(2 * time.Hour)
	assert.Equal(t, node.HealthWarning, l.parts(warm).Brief().Unheeded, "it is back")
}

func TestAClosedFaultIsUnknownUntilItIsReadAgain(t *testing.T) {
	l := newLife().parts(supply)
	l.Record, _ = l.Close(anyProblem, l.now)
	assert.Equal(t, Unknown, l.health())
	assert.Equal(t, node.HealthCritical, l.parts(supply).health())
}

func TestWhatEndsAProblemFromTheLog(t *testing.T) {
	logged := func() *life {
		return newLife().log(News{}).log(News{Entries: []Entry{{Fault: ecc, Lasting: true}, {Fault: supply}}})
	}
	assert.Equal(t, "Memory: uncorrectable error critical", logged().parts().parts().log(News{}).list())
	assert.Empty(t, logged().log(News{Cleared: true}).list())
	assert.Empty(t, logged().log(News{Entries: []Entry{{Fault: ecc, Lasting: true}, {Fault: ecc, Over: true}}}).list())
	assert.NotEmpty(t, logged().log(News{Cleared: true, Entries: []Entry{{Fault: ecc, Over: true}, {Fault: ecc, Lasting: true}}}).list())
	l := logged()
	l.now = l.now.Add(EntryLife / 2)
	l.log(News{Entries: []Entry{{Fault: ecc, Lasting: true}}})
	l.now = l.now.Add(EntryLife - time.Hour)
	assert.NotEmpty(t, l.log(News{}).list(), "it was repeated")
	l.now = l.now.Add(time.Hour)
	assert.Empty(t, l.log(News{}).list())
	assert.Equal(t, "Event log: full warning", l.log(News{Full: true}).list())
	commits := l.commits
	assert.Equal(t, commits, l.log(News{Full: true, Position: Position{Newest: "a harmless entry"}}).commits, "M2")
}

func TestMissingParts(t *testing.T) {
	disks := func(basis string, serials ...string) Look {
		return Look{Stock: &Inventory{Serial: "M1", Counts: map[Kind]Count{Disk: {basis, len(serials), serials}}}}
	}
	l := newLife().look(disks("agent", "a", "b"))
	assert.Empty(t, l.look(disks("agent", "a", "c")).list(), "one was exchanged")
	assert.Empty(t, l.look(disks("agent with RAID", "v")).look(disks("agent", "a", "c")).list())
	assert.Empty(t, l.look(Look{Stock: &Inventory{}}).list(), "they could not be listed")
	assert.Equal(t, "Disk: missing critical", l.look(disks("agent", "a")).list())
	assert.Equal(t, "c", l.Problems[0].Serial)
	assert.NotEmpty(t, l.look(disks("bmc", "a", "x", "y")).list(), "another way of counting proves nothing")
	assert.Empty(t, l.look(disks("agent", "a", "d")).list())

	l.look(disks("agent", "a"))
	l.Record, _ = l.Close(anyProblem, l.now)
	assert.Empty(t, l.look(disks("agent", "a")).list(), "it was taken out on purpose")
	assert.NotEmpty(t, l.look(disks("agent")).list())
	assert.Empty(t, l.look(Look{Stock: &Inventory{Serial: "M2", Counts: map[Kind]Count{Disk: {Basis: "agent"}}}}).list(), "it is another machine")

	memory := func(mb int) Look {
		return Look{Stock: &Inventory{Counts: map[Kind]Count{Memory: {Basis: "agent", Amount: mb}}}}
	}
	assert.Empty(t, newLife().look(memory(262144)).look(memory(261900)).list())
	assert.Contains(t, newLife().look(memory(262144)).look(memory(245760)).Problems[0].Text, "has 240 GiB, and an earlier one had 256 GiB")
}

func TestARecordIsBoundedWhateverABMCSends(t *testing.T) {
	hostile := strings.Repeat("\x1b[2J\xffé\n", 500)
	var faults []Fault
	for i := range 3000 {
		faults = append(faults, Fault{ID: fmt.Sprint(hostile, i), Kind: Fan, Number: i, Severity: node.HealthWarning, Place: hostile, Serial: hostile, Text: hostile})
	}
	l := newLife().parts(faults...).parts(faults...)
	assert.Equal(t, 1, l.commits)
	assert.Equal(t, node.HealthCritical, l.parts(append(faults, supply)...).health(), "the worst stays")
	assert.Less(t, len(l.Encode()), 32<<10)
	text := l.Problems[1].Text
	assert.True(t, utf8.ValidString(text) && !strings.ContainsAny(text, "\x1b\n"), "%q", text)
}

func TestTheStoredFormat(t *testing.T) { // L1
	r, ok := Decode([]byte("\x01\x02\x02\x00" + `{"BMC":"192.0.2.7:623","Coverage":"checked","Signs":1,"Log":{"Known":true,"Newest":"x","Count":3},
		"Stock":{"Serial":"M1","Had":{"Disk":{"Basis":"agent","Amount":2,"Serials":["a","b"]}}},
		"Problems":[{"ID":"ps2","Kind":"Power supply","Number":2,"Condition":"input lost","Severity":"critical","Serial":"A1","Source":"sensors",
		"FirstSeen":"2026-01-01T00:00:00Z","LastSeen":"2026-01-01T00:00:00Z","Changed":"2026-01-01T00:00:00Z","Times":1,"Ack":{"by":"ops","note":"n"}}]}`))
	require.True(t, ok)
	assert.Equal(t, supply, r.Problems[0].Fault)
	assert.Equal(t, []any{Position{Known: true, Newest: "x", Count: 3}, 2, Heard}, []any{r.Log, r.Stock.Had[Disk].Amount, r.Signs})
	assert.Equal(t, "\x01\x02\x02\x00", string(r.Encode()[:headerSize]))
	_, ok = Decode([]byte("\x02\x02\x00\x00{}"))
	assert.False(t, ok)
	assert.Zero(t, BriefOf([]byte("\x02\x02\x00\x00{}")))
}

func TestAnUneventfulLookLeavesASpotlessRecordAlone(t *testing.T) { // M2
	r := Record{BMC: "bmc", Coverage: Checked, Log: Position{Known: true, Path: "sel"}}
	require.True(t, r.Spotless("bmc"))
	require.False(t, r.Spotless("another"))
	for name, change := range map[string]func(*Look){
		"nothing":     func(*Look) {},
		"silence":     func(l *Look) { l.Contact = Silent },
		"signs":       func(l *Look) { l.Signs |= DriveFault },
		"parts":       func(l *Look) { l.Findings = &Findings{Faults: []Fault{supply}} },
		"inventory":   func(l *Look) { l.Stock = &Inventory{Counts: map[Kind]Count{GPU: {Amount: 1}}} },
		"entry":       func(l *Look) { l.News.Entries = []Entry{{Fault: ecc, Lasting: true}} },
		"full log":    func(l *Look) { l.News.Full = true },
		"a baseboard": func(l *Look) { l.News.Position.Boards = []Position{{Known: true}} },
		"a first set": func(l *Look) { l.News.Position.Seen = &EntrySet{} },
		"a gap":       func(l *Look) { l.News.Gaps = []Gap{{What: "baseboard"}}; l.LogGaps = &l.News.Gaps },
		"another log": func(l *Look) { l.News.Position.Path = "other" },
	} {
		l := Look{At: time.Now(), BMC: "bmc", Signs: Heard, News: &News{Position: Position{Known: true, Path: "sel", Count: 1}}}
		change(&l)
		_, changed := r.After(l, Sightings{}, time.Minute)
		assert.Equal(t, !changed, l.Uneventful(r.Log), name)
	}
}
