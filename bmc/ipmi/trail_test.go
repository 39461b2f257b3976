// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"ferrite/bmc/ipmi/rmcp"
)

// numbered are so many records of sensors called S0, S1 ...
func numbered(n int) [][]byte {
	out := make([][]byte, n)
	for i := range out {
		id := uint16(i)
		out[i] = fullRecord(id, func(b []byte) { b[7], b[fullName], b[fullName+1], b[fullName+2] = byte(id), 0xc2, 'S', '0'+byte(id) })[:fullName+3]
		out[i][4] = byte(len(out[i]) - sdrHeader)
	}
	return out
}

// TestOneBadRecordIsOneMissingLine: whatever a BMC does with one of its sensor records, the others are read, and the gap is
// reported.
func TestOneBadRecordIsOneMissingLine(t *testing.T) {
	for _, x := range []struct {
		name    string
		change  func(*scripted)
		want    string // of S0 S1 S2 S3 S4
		missing string // a part of each line
	}{
		{"one is not there", func(s *scripted) { s.fails = map[uint16]byte{2: 0xcb} }, "S0 S1 S3 S4", "record 0002h: requested data not present (0xcb)"},
		{"the first is not there", func(s *scripted) { s.fails = map[uint16]byte{0: 0xcb} }, "S1 S2 S3 S4", "record 0000h: requested data not present (0xcb)"},
		{"one begins and does not go on", func(s *scripted) { s.stuck = map[uint16]byte{2: 0xc9} }, "S0 S1 S3 S4", "record 0002h: parameter out of range (0xc9)"},
		{"one gives nothing in parts of any size", func(s *scripted) { s.stuck = map[uint16]byte{2: 0xff} }, "S0 S1 S3 S4", "record 0002h: unspecified error (0xff)"},
		{"the last one times out", func(s *scripted) { s.fails = map[uint16]byte{4: 0xc3} }, "S0 S1 S2 S3", "record 0004h: timeout while processing the command (0xc3)"},
		{"behind the last comes one that is not there", func(s *scripted) { s.next[4] = 5 }, "S0 S1 S2 S3 S4", ""},
		{"behind the last comes the first", func(s *scripted) { s.next[4] = 0 }, "S0 S1 S2 S3 S4", ""},
		{"the way leads back", func(s *scripted) { s.next[2] = 1 }, "S0 S1 S2 S3 S4", ""},
		{"one comes behind itself", func(s *scripted) { s.next[2] = 2 }, "S0 S1 S2 S3 S4", ""},
		{"many are gone", func(s *scripted) { s.claims, s.fails = 9, map[uint16]byte{2: 0xcb, 3: 0xcb, 4: 0xcb} }, "S0 S1", "record 0002h: requested data not present (0xcb)|6 more sensor records"},
		{"how many there are is not told", func(s *scripted) { s.claims, s.fails = 0, map[uint16]byte{2: 0xcb} }, "S0 S1", "record 0002h: requested data not present (0xcb)"},
		{"two are the same", func(s *scripted) { s.records[2] = append([]byte{2, 0}, s.records[1][2:]...) }, "S0 S1 S3 S4", ""},
		{"one says that it is longer than it is", func(s *scripted) { s.records[2][4] += 5 }, "S0 S1 S2 S3 S4", ""},
		{"the same, and no byte behind its end may be asked for", func(s *scripted) { s.records[2][4] += 5; s.strict = true }, "S0 S1 S2 S3 S4", ""},
		{"one says that it has 205 bytes more", func(s *scripted) { s.records[2][4] = 255 }, "S0 S1 S2 S3 S4", ""},
		{"one is cut short", func(s *scripted) { s.records[2] = s.records[2][:20] }, "S0 S1 S3 S4", "record 0002h: the BMC sent invalid"},
		{"one has no beginning", func(s *scripted) { s.records[2] = s.records[2][:3] }, "S0 S1 S3 S4", "record 0002h: the BMC sent invalid"},
	} {
		t.Run(x.name, func(t *testing.T) {
			s := newScripted(numbered(5)...)
			s.claims = 5
			x.change(s)
			r, err := s.walk()
			all, bad := r.sensors()
			var names []string
			for _, s := range all {
				names = append(names, s.name)
			}
			if got := strings.Join(names, " "); got != x.want || err != nil || bad != nil {
				t.Errorf("read %q, %q, %v: wanted %q", got, bad, err, x.want)
			}
			missing(t, r.missing, x.missing)
			if s.asked > 60 {
				t.Errorf("it took %d commands", s.asked)
			}
		})
	}
}

// missing compares the reported gaps with want: one substring per line, separated by |.
func missing(t *testing.T, got []string, want string) {
	t.Helper()
	parts := strings.Split(want, "|")
	if want == "" {
		parts = nil
	}
	ok := len(got) == len(parts)
	for i := range min(len(got), len(parts)) {
		ok = ok && strings.Contains(got[i], parts[i])
	}
	if !ok {
		t.Errorf("missing is %q: wanted %q", got, parts)
	}
}

// TestNoRecordAtAll: where nothing can be read, the first error says why; an endless repository is cut off.
func TestNoRecordAtAll(t *testing.T) {
	s := newScripted(numbered(3)...)
	s.claims, s.fails = 3, map[uint16]byte{0: 0xd0, 1: 0xd0, 2: 0xd0}
	if r, err := s.walk(); !rmcp.RefusedWith(err, 0xd0) || r.image != "" {
		t.Errorf("read %d bytes, %v: wanted completion code d0", len(r.image), err)
	}
	s = newScripted()
	for i := range uint16(3 * maxRecords) {
		s.records[i], s.next[i] = []byte{byte(i), byte(i >> 8), 0x51, 0x11, 0}, i+1
	}
	if r, err := s.walk(); err != nil || s.asked > maxRecords+3 {
		t.Errorf("%v after %d commands", err, s.asked)
	} else {
		missing(t, r.missing, "more than 2048 sensor records")
	}
}

// TestRecordsWithoutSummary: a BMC that has sensor records and no repository info command.
func TestRecordsWithoutSummary(t *testing.T) {
	s := newScripted(numbered(3)...)
	ask := func(q rmcp.Request) ([]byte, error) {
		if q.Cmd == 0x20 {
			return nil, rmcp.CodeError(0xc1)
		}
		return s.ask(q)
	}
	place, stamp, err := sdrPlace(ask)
	if err != nil {
		t.Fatal(err)
	}
	r, err := readRepository(place, stamp, firstChunk, ask)
	if all, _ := r.sensors(); err != nil || len(all) != 3 {
		t.Errorf("read %+v, %v: wanted three sensors", all, err)
	}
}

// TestOneBadEventIsOneMissingLine is the same for event logs.
func TestOneBadEventIsOneMissingLine(t *testing.T) {
	silent := errors.New("no answer")
	instead := func(at int, d []byte, err error) func(*logbook) {
		return func(l *logbook) {
			l.spoil = func(i int, good []byte) ([]byte, error) {
				if i == at {
					return d, err
				}
				return good, nil
			}
		}
	}
	names := func(at int, next uint16) func(*logbook) {
		return func(l *logbook) {
			right := l.next
			l.next = func(i int) uint16 {
				if i == at {
					return next
				}
				return right(i)
			}
		}
	}
	for _, x := range []struct {
		name    string
		change  func(*logbook)
		want    string // numbers of five events
		missing string
		err     error
	}{
		{"the last one names 0000h", names(4, 0), "01234", "", nil},
		{"one names 0000h", names(2, 0), "01234", "", nil},
		{"one names 0000h, and the right one when it is asked again", func(l *logbook) {
			right, before := l.next, false
			l.next = func(i int) uint16 {
				if i == 2 && !before {
					before = true
					return 0
				}
				return right(i)
			}
		}, "01234", "", nil},
		{"the first one names itself as the last", names(0, lastRecord), "01234", "", nil},
		{"the newest one is told as such alone", func(l *logbook) { // as when a ring of events wraps around
			l.next = func(i int) uint16 { return [...]uint16{1, 2, 3, 0, lastRecord}[i] }
			l.hidden = true
		}, "01234", "", nil},
		{"one names itself", names(2, 2), "01234", "", nil},
		{"the last one names one that is not there", names(4, 9), "01234", "", nil},
		{"one is shorter", instead(2, []byte{3, 0, 2, 0, 2, 1, 2, 3}, nil), "0134", "event 0002h: the BMC sent invalid", nil},
		{"one has no byte", instead(2, nil, nil), "0134", "event 0002h: the BMC sent invalid", nil},
		{"one is longer", instead(2, append([]byte{3, 0, 2, 0, 2}, make([]byte, 20)...), nil), "01234", "", nil},
		{"one is not there", instead(2, nil, rmcp.CodeError(0xcb)), "0134", "event 0002h: requested data not present (0xcb)", nil},
		{"one is always busy", instead(4, nil, rmcp.CodeError(0xc0)), "0123", "event 0004h: node busy (0xc0)", nil},
		{"the BMC falls silent", instead(3, nil, silent), "", "", silent},
	} {
		t.Run(x.name, func(t *testing.T) {
			l := newLogbook(5)
			x.change(l)
			got, lost, err := readEvents(l.ask, 0)
			var ids string
			for _, e := range got {
				ids += string('0' + rune(binary.LittleEndian.Uint16(e[:])))
			}
			if ids != x.want || !errors.Is(err, x.err) {
				t.Errorf("read events %q, %v: wanted %q, %v", ids, err, x.want, x.err)
			}
			missing(t, lost, x.missing)
			if l.asked > 20 {
				t.Errorf("it took %d commands", l.asked)
			}
		})
	}
	l := newLogbook(3 * maxEvents)
	if got, lost, err := readEvents(l.ask, 10); err != nil || len(got) != 10 || l.asked > maxEvents+2 {
		t.Errorf("of a log without end %d events were read, %v, with %d commands", len(got), err, l.asked)
	} else {
		missing(t, lost, "more than 16384 events")
	}
}
