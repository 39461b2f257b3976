// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

// testDisk is a physical disk. Tests call it by its label, whatever it reports.
type testDisk struct {
	label  string
	fields map[string]any
	shows  rootdevice.Signature
}

// blank returns an empty SATA disk whose serial number is its label. more are fields, like "tran=usb".
func blank(label string, gib float64, more ...string) *testDisk {
	fields := map[string]any{"serial": label, "size": gib * (1 << 30), "model": "Disk", "tran": "sata"}
	return (&testDisk{label, fields, rootdevice.Blank}).reports(more...)
}

func full(label string, gib float64, more ...string) *testDisk {
	d := blank(label, gib, more...)
	d.shows = rootdevice.Formatted
	return d
}

func system(label string, gib float64) *testDisk {
	d := blank(label, gib)
	d.shows = rootdevice.Bootable
	return d
}

func (d *testDisk) reports(fields ...string) *testDisk {
	for _, field := range fields {
		key, value, _ := strings.Cut(field, "=")
		d.fields[key] = value
	}
	return d
}

// asArray makes it a software array, which has neither a transport nor a serial number.
func (d *testDisk) asArray() *testDisk {
	delete(d.fields, "tran")
	delete(d.fields, "serial")
	return d
}

// softwareArrays returns a RAID configuration. Each volume is its name, followed by the serial numbers of its members.
func softwareArrays(volumes ...string) map[string]any {
	var all []any
	for _, volume := range volumes {
		words := strings.Fields(volume)
		var members []any
		for _, serial := range words[1:] {
			members = append(members, map[string]any{"serial": serial})
		}
		all = append(all, map[string]any{"controller": "software", "volume_name": words[0], "physical_disks": members})
	}
	return map[string]any{"logical_disks": all}
}

// testHost takes a machine and its node through flows, as the deploy driver and the rules do.
type testHost struct {
	*node.Node
	t         *testing.T
	disks     []*testDisk // named in this order
	inventory []any
	other     *testHost
	noLogs    bool
}

func newTestHost(t *testing.T, name string) *testHost {
	return &testHost{t: t, Node: &node.Node{UUID: name, ProvisionState: node.Available}}
}

func (h *testHost) has(disks ...*testDisk) *testHost {
	h.disks = disks
	return h
}

func (h *testHost) set(key, value string) *testHost {
	var decoded any
	require.NoError(h.t, json.Unmarshal([]byte(value), &decoded))
	h.Properties = node.With(h.Properties, key, decoded)
	return h
}

func (h *testHost) hints(value string) *testHost { return h.set(rootdevice.HintsKey, value) }
func (h *testHost) skips(entry string) *testHost { return h.set(rootdevice.SkipKey, "["+entry+"]") }

func (h *testHost) in(state node.State) *testHost {
	h.ProvisionState = state
	return h
}

func (h *testHost) name(place int) string {
	if h.disks[place].fields["tran"] == nil {
		return fmt.Sprint("/dev/md", place)
	}
	if h.disks[place].fields["tran"] == "" {
		return fmt.Sprint("/dev/dm-", place)
	}
	return fmt.Sprintf("/dev/sd%c", 'a'+place)
}

func (h *testHost) listing() []any {
	listed := []any{}
	for k, d := range h.disks {
		fields := maps.Clone(d.fields)
		fields["name"] = h.name(k)
		listed = append(listed, fields)
	}
	return listed
}

func (h *testHost) record(event func(*stake.Disks)) *testHost {
	disks := stake.RecallDisks(h.Node, h.inventory)
	event(disks)
	h.Machine = &node.KnownMachine{Disks: disks.Record()}
	return h
}

func (h *testHost) listed(event func(*stake.Disks)) *testHost {
	return h.record(func(d *stake.Disks) {
		require.True(h.t, d.Renew(h.listing()))
		event(d)
	})
}

func (h *testHost) inspected() *testHost {
	h.listed((*stake.Disks).Inspected)
	h.inventory = h.listing()
	return h
}

func (h *testHost) adopted() *testHost {
	return h.in(node.Active).record(func(d *stake.Disks) { d.Installed("") })
}

// fromRelease leaves only what an earlier release has stored.
func (h *testHost) fromRelease(version string) *testHost {
	h.Machine = nil
	if version == "0.4.0" {
		h.DriverInternalInfo = nil
	}
	return h
}

func (h *testHost) bind(step string) (*node.Node, error) {
	h.listed(func(*stake.Disks) {})
	l := Listing{Present: h.listing(), Fleet: Fleet{
		Users:     func(*node.Node, *rootdevice.Device) []*node.Node { return []*node.Node{h.other.Node} },
		Inventory: func(string) []any { return h.other.inventory },
	}}
	if !h.noLogs {
		l.Look = func() rootdevice.Signatures {
			shown := rootdevice.Signatures{}
			for k, d := range h.disks {
				shown[h.name(k)] = d.shows
			}
			return shown
		}
	}
	return Bind(node.StepSpec{Interface: "deploy", Step: step}, h.Node, l)
}

// writes wants an image to go to a disk. The tenant then fills the others.
func (h *testHost) writes(label string) *testHost {
	h.t.Helper()
	bound, err := h.bind("write_image")
	require.NoError(h.t, err)
	root, err := rootdevice.Choose(h.listing(), bound.Properties, bound.InstanceInfo)
	require.NoError(h.t, err)
	require.NotNil(h.t, root)

	for k, d := range h.disks {
		d.shows = max(d.shows, rootdevice.Formatted)
		if h.name(k) == root["name"] {
			require.Equal(h.t, label, d.label)
			d.shows = rootdevice.Bootable
		}
	}
	return h.noteWritten(root).listed(func(d *stake.Disks) { d.Installed(rootdevice.Name(root)) }).in(node.Active)
}

// noteWritten stores the root disk in the form of 0.5.0.
func (h *testHost) noteWritten(root map[string]any) *testHost {
	all := rootdevice.AgentDisks(h.listing())
	written := node.WrittenDisk{Identity: rootdevice.Identity(root, all), Hints: rootdevice.HintsFor(root, all)}
	h.DriverInternalInfo = map[string]any{node.DeployedKey: written.AddTo(nil, h.Node)}
	return h
}

// undeployed ends the instance without a cleaning.
func (h *testHost) undeployed() *testHost {
	h.in(node.Deleting).record(func(*stake.Disks) {})
	h.DriverInternalInfo = nil
	h.Machine.HadTenant = h.KnownDisks() == ""
	return h.in(node.Available)
}

// erases wants a cleaning to erase these disks, and no others.
func (h *testHost) erases(labels ...string) *testHost {
	h.t.Helper()
	bound, err := h.in(node.Cleaning).bind("erase_devices")
	require.NoError(h.t, err)

	var erased []string
	for k, spared := range rootdevice.Protect(bound.Properties, h.listing()).Spared {
		if !spared {
			erased = append(erased, h.disks[k].label)
			h.disks[k].shows = rootdevice.Blank
		}
	}
	require.ElementsMatch(h.t, labels, erased)
	h.DriverInternalInfo = nil
	return h.listed(func(d *stake.Disks) { d.Erased() }).in(node.Available)
}

func (h *testHost) refusesImage(text string) *testHost {
	h.t.Helper()
	_, err := h.bind("write_image")
	require.ErrorContains(h.t, err, text)
	return h
}

// needsSerial wants an image to stop until the hints name a disk.
func (h *testHost) needsSerial(label string) *testHost {
	h.t.Helper()
	return h.refusesImage(`{"serial": "..."}`).hints(fmt.Sprintf(`{"serial": %q}`, label)).writes(label)
}

func (h *testHost) refusesErasure(text string) *testHost {
	h.t.Helper()
	_, err := h.in(node.Cleaning).bind("erase_devices")
	require.ErrorContains(h.t, err, text)
	h.Machine.Taken = node.TakenDiskOf(err)
	return h
}

func (h *testHost) misses(serials ...string) *testHost {
	h.t.Helper()
	var missed []string
	for _, disk := range h.KnownDisks().Unerased() {
		missed = append(missed, disk.Serial)
	}
	require.Equal(h.t, serials, missed)
	return h
}

// onHosts runs cases. Each gets a machine with the disks OS and DATA, and a second one in h.other.
func onHosts(t *testing.T, cases map[string]func(h *testHost, os, data *testDisk)) {
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		t.Run(name, func(t *testing.T) {
			os, data := blank("OS", 480), full("DATA", 800)
			h := newTestHost(t, "own").has(os, data)
			h.other = newTestHost(t, "prod")
			h.other.other = h
			cases[name](h, os, data)
		})
	}
}
