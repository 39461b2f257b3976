// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	simredfish "ferrite/internal/sim/redfish"
)

func TestSSHNoKeyReachesAShell(t *testing.T) { // S23
	for _, fault := range []simredfish.Fault{simredfish.ShellSlow, simredfish.ShellRefuses, simredfish.ShellEnds} {
		t.Run(string(fault), func(t *testing.T) {
			onSSHRig(t, "hpe", func(t *testing.T, r *sshRig) {
				r.enable("n1")
				r.bmc.SetFault(fault)
				r.restart(time.Millisecond) // so no key is on its way when the console ends

				viewer := r.view(r.consoleUser)
				for range 60 {
					time.Sleep(707 * time.Millisecond)
					fmt.Fprint(viewer, "#\r")
				}
				require.Contains(t, r.bmc.Stats().ShellInput, "vsp\rstop")
				require.NotContains(t, r.bmc.Stats().ShellInput, "#")
				require.Equal(t, fault == simredfish.ShellRefuses, r.machine.Serial().Typed == "")
			})
		})
	}
}

func TestSSHWithoutASignIsWatchedUntilASettingNamesOne(t *testing.T) { // S23
	onSSHRig(t, "lenovo", func(t *testing.T, r *sshRig) {
		r.bmc.SetFault(simredfish.ShellOther)
		r.enable("n1")
		r.machine.Print("ready")
		r.expect(r.view(r.consoleUser), "ready")
		require.ErrorContains(t, r.TypeOnConsole(r.ctx, "n1", "x"), "no sign is known")

		const row = `[{vendor: Lenovo, prompt: "\nsystem>", command: console start, sign: ready, escapes: ["\e("]}]`
		r.cfg.Redfish.SSHShellsFile = filepath.Join(t.TempDir(), "shells.yaml")
		require.NoError(t, os.WriteFile(r.cfg.Redfish.SSHShellsFile, []byte(row), 0o600))
		require.Empty(t, r.restart(time.Minute))
		require.ErrorContains(t, r.TypeOnConsole(r.ctx, "n1", "x"), `has not printed "ready"`)

		r.machine.Print("ready")
		r.expect(r.view(r.consoleUser), "has attached the console")
		require.NoError(t, r.TypeOnConsole(r.ctx, "n1", "a\x1b(b"))
		time.Sleep(time.Second)
		require.Equal(t, "a\x1bb", r.machine.Serial().Typed)

		require.NoError(t, os.WriteFile(r.cfg.Redfish.SSHShellsFile, []byte("[broken"), 0o600))
		for _, on := range []bool{false, true} {
			require.NoError(t, r.SetConsole(r.ctx, "n1", on))
			time.Sleep(30 * time.Second)
		}
		require.ErrorContains(t, r.TypeOnConsole(r.ctx, "n1", "x"), `has not printed "ready"`, "the last good rows stay")
	})
}

func TestSSHOnAnOlderIDRAC(t *testing.T) {
	onSSHRig(t, "dell", func(t *testing.T, r *sshRig) {
		r.bmc.SetFault(simredfish.ShellOther)
		r.enable("n1")
		viewer := r.view(r.consoleUser)
		fmt.Fprint(viewer, "a\x1db")
		r.expect(viewer, "a key was dropped")
		time.Sleep(10 * time.Second)
		require.Equal(t, "console com2\r", r.bmc.Stats().ShellInput, "the line has opened once")

		r.machine.Print("before\r\n/admin1-> from a manual\r\nafter")
		r.expect(viewer, "before\r\n/admin1-> from a manual\r\nafter")
		time.Sleep(10 * time.Second)
		require.NoError(t, r.TypeOnConsole(r.ctx, "n1", "x"))
	})
}

func TestSSHComesBackByItself(t *testing.T) {
	onSSHRig(t, "hpe", func(t *testing.T, r *sshRig) {
		r.bmc.SetFault(simredfish.ShellStale)
		r.enable("n1")
		r.bmc.SetFault(simredfish.BreaksLogin)
		time.Sleep(30 * time.Second)
		require.Contains(t, r.await("n1", func(*client.Node) bool { return true }).LastError, "hung up during")

		r.bmc.SetFault(simredfish.SecondHostKey)
		time.Sleep(time.Minute)
		require.NoError(t, r.TypeOnConsole(r.ctx, "n1", "x"))
	})
}

func TestSSHDoesNotFightForAConsole(t *testing.T) {
	onSSHRig(t, "hpe", func(t *testing.T, r *sshRig) {
		r.bmc.SetFault(simredfish.ShellStale) // a person who takes the console again and again looks the same
		r.enable("n1")
		time.Sleep(3 * time.Minute)
		require.Equal(t, 2, strings.Count(r.bmc.Stats().ShellInput, "stop"), "at the first opening, and after the first loss")
	})
}

func TestSSHHangUpsLockNoAccount(t *testing.T) {
	onSSHRig(t, "dell", func(t *testing.T, r *sshRig) {
		r.enable("n1")
		r.bmc.SetFault(simredfish.BreaksLogin)
		for range 2 {
			r.restart(7 * time.Minute)
			require.Equal(t, 2, r.bmc.Stats().RefusedLogins)
		}
	})
}

func TestSSHConsoleThatStaysDownIsAProblem(t *testing.T) {
	onSSHRig(t, "hpe", func(t *testing.T, r *sshRig) {
		problems := func() string {
			report, err := r.Problems(r.ctx, client.ProblemQuery{Limit: 1})
			require.NoError(t, err)
			return fmt.Sprint(report.Causes)
		}
		require.NoError(t, r.SetProvision(r.ctx, "n1", "manage"))
		r.await("n1", func(n *client.Node) bool { return n.ProvisionState == "manageable" })
		r.enable("n1")

		r.cfg.Health.Interval = 15 * time.Minute
		r.bmc.SetFault(simredfish.ShellRefuses)
		require.Contains(t, r.restart(3*time.Minute), `"vsp" with "The serial port is in use by another session."`)
		require.Contains(t, problems(), "console/down")

		r.bmc.SetFault("")
		time.Sleep(2 * time.Minute)
		require.NotContains(t, problems(), "console/down")
	})
}

func TestSSHConsoleThatKeepsEndingIsAProblem(t *testing.T) { // N4
	onSSHRig(t, "hpe", func(t *testing.T, r *sshRig) {
		problems := func() string {
			report, err := r.Problems(r.ctx, client.ProblemQuery{Limit: 1})
			require.NoError(t, err)
			return fmt.Sprint(report.Causes)
		}
		lastError := func() string { return r.await("n1", func(*client.Node) bool { return true }).LastError }
		endLineFor := func(span time.Duration) {
			for range span / (5 * time.Second) {
				r.machine.Print("\r\n</>hpiLO-> ")
				time.Sleep(5 * time.Second)
			}
			r.consoleUser = r.as("ann") // with a new deadline
		}
		require.NoError(t, r.SetProvision(r.ctx, "n1", "manage"))
		r.await("n1", func(n *client.Node) bool { return n.ProvisionState == "manageable" })
		r.enable("n1")
		r.cfg.Health.Interval = 15 * time.Minute
		r.restart(time.Minute)

		endLineFor(10 * time.Second)
		require.Empty(t, lastError())

		endLineFor(6 * time.Minute)
		require.Contains(t, lastError(), "keeps ending")
		require.Contains(t, problems(), "console/down")

		time.Sleep(3 * time.Minute)
		r.consoleUser = r.as("ann")
		require.Empty(t, lastError())
		require.NotContains(t, problems(), "console/down")
		require.NoError(t, r.TypeOnConsole(r.ctx, "n1", "x"))
	})
}
