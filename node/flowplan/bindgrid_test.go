// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

// The labels of this file's disks begin with what is truly on them.
const (
	isRoot = "ROOT"
	isData = "DATA"
	isIdle = "IDLE"
)

// TestNoImageOverwritesDataThatTheAgentWouldSpare compares Ferrite with an agent that chooses by itself, as under Ironic.
// Release 0.6.0 has 525 stops and 318 overwrites here, and the agent spares 45 of those disks.
func TestNoImageOverwritesDataThatTheAgentWouldSpare(t *testing.T) { // D3
	var cases, stops, overwrites, agentOverwrites int
	for _, c := range gridCases() {
		h := c.host(t)
		if h == nil {
			continue
		}

		cases++
		agentHarms := strings.HasPrefix(c.agentWrites(h.disks), isData)
		if agentHarms {
			agentOverwrites++
		}

		written := h.imageGoesTo()
		switch {
		case strings.HasPrefix(written, isData):
			overwrites++
			assert.True(t, agentHarms, "only Ferrite overwrites %s: %+v", written, c)
			if c.verb == "rebuild" && strings.HasSuffix(c.history, "adopted") {
				assert.True(t, h.hasNoRival(written, c.hint), "a rebuild without a record guesses %s: %+v", written, c)
			}
		case written == "" && c.root != "dead": // without a root disk, a stop is right
			stops++
		}
	}

	t.Logf("%d cases: %d stops and %d overwrites; the agent alone overwrites in %d", cases, stops, overwrites, agentOverwrites)
	assert.Equal(t, 8634, cases)
	assert.Equal(t, 1816, agentOverwrites)
	assert.LessOrEqual(t, stops, 515)
	assert.LessOrEqual(t, overwrites, 164)
}

// gridCase is a machine's past, a change of its disks, and the request that follows.
type gridCase struct{ history, verb, hint, layout, root, data, names string }

var (
	usualLayouts   = []string{"single", "large data", "equal", "two data", "unused"}
	unusualLayouts = []string{"small data", "old boot", "boots elsewhere", "raw", "card", "mbr"}
)

// gridCases returns the combinations with at most two rare circumstances.
func gridCases() []gridCase {
	cases := []gridCase{{}}
	vary := func(set func(*gridCase, string), values ...string) {
		var varied []gridCase
		for _, c := range cases {
			for _, value := range values {
				set(&c, value)
				varied = append(varied, c)
			}
		}
		cases = varied
	}

	vary(func(c *gridCase, v string) { c.history = v },
		"deployed", "inspected, deployed", "0.5.0", "adopted", "inspected, adopted", "inspected, erased", "inspected")
	vary(func(c *gridCase, v string) { c.verb = v }, "rebuild", "deploy")
	vary(func(c *gridCase, v string) { c.hint = v }, "", firstName, tightSize, looseSize)
	vary(func(c *gridCase, v string) { c.layout = v }, slices.Concat(usualLayouts, unusualLayouts)...)
	vary(func(c *gridCase, v string) { c.root = v }, "same", "dead", "empty", "empty, large", "used", "used, large", "used, boots")
	vary(func(c *gridCase, v string) { c.data = v }, "same", "replaced", "added", "added empty", "dead")
	vary(func(c *gridCase, v string) { c.names = v }, "same", "flipped")
	return slices.DeleteFunc(cases, func(c gridCase) bool { return c.rarities() > 2 || !c.makesSense() })
}

const (
	tightSize = `{"size": "< 1000"}`
	looseSize = `{"size": ">= 200"}`
)

func (c gridCase) rarities() int {
	rare := []bool{
		slices.Contains(unusualLayouts, c.layout), c.root != "same", strings.HasPrefix(c.root, "used"),
		c.data != "same", c.names != "same",
	}
	return len(slices.DeleteFunc(rare, func(applies bool) bool { return !applies }))
}

func (c gridCase) hadTenant() bool {
	return c.history != "inspected" && c.history != "inspected, erased"
}

func (c gridCase) makesSense() bool {
	switch {
	case c.verb == "rebuild" && !c.hadTenant(), c.root == "dead" && c.names == "flipped":
		return false
	case c.layout == "single":
		return c.data != "replaced" && c.data != "dead"
	case c.layout == "card":
		replaced := c.root != "same" && c.root != "dead"
		return c.hadTenant() && c.hint != looseSize && !replaced
	default:
		return c.hadTenant() || c.layout != "small data"
	}
}

// agentWrites is the rule of get_os_install_device in ironic-python-agent: the first listed disk that fits the hints, and
// without hints the smallest, by name among equals. All disks here have the 4 GiB that it wants. "" = none fits.
func (c gridCase) agentWrites(disks []*testDisk) string {
	if c.hint == "" {
		return slices.MinFunc(disks, func(a, b *testDisk) int { return cmp.Compare(a.gib(), b.gib()) }).label
	}
	for place, d := range disks {
		fits := map[string]bool{firstName: place == 0, tightSize: d.gib() < 1000, looseSize: d.gib() >= 200}
		if fits[c.hint] {
			return d.label
		}
	}
	return ""
}

func (d *testDisk) gib() float64 { return d.fields["size"].(float64) / (1 << 30) }

func (d *testDisk) inBay(bay int) *testDisk { return d.reports(fmt.Sprint("by_path=bay", bay)) }

// hasNoRival reports whether a disk is the only one that fits the hint, or the only one of those that boots.
func (h *testHost) hasNoRival(label, hint string) bool {
	rivals := slices.DeleteFunc(slices.Clone(h.disks), func(d *testDisk) bool { return hint == tightSize && d.gib() >= 1000 })
	if len(rivals) > 1 {
		rivals = slices.DeleteFunc(rivals, func(d *testDisk) bool { return d.shows != rootdevice.Bootable })
	}
	return len(rivals) == 1 && rivals[0].label == label
}

// imageGoesTo returns the label of a disk; "" = the deployment stops.
func (h *testHost) imageGoesTo() string {
	bound, err := h.bind("write_image")
	if err != nil {
		require.ErrorContains(h.t, err, "the step was not begun")
		return ""
	}

	root, _ := rootdevice.Choose(h.listing(), bound.Properties, bound.InstanceInfo)
	for place, d := range h.disks {
		if h.name(place) == root["name"] {
			return d.label
		}
	}
	return ""
}

// host returns the machine just before the image is written; nil = too few disks are left for the case.
func (c gridCase) host(t *testing.T) *testHost {
	h := newTestHost(t, "own").has(c.firstDisks()...)
	h.other = newTestHost(t, "prod")
	if c.hint != "" {
		h.hints(c.hint)
	}
	c.live(h)

	disks := c.changeRoot(c.changeData(h.disks))
	switch {
	case len(disks) == 0, len(disks) == 1 && c.names == "flipped":
		return nil
	case c.names == "flipped":
		return h.has(append(disks[1:], disks[0])...)
	default:
		return h.has(disks...)
	}
}

func (c gridCase) firstDisks() []*testDisk {
	disks := []*testDisk{system(isRoot, 480), full(isData, 2000)}
	switch c.layout {
	case "single":
		disks = disks[:1]
	case "equal":
		disks[1] = full(isData, 480)
	case "two data":
		disks = append(disks, full(isData+"2", 2000))
	case "unused":
		disks = append(disks, blank(isIdle, 2000))
	case "small data":
		disks[1] = full(isData, 240)
	case "old boot":
		disks[1].shows = rootdevice.Bootable
	case "boots elsewhere":
		disks[0].shows = rootdevice.Formatted
		disks[1].shows = rootdevice.Bootable
	case "raw":
		disks[1].shows = rootdevice.Blank
	case "card":
		disks[0] = system(isRoot, 32).reports("tran=usb")
	case "mbr":
		disks[0].shows = rootdevice.MayBoot
	}

	for bay, d := range disks {
		d.inBay(bay)
	}
	return disks
}

// live takes the machine through its history.
func (c gridCase) live(h *testHost) {
	for event := range strings.SplitSeq(c.history, ", ") {
		switch event {
		case "inspected":
			h.inspected()
		case "adopted":
			h.adopted()
		case "deployed":
			h.listed(func(d *stake.Disks) { d.Installed("/dev/sda") }).in(node.Active)
		case "0.5.0":
			h.noteWritten(rootdevice.AgentDisks(h.listing())[0]).in(node.Active)
		case "erased":
			h.listed(func(d *stake.Disks) { d.Erased() })
			for _, d := range h.disks {
				d.shows = rootdevice.Blank
				d.label = strings.Replace(d.label, isData, isIdle, 1)
			}
		}
	}

	if c.verb == "deploy" && c.hadTenant() {
		h.undeployed()
	}
}

func (c gridCase) changeData(disks []*testDisk) []*testDisk {
	switch c.data {
	case "replaced":
		disks[1] = full(isData+"NEW", disks[1].gib()).inBay(1)
	case "added":
		disks = append(disks, full(isData+"NEW", 3000).inBay(5))
	case "added empty":
		disks = append(disks, blank(isIdle+"NEW", 3000).inBay(5))
	case "dead":
		disks = slices.Delete(disks, 1, 2)
	}
	return disks
}

func (c gridCase) changeRoot(disks []*testDisk) []*testDisk {
	switch c.root {
	case "same":
		return disks
	case "dead":
		return disks[1:]
	}

	const spare = isRoot + "NEW"
	spares := map[string]*testDisk{
		"empty": blank(spare, 480), "empty, large": blank(spare, 960),
		"used": full(spare, 480), "used, large": full(spare, 960), "used, boots": system(spare, 480),
	}
	disks[0] = spares[c.root].inBay(0)
	return disks
}
