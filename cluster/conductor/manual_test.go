// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestAManualNodeSaysThatNothingWasSwitchedOrErased(t *testing.T) {
	log := &lines{}
	cfg := settings(t)
	require.NotContains(t, cfg.Policy.Enabled["deploy"], "noop", "it is off by default")
	cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
	cfg.Policy.HardwareTypes, cfg.Policy.Enabled["deploy"] = []string{"manual-management"}, []string{"direct", "noop"}
	c := start(t, cfg)
	code, text := ask(t, c, "POST", "/v1/nodes", `{"name":"m","driver":"manual-management","deploy_interface":"noop"}`)
	require.Equal(t, 201, code, text)
	for _, step := range []struct{ kind, target, until, history string }{
		{"provision", "manage", `"provision_state":"manageable"`, ""},
		{"power", "power on", `"power_state":"power on"`, `The machine is not switched`},
		{"provision", "provide", `"provision_state":"available"`, "Disks were not erased"},
		{"provision", "active", `"provision_state":"active"`, `Nothing was written to the disk: deploy interface \"noop\"`},
		{"provision", "deleted", `"provision_state":"available"`, ""},
	} {
		code, text = ask(t, c, "PUT", "/v1/nodes/m/states/"+step.kind, `{"target":"`+step.target+`"}`)
		require.Equal(t, 202, code, text)
		testwait.Until(t, step.until, func() bool {
			_, text := ask(t, c, "GET", "/v1/nodes/m", "")
			return strings.Contains(text, step.until) && strings.Contains(text, `"reservation":null`)
		})
		_, text = ask(t, c, "GET", "/v1/nodes/m/history", "")
		require.Contains(t, text, step.history)
	}
	require.Equal(t, 2, strings.Count(text, "Disks were not erased"))
	testwait.Until(t, "the log says so", func() bool {
		return log.count("Nothing was written")+log.count("Disks were not erased") == 3 && log.count("switch the machine by hand") > 0
	})

	_, text = ask(t, c, "GET", "/v1/nodes/m/validate", "")
	require.Contains(t, text, `"power":{"result":true,"reason":"Warning: `)
	require.Contains(t, text, `"deploy":{"result":true,"reason":"Warning: nothing is written to the disk`)
	code, text = ask(t, c, "PUT", "/v1/nodes/m/management/boot_device", `{"boot_device":"disk"}`)
	require.Equal(t, 204, code, text)
}
