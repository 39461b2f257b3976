// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// told words a stage.
func told(s Stage) string {
	var words []string
	for _, w := range slices.Concat(s.Protection, s.Writes) {
		var changes Patch
		switch w := w.(type) {
		case Patch:
			changes = w
		case Provision:
			words = append(words, w.Verb)
			changes = w.Changes
		default:
			words = append(words, strings.TrimPrefix(fmt.Sprintf("%T", w), "intake."))
		}
		for _, op := range changes {
			words = append(words, fmt.Sprintf("%s=%v", op["path"], op["value"]))
		}
	}
	if len(s.Outcome.Warnings) > 0 {
		words = append(words, "warns")
	}
	if s.Failure != nil {
		words = append(words, "fails")
	}
	return strings.ReplaceAll(strings.Join(words, " "), "/retired=true /retired_reason="+copyMark, "mark")
}

func TestATakeoverGoesByBothRecords(t *testing.T) {
	active := wire.InIronic{
		State: node.Active, Goal: node.Active, Instance: map[string]any{"instance_uuid": "i"}, Protection: map[string]any{"protected": true},
	}
	free := wire.InIronic{State: node.Available, Goal: node.Manageable}
	kept := wire.InIronic{State: node.Available, Goal: node.Available}
	failed := wire.InIronic{State: node.AdoptFailed, Goal: node.Manageable}
	in := func(state node.State, retirement string) *node.Node {
		return &node.Node{ProvisionState: state, Retired: retirement != "", RetiredReason: retirement}
	}
	for name, c := range map[string]struct {
		ironic wire.InIronic
		n      *node.Node
		want   string
	}{
		"deployed since the copy":  {active, in(node.Enroll, ""), "mark manage"},
		"verified without a mark":  {active, in(node.Manageable, ""), "mark adopt /instance_uuid=i /protected=true"},
		"adopted by hand":          {active, in(node.Active, copyMark), "/protected=true /instance_uuid=i /retired=false"},
		"deployed anew here":       {active, in(node.Active, ""), "warns"},
		"undeployed here":          {active, in(node.Available, ""), ""},
		"in another state":         {active, in(node.InspectFailed, copyMark), "fails"},
		"freed since the copy":     {free, in(node.Manageable, copyMark), "/retired=false"},
		"retired before its mark":  {free, in(node.Manageable, copyMark+"; old"), "/retired=false /retired=true /retired_reason=old"},
		"marked by a file":         {free, in(node.Manageable, node.InUsePrefix+"db"), ""},
		"marked by a file, a copy": {free, in(node.Enroll, node.InUsePrefix+"db"), "manage"},
		"adoption failed there":    {failed, in(node.Manageable, copyMark), "warns"},
		"unused here":              {kept, &node.Node{ProvisionState: node.Manageable, Newcomer: node.NewcomerIdle}, "provide"},
		"perhaps used here":        {kept, in(node.Manageable, ""), ""},
	} {
		a := wire.Arrival{Node: map[string]any{"retired": false}, Ironic: &c.ironic, Manage: true}
		assert.Equal(t, c.want, told(TakeOver(a, Records{Node: c.n})), name)
	}
}

func TestAVerifiedCopyGetsWhatIronicHasLearnedSince(t *testing.T) {
	a := wire.Arrival{
		Node:   map[string]any{"owner": "bob", "automated_clean": false, "properties": map[string]any{"skip_block_devices": "DATA", "cpus": 8}},
		Ironic: &wire.InIronic{State: node.Active, Goal: node.Active},
		Manage: true,
	}
	n := &node.Node{ProvisionState: node.Manageable, Retired: true, RetiredReason: copyMark, Properties: map[string]any{"cpus": 4}}

	stage := TakeOver(a, Records{Node: n})
	assert.Equal(t, "/automated_clean=false /owner=bob /properties/skip_block_devices=DATA adopt warns", told(stage))
	assert.Contains(t, stage.Outcome.Warnings[0], "its own properties.cpus")

	assert.Empty(t, told(TakeOver(a, Records{Node: &node.Node{ProvisionState: node.Active}})), "the takeover is over")
}

func TestEnrollingAgain(t *testing.T) {
	marks := wire.Arrival{Mark: true, Node: map[string]any{"retired_reason": copyMark}}
	numbered := wire.Arrival{Serial: "A", Manage: true}
	other := &node.Summary{Serial: "B"}
	for name, c := range map[string]struct {
		a    wire.Arrival
		n    node.Node
		want string
	}{
		"available":        {marks, node.Node{ProvisionState: node.Available}, "manage mark"},
		"cleaned by now":   {marks, node.Node{ProvisionState: node.CleanWait}, "fails"},
		"a new number":     {numbered, node.Node{ProvisionState: node.Enroll}, "/driver_info/expected_serial=A manage"},
		"an advisory one":  {wire.Arrival{Serial: "A", Advisory: true}, node.Node{ProvisionState: node.Enroll}, ""},
		"verified earlier": {numbered, node.Node{ProvisionState: node.Manageable, Hardware: other}, ""},
		"verified earlier, and running": {
			numbered, node.Node{ProvisionState: node.Manageable, Hardware: other, Newcomer: node.NewcomerRunning}, "SetMaintenance warns",
		},
		"the column is left out now": {
			wire.Arrival{Advisory: true},
			node.Node{ProvisionState: node.Enroll, DriverInfo: map[string]any{node.ExpectedSerialKey: "A"}},
			"/driver_info/expected_serial=<nil>",
		},
		"held, and corrected since": {
			wire.Arrival{Serial: "B"}, node.Node{ProvisionState: node.Manageable, Hardware: other, Suspect: true}, "warns",
		},
		"verified by the previous release": {
			numbered,
			node.Node{ProvisionState: node.Manageable, Hardware: other, DriverInfo: map[string]any{node.ExpectedSerialKey: "A"}},
			"SetMaintenance /driver_info/expected_serial=<nil>",
		},
	} {
		assert.Equal(t, c.want, told(Enroll(c.a, Records{Node: &c.n})), name)
	}
}

func TestAChangedPasswordOutlastsTheSheet(t *testing.T) {
	a := wire.Arrival{Login: map[string]any{"ipmi_password": "factory"}, Manage: true}
	n := &node.Node{ProvisionState: node.Enroll, LastError: "the BMC does not answer"}
	n.DriverInternalInfo = map[string]any{node.PasswordKeyKey: "2027a"}
	assert.Equal(t, "manage", told(Enroll(a, Records{Node: n})))
}

func TestANodeInUseGetsTheCorrectedLoginOrAWarning(t *testing.T) {
	a := wire.Arrival{Login: map[string]any{"ipmi_password": "right"}}
	n := &node.Node{ProvisionState: node.Enroll, Retired: true, RetiredReason: node.InUsePrefix + "db"}
	assert.Equal(t, "warns", told(Enroll(a, Records{Node: n})))

	n.LastError = "the BMC refused the login"
	assert.Equal(t, "/driver_info/ipmi_password=right", told(Enroll(a, Records{Node: n})))
}

func TestAColumnTakesEffectOrIsNamed(t *testing.T) {
	a := wire.Arrival{Manage: true, Node: map[string]any{
		"owner": "lab", "conductor_group": "A", "deploy_interface": "fake", "retired": true,
		"driver_info": map[string]any{"redfish_verify_ca": false, "redfish_address": "bmc", "redfish_password": "p"},
	}}
	n := &node.Node{ProvisionState: node.Enroll, ConductorGroup: "a", Interfaces: map[string]string{"deploy": "direct"}}
	stage := Enroll(a, Records{Node: n})
	assert.Equal(t, "/driver_info/redfish_verify_ca=false manage", told(stage))
	assert.Equal(t, []string{"deploy_interface", "owner"}, stage.Outcome.Unapplied)

	n.ProvisionState = node.Manageable
	stage = Enroll(a, Records{Node: n})
	assert.Empty(t, told(stage))
	assert.Equal(t, []string{"deploy_interface", "driver_info.redfish_verify_ca", "owner"}, stage.Outcome.Unapplied)
}

func TestALargeNumberInDriverInfoEqualsItself(t *testing.T) {
	n := &node.Node{ProvisionState: node.Manageable, DriverInfo: map[string]any{"size": 1e6, "sizes": []any{1e6}}}
	for size, differs := range map[any]bool{json.Number("1000000"): false, "1000000": false, json.Number("1000001"): true} {
		info := map[string]any{"size": size, "sizes": []any{json.Number("1000000")}}
		found := Enroll(wire.Arrival{Node: map[string]any{"driver_info": info}}, Records{Node: n}).Outcome
		assert.Equal(t, differs, found.Error != "", size)
	}
}

func TestAColumnThatFerriteHasChangedFailsNoRow(t *testing.T) {
	type object = map[string]any
	disk, volume := object{"root_device": object{"serial": "DISK"}}, object{"wwn": "VOLUME"}
	raid := object{"logical_disks": []any{object{"is_root_volume": true, "root_device_hint": volume}}}
	detected := object{node.OriginalDeployKey: "autodetect", node.DetectedDeployKey: "direct"}

	for name, c := range map[string]struct {
		given object
		n     node.Node
		fails bool
	}{
		"an instance has ended":    {given: object{"instance_name": "db", "instance_uuid": "aaaaaaaa-1111-4222-8333-444444444444"}},
		"a lease has ended":        {given: object{"lessee": "a"}},
		"a deployment has leased":  {given: object{"lessee": "a"}, n: node.Node{Lessee: "b", DriverInternalInfo: object{node.AutomaticLessee: "b"}}},
		"an operator has leased":   {given: object{"lessee": "a"}, n: node.Node{Lessee: "b"}, fails: true},
		"a serial was verified":    {given: object{"driver_info": object{node.ExpectedSerialKey: "S1"}}},
		"a disk was written off":   {given: object{"driver_info": object{node.RemovedDiskKey: "S1"}}},
		"another setting":          {given: object{"driver_info": object{"ipmi_cipher_suite": "3"}}, fails: true},
		"accelerators were found":  {given: object{"properties": object{"accelerators": []any{}}}},
		"a root volume was built":  {given: object{"properties": disk}, n: node.Node{RaidConfig: raid, Properties: object{"root_device": volume}}},
		"another root disk":        {given: object{"properties": disk}, n: node.Node{Properties: object{"root_device": volume}}, fails: true},
		"no root disk":             {given: object{"properties": disk}, fails: true},
		"another deploy interface": {given: object{"deploy_interface": "autodetect"}, n: node.Node{Interfaces: map[string]string{"deploy": "direct"}}, fails: true},
		"an interface was detected": {
			given: object{"deploy_interface": "autodetect"},
			n:     node.Node{Interfaces: map[string]string{"deploy": "direct"}, DriverInternalInfo: detected},
		},
	} {
		c.n.ProvisionState = node.Available
		found := Enroll(wire.Arrival{Node: c.given}, Records{Node: &c.n}).Outcome
		assert.NotEmpty(t, found.Unapplied, name)
		assert.Equal(t, c.fails, found.Error != "", name)
	}
}

func TestTheVerdictOnASerialNumber(t *testing.T) {
	for _, c := range []struct {
		a               wire.Arrival
		want            wire.SerialCheck
		fails, warnings bool
	}{
		{wire.Arrival{}, "", false, false},
		{wire.Arrival{Serial: "b1"}, wire.SerialConfirmed, false, false},
		{wire.Arrival{Serial: "5.254E+11"}, wire.SerialNotCompared, false, false},
		{wire.Arrival{Serial: "A1"}, wire.SerialDiffers, true, false},
		{wire.Arrival{Serial: "A1", Advisory: true}, wire.SerialDiffers, false, true},
	} {
		found := Enroll(c.a, Records{Node: &node.Node{ProvisionState: node.Active, Hardware: &node.Summary{Serial: "B1"}}}).Outcome
		assert.Equal(t, c.want, found.SerialCheck, c.a)
		assert.Equal(t, c.fails, found.Error != "", c.a)
		assert.Equal(t, c.warnings, len(found.Warnings) > 0, c.a)
	}
}
