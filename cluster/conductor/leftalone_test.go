// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// leftAloneAsks are requests for a node m0 whose hardware type, or power interface, is disabled, with their responses.
var leftAloneAsks = []struct {
	method, path, body string
	code               int // without the hardware type
	power              int // without the power interface alone
}{
	{"PUT", "/v1/nodes/m0/states/power", `{"target":"power off"}`, 404, 400},
	{"PUT", "/v1/nodes/m0/states/provision", `{"target":"clean","clean_steps":[{"interface":"bios","step":"factory_reset"}]}`, 404, 400},
	{"PUT", "/v1/nodes/m0/management/inject_nmi", `{}`, 404, 400},
	{"GET", "/v1/nodes/m0/validate", "", 404, 200},
	{"GET", "/v1/nodes/m0", "", 200, 200},
	{"GET", "/v1/nodes?driver=ipmi", "", 200, 200},
	{"PATCH", "/v1/nodes/m0", `[{"op":"add","path":"/extra/a","value":1}]`, 200, 200},
	{"PATCH", "/v1/nodes/m0", `[{"op":"add","path":"/driver_info/ipmi_password","value":"other"}]`, 200, 200},
	{"PUT", "/v1/nodes/m0/traits/CUSTOM_A", "", 204, 204},
	{"PUT", "/v1/nodes/m0/maintenance", `{}`, 202, 202},
	{"DELETE", "/v1/nodes/m0/maintenance", "", 202, 202},
}

// managementAsks go through another interface than power.
var managementAsks = []struct{ method, path, body string }{
	{"PUT", "/v1/nodes/m0/management/boot_device", `{"boot_device":"pxe"}`},
	{"GET", "/v1/nodes/m0/management/boot_device", ""},
	{"GET", "/v1/nodes/m0/management/boot_device/supported", ""},
	{"GET", "/v1/x/nodes/m0/sensors", ""},
	{"GET", "/v1/x/nodes/m0/events", ""},
	{"PUT", "/v1/x/nodes/m0/identify", `{}`},
	{"POST", "/v1/nodes/m0/vendor_passthru/bmc_reset", `{}`},
}

// A machine that was enrolled before its hardware type, or an interface, was disabled is neither read nor switched nor put back, while
// its record stays editable.
func TestWhatIsSwitchedOffIsLeftAlone(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		bmcs := simulated(t, 1)
		cfg := settings(t)
		c := start(t, cfg)
		managed(t, c, bmcs, 1)
		testwait.Until(t, "the node is managed", func() bool {
			_, text := ask(t, c, "GET", "/v1/nodes/m0", "")
			return strings.Contains(text, `"provision_state":"manageable"`)
		})
		stop(t, c)
		heard := bmcs.Stats().PacketsIn
		quiet := func(what string) {
			t.Helper()
			if n := c.Fleet().Sweep().Round(t.Context(), 1); n != 0 {
				t.Errorf("%s: the sweep reads %d nodes", what, n)
			}
			if now := bmcs.Stats().PacketsIn; now != heard {
				t.Errorf("%s: the BMC was sent %d packets", what, now-heard)
			}
		}

		told := &lines{}
		all := cfg.Policy
		cfg.Policy.HardwareTypes, cfg.Logger = []string{"fake-hardware"}, slog.New(slog.NewTextHandler(told, nil))
		cfg.SyncInterval, cfg.RecoveryEvery = 10*time.Millisecond, 10*time.Millisecond
		c = start(t, cfg)
		testwait.Until(t, "the node has its actor", func() bool { return c.Fleet().Sweep().Len() == 1 })
		for _, q := range leftAloneAsks {
			if code, text := ask(t, c, q.method, q.path, q.body); code != q.code || code == 404 && !strings.Contains(text, "No valid host was found. Reason: No conductor service registered which supports driver ipmi") {
				t.Errorf("%s %s %s: %d %s, wanted %d", q.method, q.path, q.body, code, text, q.code)
			}
		}
		for _, q := range managementAsks {
			if code, text := ask(t, c, q.method, q.path, q.body); code != 404 || !strings.Contains(text, "No valid host was found") {
				t.Errorf("%s %s %s: %d %s, wanted 404", q.method, q.path, q.body, code, text)
			}
		}
		quiet("without the hardware type")
		const why = `1 node is left alone, neither read nor switched: enabled_hardware_types does not have \"ipmi\"`
		if _, text := ask(t, c, "GET", "/v1/x/cluster", ""); !strings.Contains(text, why) || !told.has("left alone", "enabled_hardware_types") {
			t.Errorf("who asks how the cluster is hears %s, the log %v", text, told)
		}
		stop(t, c)

		cfg.Policy = all
		cfg.Policy.Enabled = map[string][]string{}
		for kind, names := range all.Enabled {
			cfg.Policy.Enabled[kind] = names
		}
		cfg.Policy.Enabled["power"] = slices.DeleteFunc(slices.Clone(all.Enabled["power"]), func(s string) bool { return s == "ipmitool" })
		c = start(t, cfg)
		testwait.Until(t, "the node has its actor", func() bool { return c.Fleet().Sweep().Len() == 1 })
		for _, q := range leftAloneAsks {
			code, text := ask(t, c, q.method, q.path, q.body)
			if code != q.power || code == 400 && !strings.Contains(text, "ironic.hardware.interfaces.power") {
				t.Errorf("%s %s %s without power interface: %d %s, wanted %d", q.method, q.path, q.body, code, text, q.power)
			}
		}
		if _, text := ask(t, c, "GET", "/v1/nodes/m0/validate", ""); !strings.Contains(text, `"power":{"result":false,"reason":"Could not find the following interface`) {
			t.Errorf("validate says %s", text)
		}
		quiet("without the power interface")

		if code, text := ask(t, c, "PATCH", "/v1/nodes/m0?reset_interfaces=true", `[{"op":"replace","path":"/driver","value":"fake-hardware"}]`); code != 200 {
			t.Errorf("another driver: %d %s", code, text)
		}
		if code, text := ask(t, c, "DELETE", "/v1/nodes/m0", ""); code != 204 {
			t.Errorf("delete: %d %s", code, text)
		}
	})
}
