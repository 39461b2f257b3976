// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"
	"fmt"

	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
)

// trail walks a BMC's linked list of sensor records or events. Some BMCs break the list: a record returns an error, the last one
// points to 0000h or a missing record, or the list loops. Readable records are still returned, and the missing ones are reported.
type trail struct {
	what   string // "sensor record"
	claims int    // record count according to the BMC; 0 = unknown
	most   int    // limit on requested records

	seen    map[uint16]bool
	got     int
	blind   int      // how often in a row the next one was guessed
	closed  bool     // the last one that was named says that it is the last
	lost    []string // what failed since the last one that was read
	sure    int      // how many of these the BMC had named
	missing []string // what was not read, and why
	cause   error    // of the first failure
}

// mostBlind is how many record ids in a row may be guessed: most BMCs number them consecutively.
const mostBlind = 2

func newTrail(what string, claims, most int) *trail {
	return &trail{what: what, claims: claims, most: most, seen: map[uint16]bool{0: true}}
}

// isRecordError reports whether an error concerns the requested record and not the BMC as a whole.
func isRecordError(err error) bool {
	return answered(err) || errors.Is(err, errMalformed) || engine.Silent(err)
}

// plainly formats a BMC error for a message that already names the BMC.
func plainly(err error) string {
	var c rmcp.Completion
	switch {
	case engine.Silent(err):
		return "the BMC gives no answer"
	case !errors.As(err, &c):
		return err.Error()
	}
	if words := c.Words(); words != "" {
		return fmt.Sprintf("%s (0x%02x)", words, byte(c))
	}
	return c.Error()
}

// few shortens a list of missing records for display.
func few(missing []string) []string {
	if n := len(missing) - mostMissing; n > 0 {
		return append(missing[:mostMissing:mostMissing], fmt.Sprintf("and %d more", n))
	}
	return missing
}

const mostMissing = 20

// found notes a record that was read.
func (t *trail) found() {
	t.missing = append(t.missing, t.lost...)
	t.lost, t.sure, t.blind = nil, 0, 0
	t.got++
}

// lose notes one that cannot be read.
func (t *trail) lose(id uint16, err error) {
	if t.cause == nil {
		t.cause = fmt.Errorf("%s %04xh: %w", t.what, id, err)
	}
	if t.blind == 0 {
		t.sure++
	}
	t.lost = append(t.lost, fmt.Sprintf("%s %04xh: %s", t.what, id, plainly(err)))
}

// forget drops failures of records that were only guessed.
func (t *trail) forget() { t.lost = t.lost[:t.sure] }

// left is how many more there are, as the BMC says.
func (t *trail) left() int { return t.claims - t.got - len(t.missing) - t.sure }

// after returns the id to read after id. next is the BMC's link, 0 = none. false means the end.
func (t *trail) after(id, next uint16) (uint16, bool) {
	if t.blind == 0 {
		t.closed = next == lastRecord
	}
	switch {
	case len(t.seen) >= t.most:
		return 0, false
	case next != 0 && next != lastRecord && !t.seen[next]:
	case t.left() > 0 && t.blind < mostBlind && id < lastRecord-1 && !t.seen[id+1]:
		t.blind++
		next = id + 1
	default:
		return 0, false
	}
	t.seen[next] = true
	return next, true
}

// report lists the missing records after the walk. Guessed ids beyond the BMC's record count are not included.
func (t *trail) report() []string {
	out := append(t.missing, t.lost[:t.sure]...)
	room := len(out)
	if t.claims > 0 && !t.closed {
		room = max(t.claims-t.got, len(t.missing))
	}
	out = out[:min(len(out), room)]
	switch left := t.claims - t.got - len(out); {
	case len(t.seen) >= t.most:
		out = append(out, fmt.Sprintf("more than %d %ss", t.most, t.what))
	case left > 0 && !t.closed:
		out = append(out, fmt.Sprintf("%d more %ss: the BMC does not say where they are", left, t.what))
	}
	return few(out)
}
