// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
)

// Source is what has shown a problem, and so what can show its end.
type Source string

// The sources.
const (
	FromContact   Source = "power sync"
	FromSigns     Source = "status"
	FromParts     Source = "sensors"
	FromLog       Source = "event log"
	FromInventory Source = "inventory"
	FromIdentity  Source = "identity"
	FromRamdisk   Source = "ramdisk"
	FromCleaning  Source = "cleaning"
	FromOutage    Source = "power failure"
	FromSelfOff   Source = "power-off"
	FromConsole   Source = "console"
)

// Problem is a fault of one part over time.
type Problem struct {
	Fault
	Source    Source
	FirstSeen time.Time
	LastSeen  time.Time // as of the record's last change; the node's owner knows a later one
	Changed   time.Time // when it began, came back or got its present condition
	Times     int       // how often it has begun or become worse
	Ended     time.Time `json:",omitzero"` // zero = it is open. An ended one is kept for a while, to recognize a part that flaps.
	Ack       *Ack      `json:",omitzero"`
}

// Ack says that an operator knows of a problem.
type Ack struct {
	By   string    `json:"by"`
	At   time.Time `json:"at"`
	Note string    `json:"note"`
}

// MaxNote bounds the note of an acknowledgement, in bytes.
const MaxNote = 500

// Key names the problem within its machine.
func (p Problem) Key() string { return string(p.Source) + "/" + p.ID }

// IsOpen reports whether the problem has not ended.
func (p Problem) IsOpen() bool { return p.Ended.IsZero() }

// Coverage says whether a machine's parts have been read.
type Coverage string

// The coverages.
const (
	NotChecked Coverage = ""
	Unreadable Coverage = "unreadable" // the BMC answers, but showed the state of no part
	Checked    Coverage = "checked"
)

// Record is what is stored about the health of one node.
type Record struct {
	BMC      string    `json:",omitzero"` // the address at which Coverage, Signs and Log were read
	Coverage Coverage  `json:",omitzero"`
	Signs    Signs     `json:",omitzero"` // at the last reading of the parts
	Log      Position  `json:",omitzero"`
	Stock    Stock     `json:",omitzero"`
	Counted  Edition   `json:",omitzero"` // of an inventory that Stock covers, so that a new owner need not read it again
	Problems []Problem `json:",omitzero"` // the open ones first, and of those the worst
	Gaps     []Gap     `json:",omitzero"` // release 0.4.0 drops them when it writes the record
}

// OpenProblems returns the problems that have not ended.
func (r Record) OpenProblems() []Problem {
	return slices.DeleteFunc(slices.Clone(r.Problems), func(p Problem) bool { return !p.IsOpen() })
}

// Spotless reports whether the record has no gap and no problem, not even an ended one, and knows the event log of the BMC at an address.
func (r Record) Spotless(bmc string) bool {
	return len(r.Problems)+len(r.Gaps) == 0 && r.Log.Known && r.BMC == bmc
}

// Has reports whether a source has an open problem.
func (r Record) Has(source Source) bool {
	return slices.ContainsFunc(r.Problems, func(p Problem) bool { return p.IsOpen() && p.Source == source })
}

// Brief is as much of a record as selectors and metrics need.
type Brief struct {
	Coverage Coverage // Unreadable also with a gap that nothing covers
	Worst    string   // severity of the open problems; "" = there are none
	Unheeded string   // the same for those that nobody has acknowledged
}

// Brief summarizes the record.
func (r Record) Brief() Brief {
	b := Brief{Coverage: r.Coverage}
	if slices.ContainsFunc(r.Gaps, func(g Gap) bool { return !g.Covered }) {
		b.Coverage = Unreadable
	}
	for _, p := range r.OpenProblems() {
		if Worse(p.Severity, b.Worst) {
			b.Worst = p.Severity
		}
		if p.Ack == nil && Worse(p.Severity, b.Unheeded) {
			b.Unheeded = p.Severity
		}
	}
	return b
}

// Health returns one of States. A machine is ok only while it is watched.
func (b Brief) Health(n *node.Node) string {
	switch {
	case b.Worst != "":
		return b.Worst
	case b.Coverage == Checked && !LeftAlone(n):
		return node.HealthOK
	default:
		return Unknown
	}
}

// A stored record is a byte with its format, three bytes with its Brief, and JSON.
const (
	format     = 1
	headerSize = 4
)

var (
	coverages  = []Coverage{NotChecked, Unreadable, Checked}
	severities = []string{"", node.HealthWarning, node.HealthCritical}
)

// Encode returns the stored form.
func (r Record) Encode() []byte {
	b := r.Brief()
	body, _ := json.Marshal(r) // it has nothing that can fail
	return append([]byte{
		format, byte(slices.Index(coverages, b.Coverage)), byte(slices.Index(severities, b.Worst)), byte(slices.Index(severities, b.Unheeded)),
	}, body...)
}

// BriefOf reads the beginning of a stored record. One that is missing or has another format says nothing.
func BriefOf(data []byte) Brief {
	if len(data) < headerSize || data[0] != format || int(slices.Max(data[1:headerSize])) >= len(severities) {
		return Brief{}
	}
	return Brief{coverages[data[1]], severities[data[2]], severities[data[3]]}
}

// HasGaps reports whether a stored record names gaps, without decoding it. Quotes in a text are escaped, so only the field matches.
func HasGaps(data []byte) bool { return bytes.Contains(data, []byte(`"Gaps":[`)) }

// Decode reads a stored record; no data is an empty one. It returns false for another format, which must not be overwritten (L1).
func Decode(data []byte) (r Record, ok bool) {
	if len(data) == 0 {
		return r, true
	}
	if len(data) < headerSize || data[0] != format || jsonvalue.Decode(data[headerSize:], &r) != nil {
		return Record{}, false
	}
	return r, true
}

// Acknowledge sets or, with nil, removes the acknowledgement of the open problems that match. It returns their number.
func (r Record) Acknowledge(match func(Problem) bool, ack *Ack) (Record, int) {
	return r.edit(match, func(p *Problem) { p.Ack = ack })
}

// Close ends the open problems that match, and returns their number. A missing part is no longer expected. A fault that the BMC still
// shows begins again at the next reading.
func (r Record) Close(match func(Problem) bool, now time.Time) (Record, int) {
	stock := r.Stock
	next, count := r.edit(match, func(p *Problem) {
		if p.Ended, p.Ack = now, nil; p.Source == FromInventory {
			stock = stock.accept(p.Kind)
		}
	})
	emptied := func(source Source) bool { return r.Has(source) && !next.Has(source) }
	if next.Stock = stock; emptied(FromParts) || emptied(FromSigns) {
		next.Coverage = NotChecked // the operator's word does not make a machine ok
	}
	return next, count
}

func (r Record) edit(match func(Problem) bool, change func(*Problem)) (_ Record, count int) {
	r.Problems = slices.Clone(r.Problems)
	for i, p := range r.Problems {
		if p.IsOpen() && match(p) {
			change(&r.Problems[i])
			count++
		}
	}
	return r, count
}
