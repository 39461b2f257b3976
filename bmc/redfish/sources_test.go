// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory/health"
)

const (
	errorBody  = `{"error":{"code":"Base.1.0.InternalError","message":"internal error"}}`
	rollupIsOK = `"Status":{"Health":"OK","HealthRollup":"OK"}`
	noRollup   = `"Status":{"Health":"OK"}`
	deadPart   = `{"Id":"X","Status":{"Health":"Critical"}}`
)

func systemWith(properties string) string {
	return `{"PowerState":"On",` + properties + `,"LogServices":</logs>,"Processors":</cpus>,"Memory":</dimms>,"Links":{"Chassis":[</c>]},
		"Actions":{"#ComputerSystem.Reset":{"target":"/reset"}}}`
}

// partsTree is logTree with a processor, a memory module and a GPU, which are well.
func partsTree() map[string]any {
	const well = `{"Id":"X","Status":{"Health":"OK"}}`
	tree := logTree()
	maps.Copy(tree, map[string]any{
		"/s":    systemWith(rollupIsOK),
		"/cpus": `{"Members":[</cpu>]}`, "/dimms": `{"Members":[</dimm>]}`, "/gpus": `{"Members":[</gpu>]}`,
		"/cpu": well, "/dimm": well, "/gpu": well,
	})
	return tree
}

// inFull reads the logs and the parts as the daily check does, and returns the problems and the sources that make the health unknown.
func (c *checkup) inFull() (problems string, unread []string) {
	c.at.Thorough = true
	c.record, _ = c.record.After(health.Look{At: time.Now(), Findings: new(must(c.Examine(c.t.Context(), c.n)))}, health.Sightings{}, 0)
	problems = c.problems()
	for _, g := range c.record.Gaps {
		if !g.Covered {
			unread = append(unread, g.What)
		}
	}
	return problems, unread
}

func TestAListedSourceThatIsMissingEndsNoProblem(t *testing.T) { // M2
	t.Parallel()
	for _, row := range []struct {
		path   string
		answer any
		unread []string
	}{
		{"/board", 404, []string{"further systems", "systems"}},
		{"/board", errorBody, []string{"further systems", "systems"}},
		{"/Systems", 404, []string{"further systems", "systems"}},
		{"/gpus", 404, []string{"baseboard parts"}},
		{"/gpus", errorBody, []string{"baseboard parts"}},
		{"/gpu", 404, []string{"baseboard parts"}},
		{"/blogs", 404, []string{"further systems"}},
		{"/blogs/EventLog", 404, []string{"further systems"}},
	} {
		tree := partsTree()
		r, _ := treeRig(t, tree)
		c := newCheckup(r)
		tree["/gpu"] = deadPart
		before, _ := c.inFull()
		require.NotEmpty(t, before)
		tree[row.path] = row.answer
		after, unread := c.inFull()
		assert.Equal(t, before, after, row)
		assert.Equal(t, row.unread, unread, row)
	}
}

func TestAMissingNeighbourIsNoSource(t *testing.T) {
	tree := partsTree()
	tree["/Systems"], tree["/blade3"] = `{"Members":[</s>,</blade2>,</blade3>]}`, systemWith(noRollup)
	r, _ := treeRig(t, tree)
	r.n.DriverInfo["redfish_system_id"] = "/s"
	_, unread := newCheckup(r).inFull()
	assert.Empty(t, unread)
}

func TestProcessorsAndMemoryCount(t *testing.T) { // M2
	t.Parallel()
	const (
		processorsFail = `,"ProcessorSummary":{"Status":{"Health":"Critical"}}`
		memoryWarns    = `,"MemorySummary":{"Status":{"HealthRollup":"Warning"}}`
		memoryIsOK     = `,"MemorySummary":{"Status":{"Health":"OK"}}`
	)
	for _, row := range []struct {
		system   string
		changes  map[string]any
		problems string
		unread   []string
	}{
		{rollupIsOK, map[string]any{"/cpu": deadPart}, "Processor: failed|critical X", nil},
		{noRollup, map[string]any{"/cpu": deadPart}, "Processor: failed|critical X", nil},
		{rollupIsOK + processorsFail, map[string]any{"/cpu": deadPart}, "Processor: failed|critical X", nil},
		{rollupIsOK + processorsFail, nil, "Processor: failed|critical", nil},
		{noRollup, map[string]any{"/dimm": deadPart}, "Memory: failed|critical X", nil},
		{rollupIsOK + memoryWarns, map[string]any{"/dimm": deadPart}, "Memory: failed|critical X", nil},
		{rollupIsOK + memoryWarns, nil, "Memory: degraded|warning", nil},
		{rollupIsOK, map[string]any{"/dimm": deadPart}, "", nil}, // it is not read
		{noRollup + memoryIsOK, map[string]any{"/dimm": deadPart}, "", nil},
		{rollupIsOK, map[string]any{"/cpus": 500}, "", []string{"processors"}},
		{noRollup, map[string]any{"/cpus": 500, "/dimms": 500}, "", []string{"memory", "processors"}},
		{noRollup + memoryIsOK, map[string]any{"/cpus": 404, "/dimms": 404}, "", []string{"processors"}},
		{noRollup, map[string]any{"/c": 404}, "", []string{"chassis"}},
		{noRollup, map[string]any{"/dimm": 404}, "", []string{"memory"}},
	} {
		tree := partsTree()
		tree["/s"] = systemWith(row.system)
		maps.Copy(tree, row.changes)
		r, _ := treeRig(t, tree)
		problems, unread := (&checkup{rig: r}).inFull()
		assert.Equal(t, row.problems, problems, row)
		assert.Equal(t, row.unread, unread, row)
	}
}

func TestABadSummaryIsSeenAtTheNextCheckOfTheLog(t *testing.T) {
	tree := partsTree()
	r, _ := treeRig(t, tree)
	c := newCheckup(r)
	tree["/s"] = systemWith(rollupIsOK + `,"ProcessorSummary":{"Status":{"HealthRollup":"Critical"}}`)
	assert.Equal(t, "Processor: failed|critical", c.problems())
	tree["/s"] = systemWith(rollupIsOK + `,"ProcessorSummary":{"Status":{"HealthRollup":"OK"}}`)
	assert.Empty(t, c.problems())
}

func TestALogIsEmptyOnlyIfItSaysSo(t *testing.T) { // M2
	t.Parallel()
	const entry = `{"Id":"1","Severity":"Critical","Message":"Uncorrectable error in DIMM A5"}`
	for answer, isEmpty := range map[string]bool{
		`{"Members":[]}`:            true,
		`{"Members":null}`:          true,
		`{"Members@odata.count":0}`: true,
		`{"Members@odata.count":1}`: false,
		`{"Name":"Entries"}`:        false,
		errorBody:                   false,
		`{"Members":[],"Members@odata.count":0,"error":{"code":"x"}}`:  false,
		`{"Members":[` + entry + `],"Members@odata.nextLink":"/next"}`: false,
	} {
		tree := logTree()
		r, _ := treeRig(t, tree)
		c := newCheckup(r)
		tree["/entries"] = `{"Members":[` + entry + `]}`
		require.Equal(t, badMemory, c.problems())
		tree["/entries"], tree["/next"] = answer, errorBody
		news, err := c.News(t.Context(), c.n, c.at)
		assert.Equal(t, isEmpty, err == nil, answer)
		assert.Equal(t, isEmpty, news.Cleared, answer)
	}

	tree := logTree()
	r, _ := treeRig(t, tree)
	c := newCheckup(r)
	tree["/entries"] = errorBody
	_, err := c.News(t.Context(), c.n, c.at)
	says(t, err, "with an error") // although it has the stamp of the empty log
	tree["/logs/EventLog"] = 404
	_, err = c.News(t.Context(), c.n, health.Position{})
	says(t, err, "not found")
}
