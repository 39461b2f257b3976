// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

const (
	patience = 90 * time.Second
	password = "pässwort"
	logShown = 1000 // bytes of each process, if the test fails
)

// site is a set of conductor processes and their machines.
type site struct {
	t          *testing.T
	conductors []conductor
	api        *client.Client // of the first conductor, as admin
	machines   *sim.Fleet
}

type conductor struct {
	name, url string
	kill      func() // SIGKILL
}

// newSite starts conductors with the given flags and waits until all of them serve.
func newSite(t *testing.T, size int, flags ...string) *site {
	return newSiteAs(t, size, client.WithBasicAuth("admin", password), flags...)
}

// newSiteAs is newSite with the admin's credentials.
func newSiteAs(t *testing.T, size int, admin client.Option, flags ...string) *site {
	if testing.Short() || os.Getenv("FERRITE_BIN") == "" {
		t.Skip(`run by "make browser"`)
	}
	s := &site{t: t}
	all, err := launch.Cluster(writeFile(t, "key", clusterkey.New()), slices.Repeat([]string{"127.0.0.1"}, size)...)
	require.NoError(t, err)
	for _, c := range all {
		if size == 1 {
			c = launch.Conductor{Name: c.Name, KeyFile: c.KeyFile, API: c.API, NATS: c.NATS}
		}
		c.Dir = t.TempDir()
		cmd := exec.Command(os.Getenv("FERRITE_BIN"), slices.Concat([]string{"serve", "--ipmi-subnet-rate", "0", "--ipmi-min-command-interval", "0"}, c.Flags(), flags)...)
		cmd.Env = []string{}
		s.conductors = append(s.conductors, conductor{c.Name, "http://" + c.API, launchtest.Start(t, c.Name, cmd, logShown).Kill})
	}
	s.api = client.New(s.url(), client.WithVersion("latest"), admin, client.WithConnections(64), client.WithRetry(20, 50*time.Millisecond))
	t.Cleanup(s.api.Close)
	testwait.Within(s.t, patience, "the conductors serve", func() bool {
		state, err := s.api.Cluster(t.Context())
		return err == nil && state.Quorum && state.Survives == size/2 && strings.Count(string(state.Raw), `"alive"`) == size
	})
	return s
}

// withUsers returns the flags for three users who are named after their roles.
func withUsers(t *testing.T) []string {
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	require.NoError(t, err)
	return []string{
		"--auth-strategy", "http_basic",
		"--htpasswd-file", writeFile(t, "users", fmt.Sprintf("reader:%[1]s\noperator:%[1]s\nadmin:%[1]s\n", hash)),
		"--roles-file", writeFile(t, "roles", "reader:reader\noperator:operator\nadmin:admin\n"),
	}
}

func writeFile(t *testing.T, name, text string) string {
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func freeAddress(t *testing.T) string {
	address, err := launch.Address("127.0.0.1")
	require.NoError(t, err)
	return address
}

func (s *site) url() string { return s.conductors[0].url }

// call sends a request that must succeed.
func (s *site) call(method, path string, body any) (answer map[string]any) {
	s.t.Helper()
	var out any
	if method != "PUT" {
		out = &answer
	}
	require.NoError(s.t, s.api.Do(s.t.Context(), method, "/v1/"+path, body, out))
	return answer
}

func (s *site) set(name, field string, value any) {
	s.t.Helper()
	s.call("PATCH", "nodes/"+name, []map[string]any{{"op": "add", "path": "/" + field, "value": value}})
}

// move sends a provision verb and waits for the state.
func (s *site) move(name, verb string, state node.State) {
	s.t.Helper()
	require.NoError(s.t, s.api.SetProvision(s.t.Context(), name, verb))
	testwait.Within(s.t, patience, name+" is "+string(state), func() bool { return s.field(name, "provision_state") == string(state) })
}

// field returns a field of a node as text.
func (s *site) field(name, field string) string {
	s.t.Helper()
	return fmt.Sprint(s.call("GET", "nodes/"+name, nil)[field])
}

// nameOf puts 40 machines in a rack: r1n1, r1n2 and so on.
func nameOf(i int) string { return fmt.Sprintf("r%dn%d", i/40+1, i%40+1) }

func (s *site) simulate(count int) {
	s.machines = simtest.Fleet(s.t, func(c *sim.Config) { c.BMCs = count })
}

// login is the driver_info of machine i as an IPMI node.
func (s *site) login(i int) map[string]any {
	at := s.machines.Addr(i)
	return map[string]any{"ipmi_address": at.Addr().String(), "ipmi_port": at.Port(), "ipmi_username": "admin", "ipmi_password": "password"}
}

// enroll creates IPMI nodes. The first running ones are verified and on.
func (s *site) enroll(count, running int) *site {
	s.simulate(count)
	limited, cancel := context.WithTimeout(s.t.Context(), 5*patience)
	defer cancel()
	all, ctx := errgroup.WithContext(limited)
	all.SetLimit(64)
	for i := range count {
		all.Go(func() error {
			_, err := s.api.CreateNode(ctx, client.NewNode{Name: nameOf(i), Driver: "ipmi", DriverInfo: s.login(i), Fields: object{"deploy_interface": "fake"}})
			if err != nil || i >= running {
				return err
			}
			s.machines.BMC(i).SetPower(true)
			if err = s.api.SetProvision(ctx, nameOf(i), "manage"); err == nil {
				_, err = s.api.WaitProvision(ctx, nameOf(i), node.Manageable)
			}
			return err
		})
	}
	require.NoError(s.t, all.Wait())
	return s
}

// enableConsole returns the console's URL, if it has one.
func (s *site) enableConsole(name, consoleInterface string) string {
	s.set(name, "console_interface", consoleInterface)
	s.call("PUT", "nodes/"+name+"/states/console", map[string]any{"enabled": true})
	var console struct {
		Enabled bool                 `json:"console_enabled"`
		Info    struct{ URL string } `json:"console_info"`
	}
	testwait.Within(s.t, patience, "the console is enabled", func() bool {
		return s.api.Do(s.t.Context(), "GET", "/v1/nodes/"+name+"/states/console", nil, &console) == nil && console.Enabled
	})
	return console.Info.URL
}
