// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node/gate"
)

// notingProgram is a driver program that notes each command in a file beside itself.
const notingProgram = `#!/bin/sh
state=off
while read -r call; do
  case $call in
  *'"state":"on"'*) state=on; echo on >>"$0.log" ;;
  *'"state":"off"'*) state=off; echo off >>"$0.log" ;;
  *set_boot*) echo boot >>"$0.log" ;;
  esac
  echo "${call%%,*},\"version\":1,\"state\":\"$state\"}"
done
`

// tryProgram runs the cases of a driver program. Another process cannot follow the fake clock.
func (l *actLedger) tryProgram(t *testing.T) {
	r := &guardRig{flowRig: flowRig{t: t}, cfg: settings(t)}
	r.cfg.OnEffect, r.cfg.ProgramDir = l.onEffect, t.TempDir()
	program := filepath.Join(r.cfg.ProgramDir, "pdu")
	require.NoError(t, os.WriteFile(program, []byte(notingProgram), 0o700))
	r.cfg.Policy.HardwareTypes = append(r.cfg.Policy.HardwareTypes, "pdu")
	r.cfg.EnablePrograms(&r.cfg.Policy)
	r.c = start(t, r.cfg)
	r.want(201, "POST", "nodes", `{"name":"outlet","driver":"pdu","driver_info":{"plugin_address":"127.0.0.1"}}`)

	for _, c := range []struct {
		status              int
		path, body, command string
		act                 gate.Acts
	}{
		{202, "states/power", `{"target":"power on"}`, "on", gate.Starts},
		{202, "states/power", `{"target":"power off"}`, "off", gate.SwitchesOff},
		{204, "management/boot_device", `{"boot_device":"pxe"}`, "boot", gate.SetsBoot},
	} {
		r.want(c.status, "PUT", "nodes/outlet/"+c.path, c.body)
		testwait.Until(t, "the end of the operation", func() bool { return r.record("outlet").Intent == nil })

		commands, err := os.ReadFile(program + ".log")
		require.NoError(t, err)
		require.NoError(t, os.Remove(program+".log"))
		require.Equal(t, c.command, strings.TrimSpace(string(commands)))

		l.mu.Lock()
		effects := l.effects["outlet"]
		l.mu.Unlock()
		require.True(t, effects[len(effects)-1].Acts.Has(c.act), "the command %q was not declared", c.command)
	}
}
