// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notifications

import (
	"strings"
	"testing"
	"time"

	"ferrite/notify"
)

func TestEventLine(t *testing.T) {
	at := time.Date(2026, 11, 21, 5, 6, 7, 89_000_000, time.Local)
	cases := []struct {
		event string
		data  map[string]any
		want  string
	}{
		{"node.power_set.start", map[string]any{"name": "r01n01", "to_power": "power on"}, "r01n01       node.power_set.start               to power on"},
		{"node.power_set.error", map[string]any{"name": "r01n01", "to_power": "power on", "last_error": "no answer"}, "r01n01       node.power_set.error               to power on: no answer"},
		{"node.power_state_corrected.success", map[string]any{"uuid": "u1", "from_power": nil, "power_state": "power off"}, "u1           node.power_state_corrected.success unknown -> power off"},
		{"node.power_state_corrected.success", map[string]any{"name": "n", "from_power": "power on", "power_state": nil}, "n            node.power_state_corrected.success power on -> unknown"},
		{"node.provision_set.end", map[string]any{"name": "n", "previous_provision_state": "verifying", "provision_state": "manageable", "event": "done", "last_error": "old"}, "n            node.provision_set.end             verifying -> manageable by done"},
		{"node.maintenance_set.end", map[string]any{"name": "n", "maintenance": true, "maintenance_reason": "a fan"}, "n            node.maintenance_set.end           on: a fan"},
		{"node.maintenance_set.end", map[string]any{"name": "n", "maintenance": false}, "n            node.maintenance_set.end           off"},
		{"port.create.end", map[string]any{"uuid": "p", "address": "52:54:00:00:00:01"}, "p            port.create.end                    52:54:00:00:00:01"},
		{"chassis.delete.end", map[string]any{"name": "evil\x1b[2J"}, "evil [2J     chassis.delete.end"},
		{"odd", map[string]any{}, "             odd"},
	}
	for _, c := range cases {
		got := eventLine(notify.Heard{Event: "baremetal." + c.event, At: at, Data: c.data}, false)
		if want := "05:06:07.089  " + c.want; got != want {
			t.Errorf("%s:\n%q, wanted\n%q", c.event, got, want)
		}
	}
	subnet := map[string]any{"subnet": "192.0.2.0/24", "nodes": 24.0, "failing": 9.0, "text": "it is the network"}
	if got, want := eventLine(notify.Heard{Event: "ferrite.bmc_subnet.down", At: at, Data: subnet}, false), "05:06:07.089  192.0.2.0/24 bmc_subnet.down                    9 of 24 BMCs fail: it is the network"; got != want {
		t.Errorf("%q, wanted\n%q", got, want)
	}
	erasure := map[string]any{"uuid": "u", "node_name": "n1", "result": "partial"}
	if got := eventLine(notify.Heard{Event: "ferrite.node.erasure", At: at, Data: erasure}, false); !strings.Contains(got, " n1 ") || !strings.HasSuffix(got, " partial") {
		t.Errorf("an erasure reads %q", got)
	}
	if got := eventLine(notify.Heard{Event: "baremetal.node.power_set.error", At: at, Data: nil}, true); !strings.Contains(got, "\x1b[31m") {
		t.Errorf("an error is not red: %q", got)
	}
}
