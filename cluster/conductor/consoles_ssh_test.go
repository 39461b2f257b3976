// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/client"
	"ferrite/console/stream"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// sshRig has the node n1, whose console is not enabled yet. Its own user is an admin.
type sshRig struct {
	consoleUser
	cfg     Config
	c       *Conductor
	bmcs    *sim.Fleet
	bmc     *simredfish.BMC
	machine *sim.BMC
}

func onSSHRig(t *testing.T, vendor string, test func(*testing.T, *sshRig)) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cfg, dir := settings(t), t.TempDir()
		cfg.Policy.Enabled["console"] = []string{"no-console", "redfish-ssh"}
		cfg.AuthStrategy, cfg.HtpasswdFile, cfg.RolesFile = "http_basic", filepath.Join(dir, "users"), filepath.Join(dir, "roles")
		hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(cfg.HtpasswdFile, fmt.Appendf(nil, "ann:%s\nbob:%[1]s\n", hash), 0o600))
		require.NoError(t, os.WriteFile(cfg.RolesFile, []byte("ann:admin\nbob:operator\n"), 0o600))

		r := &sshRig{consoleUser: consoleUser{t: t}, cfg: cfg, c: start(t, cfg)}
		r.bmcs = simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
		web := simtest.Redfish(t, r.bmcs, vendor)
		r.bmc, r.machine = web.BMC(0), r.bmcs.BMC(0)
		r.consoleUser = r.as("ann")

		fields := map[string]any{"console_interface": "redfish-ssh", "properties": map[string]any{"vendor": "dell"}}
		_, err = r.CreateNode(r.ctx, client.NewNode{Driver: "redfish", Name: "n1", DriverInfo: web.DriverInfo(0), Fields: fields})
		require.NoError(t, err)
		test(t, r)
	})
}

func (r *sshRig) as(user string) consoleUser {
	return newConsoleUser(r.t, r.c, client.WithBasicAuth(user, "secret"))
}

// restart returns the node's last error after the new conductor has run for some time.
func (r *sshRig) restart(wait time.Duration) string {
	require.NoError(r.t, r.c.Shutdown(r.t.Context()))
	r.c = start(r.t, r.cfg)
	time.Sleep(wait)

	r.consoleUser = r.as("ann")
	return r.await("n1", func(*client.Node) bool { return true }).LastError
}

func (r *sshRig) view(u consoleUser) *client.Console {
	viewer := u.attach("n1", client.ConsoleOptions{})
	r.t.Cleanup(viewer.Close)
	return viewer
}

func TestSSHViewersCannotPutAnEscapeTogether(t *testing.T) { // S23
	const keys = "a\x1c\x1b((b\r\x1bTc"
	for vendor, dropped := range map[string]string{"dell": "\x1c", "hpe": "((", "supermicro": "T", "ami": ""} {
		t.Run(vendor, func(t *testing.T) {
			onSSHRig(t, vendor, func(t *testing.T, r *sshRig) {
				r.enable("n1")
				viewers := []*client.Console{r.view(r.consoleUser), r.view(r.consoleUser)}
				for i, key := range keys {
					fmt.Fprint(viewers[i%2], string(key))
					time.Sleep(100 * time.Millisecond)
				}
				require.Equal(t, strings.Replace(keys, dropped, "", 1), r.machine.Serial().Typed)

				r.machine.Print("still attached")
				r.expect(viewers[0], "still attached")

				bob := r.as("bob")
				require.Equal(t, vendor == "ami", bob.TypeOnConsole(bob.ctx, "n1", "x") == nil, "only there is no shell")
			})
		})
	}
}

func TestSSHThroughAShellIsForAdmins(t *testing.T) { // S23
	onSSHRig(t, "hpe", func(t *testing.T, r *sshRig) {
		bob := r.as("bob")
		early := r.view(bob) // the way is not known yet, so only the hub can refuse
		bob.enable("n1")
		fmt.Fprint(early, "x")
		bob.expect(early, "input was dropped: only system admins")

		bob.expect(r.view(bob), "<open read>")
		require.Equal(t, 403, statusOf(bob.Console(bob.ctx, "n1", client.ConsoleOptions{Mode: stream.Steal})))
		require.Equal(t, 403, client.Status(bob.TypeOnConsole(bob.ctx, "n1", "x")))

		r.cfg.TypeThroughShell = true
		require.Empty(t, r.restart(time.Minute))
		bob = r.as("bob")
		require.NoError(t, bob.TypeOnConsole(bob.ctx, "n1", "allowed"))
		time.Sleep(time.Second)
		require.Equal(t, "allowed", r.machine.Serial().Typed)
	})
}

func TestSSHHostKeyNeedsAnOperatorOrARepair(t *testing.T) { // S23
	onSSHRig(t, "dell", func(t *testing.T, r *sshRig) {
		require.NoError(t, r.SetProvision(r.ctx, "n1", "manage"))
		r.await("n1", func(n *client.Node) bool { return n.ProvisionState == "manageable" })
		r.enable("n1")

		r.bmc.SetFault(simredfish.NewHostKey)
		advice := regexp.MustCompile(`ferrite node accept n1 --host-key (\S+)"`).FindStringSubmatch(r.restart(time.Minute))
		require.NotNil(t, advice)

		accept := client.Op{Op: "add", Path: "/driver_info/" + node.AcceptHostKey, Value: "true"}
		require.Equal(t, 400, statusOf(r.Patch(r.ctx, "n1", accept)))
		accept.Value = advice[1]
		n, err := r.Patch(r.ctx, "n1", accept)
		require.NoError(t, err)
		require.NotContains(t, n.DriverInfo, node.AcceptHostKey)
		viewer := r.view(r.consoleUser)
		r.expect(viewer, "<open")

		r.machine.ReplaceBoard()
		r.expect(viewer, "[the line is back")
		stored, _ := r.c.store.Node(n.UUID)
		require.NotEqual(t, advice[1], stored.SSH.HostKey)
	})
}

func TestSSHRefusalsLockNoAccount(t *testing.T) {
	onSSHRig(t, "dell", func(t *testing.T, r *sshRig) {
		r.enable("n1")
		r.bmc.SetFault(simredfish.RefusesSSH)
		for range 3 {
			require.Contains(t, r.restart(7*time.Minute), "more could lock its account")
		}
		require.Equal(t, 2, r.bmc.Stats().RefusedLogins)

		for _, on := range []bool{false, true} {
			require.NoError(t, r.SetConsole(r.ctx, "n1", on))
			time.Sleep(10 * time.Second)
		}
		require.Equal(t, 2, r.bmc.Stats().RefusedLogins, "a request gets no try beyond the budget")

		r.bmc.SetFault("")
		r.restart(time.Hour)
		r.enable("n1")
	})
}
