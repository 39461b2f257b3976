// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"os"
	"testing"

	"ferrite/node"
)

// Operations that version 0.1.0 had under way, one in each phase, as it wrote them: the next owner ends each of them as that version would have.
func TestOperationsOfTheReleasedVersionGoOn(t *testing.T) {
	data, err := os.ReadFile("testdata/operations-0.1.0.json")
	if err != nil {
		t.Fatal(err)
	}
	var records map[string]*node.Node
	if err := json.Unmarshal(data, &records); err != nil {
		t.Fatal(err)
	}
	want := map[string]struct {
		state node.State
		power node.PowerState
	}{
		"adopt 1": {node.Active, node.PowerOff}, "boot device 1": {node.Active, node.PowerOn}, "clean 1": {node.Manageable, node.PowerOff}, "clean 2": {node.Manageable, node.PowerOff},
		"console 1": {node.Active, node.PowerOn}, "deploy 1": {node.Active, node.PowerOff}, "inspect 1": {node.Manageable, node.PowerOff}, "power on 1": {node.Available, node.PowerOn},
		"provide 1": {node.Available, node.PowerOff}, "reboot 1": {node.Active, node.PowerOn}, "reboot 2": {node.Active, node.PowerOn}, "rebuild 1": {node.Active, node.PowerOff},
		"rescue 1": {node.Rescue, node.PowerOn}, "service 1": {node.Active, node.PowerOff}, "soft off 1": {node.Active, node.PowerOff}, "tear down 1": {node.Available, node.PowerOff},
		"tear down 2": {node.Available, node.PowerOff}, "unrescue 1": {node.Active, node.PowerOn}, "verify 1": {node.Manageable, node.PowerOff},
	}
	if len(records) != len(want) {
		t.Errorf("%d operations, wanted %d", len(records), len(want))
	}
	for name, n := range records {
		s := newStory()
		s.env.Self = node.Owner{Name: "c2", Incarnation: 7}
		s.n = n
		told := s.step(node.Activated{}, false) + s.run()
		w := want[name]
		if s.n.Intent != nil || s.n.ProvisionState != w.state || s.n.PowerState != w.power || s.n.LastError != "" {
			t.Errorf("%s ends in %q, %q, error %q, wanted %q, %q:\n%s", name, s.n.ProvisionState, s.n.PowerState, s.n.LastError, w.state, w.power, told)
		}
	}
}
