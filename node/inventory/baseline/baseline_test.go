// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
)

var sum = strings.Repeat("ab", 32)

func withImage(component, version string, also ...string) Component {
	return Component{Component: component, Version: version, AlsoAccept: also, URL: "http://images.example/" + version, Checksum: sum}
}

func TestCheckRefusesWhatWouldMisleadOrLeak(t *testing.T) {
	good := func() Baseline {
		return Baseline{Name: "a", Selector: "model=C100", Firmware: []Component{withImage("bios", "2.10")}, BIOS: map[string]string{"QuietBoot": "true"}}
	}
	b := good()
	require.NoError(t, b.Check())
	for want, spoil := range map[string]func(b *Baseline){
		"the name is":          func(b *Baseline) { b.Name = "a/1" },
		"selector is empty":    func(b *Baseline) { b.Selector = " " },
		"cannot use them":      func(b *Baseline) { b.Selector = "drift=equal" },
		"neither firmware":     func(b *Baseline) { b.Firmware, b.BIOS = nil, nil },
		"a version is missing": func(b *Baseline) { b.Firmware[0].AlsoAccept = []string{""} },
		"ends with a blank":    func(b *Baseline) { b.Firmware[0].Version = "2.10 " },
		"invisible character":  func(b *Baseline) { b.Firmware[0].Version = "2.\u200b10" },
		"checksum is missing":  func(b *Baseline) { b.Firmware[0].Checksum = "" },
		"hexadecimal digits":   func(b *Baseline) { b.Firmware[0].Checksum = "xyz" },
		"login or signature":   func(b *Baseline) { b.Firmware[0].URL = "http://u:hunter2@images.example/a" },
		"may be a secret":      func(b *Baseline) { b.BIOS["AdminPassword"] = "hunter2" },
		"a parameter may be": func(b *Baseline) {
			b.Firmware[0].Parameters = map[string]any{"Oem": map[string]any{"Password": "hunter2"}}
		},
		"can both mean":         func(b *Baseline) { b.Firmware = append(b.Firmware, withImage("bi*", "1")) },
		"component that ends":   func(b *Baseline) { b.Firmware[0].Count = 2 },
		"KiB: wanted at most 1": func(b *Baseline) { b.BIOS = manySettings() },
	} {
		b := good()
		spoil(&b)
		err := b.Check()
		require.ErrorContains(t, err, want)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}

func manySettings() map[string]string {
	all := map[string]string{}
	for i := range 200 {
		all[fmt.Sprint("Setting", i)] = strings.Repeat("x", 1000)
	}
	return all
}

func TestOnlyACertainDifferenceIsFlashed(t *testing.T) {
	b := Baseline{Firmware: []Component{withImage("bios", "2.10", "2.9")}}
	for name, c := range map[string]struct {
		found   Installed
		state   State
		flashed bool
	}{
		"the same":                {Installed{Component: "bios", Version: "2.10"}, Equal, false},
		"also accepted":           {Installed{Component: "bios", Version: "2.9"}, Equal, false},
		"another spelling":        {Installed{Component: "bios", Version: "2.10.0"}, Different, true},
		"newer":                   {Installed{Component: "bios", Version: "3.0"}, Different, true},
		"missing":                 {Installed{Component: "bmc", Version: "2.10"}, Unknown, false},
		"without a version":       {Installed{Component: "bios"}, Unknown, false},
		"the same, but not shown": {Installed{Component: "bios", Version: "2.10", Unconfirmed: true}, Unknown, false},
		"old, but not shown":      {Installed{Component: "bios", Version: "1", Unconfirmed: true}, Unknown, false},
		"staged":                  {Installed{Component: "bios", Version: "1", Staged: "2.10"}, Pending, false},
		"being written":           {Installed{Component: "bios", Version: "1", Updating: true}, Pending, false},
		"read-only":               {Installed{Component: "bios", Version: "1", ReadOnly: true}, Different, false},
	} {
		r := Reading{Components: []Installed{c.found}}
		findings := b.Compare(r)
		assert.Equal(t, c.state, StateOf(findings), name)
		assert.Equal(t, c.flashed, !b.ChangesOf(r.Components, findings).None(), name)
	}
}

func TestSettingsAreComparedNowAndAfterTheNextBoot(t *testing.T) {
	b := Baseline{BIOS: map[string]string{"A": "On"}}
	for name, c := range map[string]struct {
		setting node.BIOSSetting
		next    string
		state   State
		changed bool
	}{
		"the same":         {node.BIOSSetting{Name: "A", Value: "On"}, "", Equal, false},
		"another case":     {node.BIOSSetting{Name: "A", Value: "on"}, "", Different, true},
		"staged":           {node.BIOSSetting{Name: "A", Value: "Off"}, "On", Pending, true},
		"about to drift":   {node.BIOSSetting{Name: "A", Value: "On"}, "Off", Different, true},
		"missing":          {node.BIOSSetting{Name: "B", Value: "On"}, "", Unknown, false},
		"a password":       {node.BIOSSetting{Name: "A", Type: "Password"}, "", Unknown, false},
		"read-only":        {node.BIOSSetting{Name: "A", Value: "Off", ReadOnly: new(true)}, "", Different, false},
		"an invalid value": {node.BIOSSetting{Name: "A", Value: "No", Type: "Enumeration", Allowed: []string{"Yes", "No"}}, "", Different, false},
	} {
		r := Reading{Settings: []node.BIOSSetting{c.setting}}
		if c.next != "" {
			r.Pending = map[string]string{"A": c.next}
		}
		findings := b.Compare(r)
		assert.Equal(t, c.state, StateOf(findings), name)
		assert.Equal(t, c.changed, !b.ChangesOf(nil, findings).None(), name)
	}
	assert.Equal(t, Unknown, StateOf(b.Compare(Reading{})))
}

// read returns a node and its records after these readings of the whole machine.
func read(readings ...[]node.FirmwareComponent) (*node.Node, *inventory.Firmware) {
	var f *inventory.Firmware
	for _, components := range readings {
		f = f.Learnt("u", &node.Learned{Firmware: components, Nameplate: &node.Nameplate{Vendor: "Acme", Model: "C 100", Serial: "SN12345"}}, time.Unix(1, 0))
	}
	return &node.Node{UUID: "u", Hardware: hardware.Summarize(nil, f)}, f
}

func TestACapturedBaselineFitsAnotherMachineButNotOneWithAMissingCard(t *testing.T) {
	card := func(serial string) node.FirmwareComponent {
		return node.FirmwareComponent{Component: "nic:" + serial, Version: "22.1", Model: "CX6"}
	}
	bios := node.FirmwareComponent{Component: "bios", Version: "2.10"}
	n, f := read([]node.FirmwareComponent{bios, card("A"), card("B")})
	c := Capture(n, ReadingOf(n, f, &inventory.BIOS{Pending: map[string]string{"Turbo": "Off"}, Settings: []node.BIOSSetting{
		{Name: "Label", Value: "box SN12345"},
		{Name: "MemSize", Value: "256", ReadOnly: new(true)},
		{Name: "Own", Value: "7", Unique: new(true)},
		{Name: "PxeDev", Value: "02:00:00:00:00:01"},
		{Name: "SerialComm", Value: "On"},
		{Name: "SerialNumber", Value: "X"},
		{Name: "SetupPassword", Value: node.Masked},
		{Name: "Turbo", Value: "On"},
	}}))
	b := c.Baseline
	b.Name = "a"
	require.NoError(t, b.Check())
	assert.Equal(t, map[string]string{"SerialComm": "On"}, b.BIOS)

	b.BIOS = nil
	stateAfter := func(readings ...[]node.FirmwareComponent) State {
		n, f := read(readings...)
		require.Len(t, Set{Compile(&b)}.Of(n), 1)
		return StateOf(b.Compare(ReadingOf(n, f, nil)))
	}
	whole := []node.FirmwareComponent{bios, card("C"), card("D")}
	assert.Equal(t, Equal, stateAfter(whole))
	assert.Equal(t, Unknown, stateAfter(whole, whole[:2]), "a card has gone")
	assert.Equal(t, Equal, stateAfter(whole, []node.FirmwareComponent{bios, card("C"), card("E")}), "a card was replaced")
	assert.Equal(t, Unknown, stateAfter(whole, whole[1:]), "the BMC no longer shows the BIOS")
}

func TestChangesBeginWithTheBMCAndKeepToThePlan(t *testing.T) { // J8
	b := Baseline{Firmware: []Component{withImage("bios", "2"), withImage("gpu*", "2"), withImage("bmc", "2")}, BIOS: map[string]string{"A": "1", "B": "1"}}
	changes := func(r Reading) Changes { return b.ChangesOf(r.Components, b.Compare(r)) }
	all := changes(Reading{
		Components: []Installed{{Component: "bios", Version: "1"}, {Component: "bmc", Version: "1"}, {Component: "gpu0", Version: "2"}, {Component: "gpu1", Version: "1"}},
		Settings:   []node.BIOSSetting{{Name: "A", Value: "1"}, {Name: "B", Value: "0"}},
	})
	assert.Regexp(t, `^[^A]*component:bmc [^A]*component:bios [^A]*component:gpu1 [^A]*step:update[^A]*name:B value:1[^A]*$`, fmt.Sprint(all.Steps()))
	assert.NotContains(t, fmt.Sprint(all.Steps()), "gpu0")

	planned := changes(Reading{Components: []Installed{{Component: "bmc", Version: "1"}}})
	assert.Equal(t, planned.Steps(), all.Within(inventory.JobTarget{Changes: planned.Mask()}).Steps())
}

func TestAllComponentsOfABundleAreNamedAndVerified(t *testing.T) {
	gpus := withImage("gpu*", "2.0")
	gpus.Targets = &[]string{}
	b := &Baseline{Firmware: []Component{gpus}}
	running := func(first, second string) *node.Node {
		return &node.Node{Hardware: &node.Summary{Inventory: node.PackComponents([]node.Component{{Name: "gpu0", Version: first}, {Name: "gpu1", Version: second}})}}
	}
	changes := b.ChangesOf(ReadingOf(running("1", "1"), nil, nil).Components, nil)
	assert.Equal(t, 2, strings.Count(fmt.Sprint(changes.Steps()), "component:"), "the driver sends the image once")

	job, target := &Job{Content: b}, inventory.JobTarget{Changes: changes.Mask()}
	require.NoError(t, job.Verify(running("2.0", "2.0"), target))
	require.ErrorContains(t, job.Verify(running("2.0", "2.0.0"), target), `gpu1 has version "2.0.0"`)
}

func TestEachModelAndEachImageIsTriedFirst(t *testing.T) { // J8
	nodes := map[string]*node.Node{}
	var targets []inventory.JobTarget
	add := func(name, model string, state node.State, changes byte) {
		nodes[name] = &node.Node{ProvisionState: state, Hardware: &node.Summary{Model: model}}
		targets = append(targets, inventory.JobTarget{UUID: name, Changes: []byte{changes}})
	}
	add("a-active", "A", node.Active, 0b111)
	add("a-little", "A", node.Available, 0b010)
	add("a-much", "A", node.Available, 0b011)
	add("a-other", "A", node.Available, 0b100)
	add("b1", "B", node.Active, 0b010)
	add("b2", "B", node.Active, 0b010)
	ordered, trial := Order(targets, func(uuid string) *node.Node { return nodes[uuid] })
	first := trial.All
	assert.Equal(t, 2, trial.Together)
	var names []string
	for i, target := range ordered {
		names = append(names, target.UUID)
		assert.Equal(t, i < first, target.First)
	}
	assert.Equal(t, "a-much b1 a-other | a-active a-little b2", strings.Join(names[:first], " ")+" | "+strings.Join(names[first:], " "))
}
