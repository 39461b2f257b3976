// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAGapMakesHealthUnknownUnlessItIsCovered(t *testing.T) { // M2
	n, now := &node.Node{ProvisionState: node.Active}, time.Now()
	r := Record{}
	look := func(l Look) (changed bool) {
		now = now.Add(15 * time.Minute)
		l.At, l.BMC = now, "bmc"
		r, changed = r.After(l, Sightings{}, time.Minute)
		assert.Equal(t, len(r.Gaps) > 0, HasGaps(r.Encode()))
		return changed
	}
	health := func() string { return BriefOf(r.Encode()).Health(n) }
	look(Look{Findings: &Findings{Parts: map[string]bool{"fan": true}, Gaps: []Gap{{What: "drives", Covered: true}}}})
	assert.Equal(t, node.HealthOK, health())
	look(Look{LogGaps: &[]Gap{{What: "event log", Reason: strings.Repeat("long ", 1000)}}})
	assert.Equal(t, Unknown, health())
	assert.Less(t, len(r.Encode()), 600)
	assert.False(t, look(Look{LogGaps: &[]Gap{{What: "event log", Reason: "another port"}}}), "other words are no change")
	now = now.Add(time.Hour)
	look(Look{LogGaps: &[]Gap{{What: "event log", Reason: "403"}}})
	assert.Equal(t, "403", r.Gaps[0].Reason)
	look(Look{LogGaps: new([]Gap)})
	assert.Equal(t, node.HealthOK, health())
	assert.Len(t, r.Gaps, 1)
}

func TestALoggedFaultCountsUntilItsSensorIsRead(t *testing.T) {
	entry := Entry{Fault: Fault{ID: "bay", Kind: Disk, Condition: Failed, Severity: node.HealthCritical, Witness: "bay sensor"}}
	read := &Findings{Witnesses: map[string]bool{"bay sensor": true}}
	after := func(r Record, news *News, found *Findings) Record {
		r, _ = r.After(Look{At: time.Now(), News: news, Findings: found}, Sightings{}, time.Minute)
		return r
	}
	assert.Empty(t, after(Record{}, &News{Entries: []Entry{entry}}, read).Problems)
	r := after(Record{}, &News{Entries: []Entry{entry}}, &Findings{})
	require.Len(t, r.OpenProblems(), 1)
	assert.Empty(t, after(r, nil, read).OpenProblems())
}

func TestARecordOfRelease040OpensWhole(t *testing.T) { // L1
	stored := "\x01\x02\x02\x00" + `{"BMC":"b:443","Coverage":"checked","Signs":1,` +
		`"Log":{"Known":true,"Path":"/l","Stamp":"2 a a","Newest":"b","Count":2},"Stock":{"Serial":"S","Had":{"GPU":{"Basis":"bmc","Amount":8}}},` +
		`"Counted":{"Inspected":5},"Problems":[{"ID":"m","Kind":"Memory","Condition":"uncorrectable error","Severity":"critical","Place":"DIMM A5",` +
		`"Source":"event log","FirstSeen":"2026-12-29T17:04:00Z","LastSeen":"2026-12-29T17:04:00Z","Changed":"2026-12-29T17:04:00Z","Times":1,` +
		`"Ack":{"by":"a","at":"2026-12-29T18:00:00Z","note":"n"}}]}`
	r, ok := Decode([]byte(stored))
	require.True(t, ok)
	assert.Equal(t, stored, string(r.Encode()))
}
