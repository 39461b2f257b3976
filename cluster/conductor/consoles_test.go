// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/client"
	"ferrite/console/stream"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// consoleUser is a client with a deadline for its whole test.
type consoleUser struct {
	*client.Client
	t   *testing.T
	ctx context.Context
}

func newConsoleUser(t *testing.T, c *Conductor, opts ...client.Option) consoleUser {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	u := consoleUser{newClient(t, c.APIURL(), append(opts, client.WithRetry(30, time.Second))...), t, ctx}
	t.Cleanup(func() { cancel(); u.Close() })
	return u
}

func (u consoleUser) fakeNode(name string) {
	_, err := u.CreateNode(u.ctx, client.NewNode{Driver: "fake-hardware", Name: name, Fields: map[string]any{"console_interface": "fake"}})
	require.NoError(u.t, err)
	u.enable(name)
}

func (u consoleUser) enable(name string) {
	require.NoError(u.t, u.SetConsole(u.ctx, name, true))
	u.await(name, func(n *client.Node) bool { return n.ConsoleEnabled })
}

func (u consoleUser) await(name string, ok func(*client.Node) bool) (n *client.Node) {
	u.t.Helper()
	testwait.Until(u.t, "a change of node "+name, func() bool {
		var err error
		n, err = u.GetNode(u.ctx, name)
		require.NoError(u.t, err)
		return ok(n)
	})
	return n
}

func (u consoleUser) attach(name string, o client.ConsoleOptions) *client.Console {
	c, err := u.Console(u.ctx, name, o)
	require.NoError(u.t, err)
	return c
}

// expect reads until output, [markers] and <state mode> contain want.
func (u consoleUser) expect(c *client.Console, want string) (seen string) {
	u.t.Helper()
	for !strings.Contains(seen, want) {
		e, err := c.Next()
		require.NoError(u.t, err, "wanted %q, found %q", want, seen)
		if seen += string(e.Data); e.Status != nil {
			seen += fmt.Sprintf("<%s %s>", e.State, e.Mode)
		} else if e.Text != "" {
			seen += "[" + e.Text + "]"
		}
	}
	return seen
}

func TestConsoleRoutes(t *testing.T) {
	t.Parallel()
	c := start(t, settings(t))
	u := newConsoleUser(t, c)
	u.fakeNode("n1")
	u.fakeNode("n2")
	first := u.attach("n1", client.ConsoleOptions{})
	u.expect(first, "n1:~# ")
	fmt.Fprint(first, "echo one\r")
	u.expect(first, "\none\r\n")
	first.Close()
	require.NoError(t, u.TypeOnConsole(u.ctx, "n1", "echo two\r"))
	second := u.attach("n1", client.ConsoleOptions{From: first.Position()})
	seen := u.expect(second, "\ntwo\r\n")
	assert.Contains(t, seen, "echo two")
	assert.NotContains(t, seen, "one")

	for path, want := range map[string]string{
		"/v1/x/nodes/n1/console":                 `200 .*"state":"open"`,
		"/v1/x/nodes/n1/console/log":             "200 .*echo one\none\n.*\ntwo\n",
		"/v1/x/nodes/n1/console/log?format=cast": `200 .*"version":3.*"o",`,
		"/v1/x/consoles?grep=two":                `200 {"total":2,"matched":1,.*"n1".*"match_count":2.*"n2"`,
		"/v1/x/consoles?selector=n2":             `200 {"total":1,`,
		"/v1/nodes/n1/states/console":            `200 .*"console_info":{}`,
		"/metrics":                               `200 .*conductor_console_lines{state="open"} 2`,
		"/v1/x/consoles?grep=(":                  "400 .*missing closing",
		"/v1/x/consoles?since=today":             "400 .*Invalid since",
		"/v1/x/nodes/n1/console?mode=spy":        "400 .*Invalid mode",
		"/v1/x/nodes/n1/console?from=7":          "400 .*Invalid from",
		"/v1/x/nodes/n1/console/log?format=pdf":  "400 .*Invalid format",
		"/v1/x/nodes/n3/console/log":             "404 ",
	} {
		code, text := ask(t, c, "GET", path, "")
		assert.Regexp(t, "(?s)^"+want, fmt.Sprint(code, " ", text), path)
	}

	require.NoError(t, u.SetConsole(u.ctx, "n1", false))
	u.expect(second, "<disabled")
	assert.Equal(t, 409, client.Status(u.TypeOnConsole(u.ctx, "n1", "x")))
	u.enable("n1")
	u.expect(second, "n1:~# ")
	require.NoError(t, second.Send(stream.Command{Type: "dance"}))
	u.expect(second, "[unknown command")
}

// N4.
func TestConsoleThatCannotBeRestoredStaysEnabled(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		c := start(t, cfg)
		u := newConsoleUser(t, c)
		u.fakeNode("n1")
		time.Sleep(time.Second) // only output from after the creation of a node is restored
		require.NoError(t, u.TypeOnConsole(u.ctx, "n1", "echo before\r"))
		u.expect(u.attach("n1", client.ConsoleOptions{}), "\nbefore")
		patch := func(op string) {
			testwait.Until(t, op, func() bool {
				code, _ := ask(t, c, "PATCH", "/v1/nodes/n1", `[{"path":"/driver_info/fake_console_error",`+op+`}]`)
				return code == 200
			})
		}
		patch(`"op":"add","value":"no cable"`)
		stop(t, c)

		c = start(t, cfg)
		u = newConsoleUser(t, c)
		viewer := u.attach("n1", client.ConsoleOptions{})
		u.expect(viewer, "\nbefore")
		u.await("n1", func(n *client.Node) bool { return strings.Contains(n.LastError, "no cable") })
		patch(`"op":"add","value":"no plug"`)
		n := u.await("n1", func(n *client.Node) bool { return strings.Contains(n.LastError, "no plug") })
		assert.True(t, n.ConsoleEnabled)
		assert.NotContains(t, n.LastError, "no cable")
		patch(`"op":"remove"`)
		u.expect(viewer, "[c1 restored the line; output between")
		u.await("n1", func(n *client.Node) bool { return n.LastError == "" })
		_, text := ask(t, c, "GET", "/v1/x/notifications", "")
		var events []string
		for line := range strings.Lines(text) {
			events = append(events, regexp.MustCompile(`console_restore\.\w+`).FindAllString(line, 1)...)
		}
		assert.Equal(t, []string{"console_restore.start", "console_restore.error", "console_restore.end"}, events)
	})
}

func TestConsoleRights(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	t.Parallel()
	cfg, dir := settings(t), t.TempDir()
	cfg.AuthStrategy, cfg.HtpasswdFile, cfg.RolesFile = "http_basic", filepath.Join(dir, "users"), filepath.Join(dir, "roles")
	cfg.ConsoleAccess = []string{"operator:read"}
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(cfg.HtpasswdFile, fmt.Appendf(nil, "ann:%s\nbob:%[1]s\ncy:%[1]s\n", hash), 0o600))
	require.NoError(t, os.WriteFile(cfg.RolesFile, []byte("ann:admin\nbob:operator\ncy:reader\n"), 0o600))
	c := start(t, cfg)
	as := func(user string) consoleUser { return newConsoleUser(t, c, client.WithBasicAuth(user, "secret")) }
	ann, bob, cy := as("ann"), as("bob"), as("cy")
	ann.fakeNode("n1")
	assert.Equal(t, 403, statusOf(cy.Console(cy.ctx, "n1", client.ConsoleOptions{})))
	assert.Equal(t, 403, statusOf(cy.ConsoleLog(cy.ctx, "n1", time.Time{}, false)))
	assert.Equal(t, 403, statusOf(cy.Consoles(cy.ctx, "", stream.Query{})))
	assert.Equal(t, 403, statusOf(bob.Console(bob.ctx, "n1", client.ConsoleOptions{Mode: stream.Steal})))
	assert.Equal(t, 403, client.Status(bob.TypeOnConsole(bob.ctx, "n1", "x")))

	writer, reader := ann.attach("n1", client.ConsoleOptions{}), bob.attach("n1", client.ConsoleOptions{})
	require.NoError(t, reader.Send(stream.Command{Type: stream.ModeCommand, Mode: stream.Write}))
	fmt.Fprint(reader, "echo bob\r")
	bob.expect(reader, "[your role may only read")

	require.NoError(t, os.WriteFile(cfg.RolesFile+".new", []byte("ann:admin\nbob:reader\n"), 0o600))
	require.NoError(t, os.Rename(cfg.RolesFile+".new", cfg.RolesFile))
	for err == nil {
		_, err = reader.Next()
	}
	assert.Equal(t, 403, client.Status(err), err)
	fmt.Fprint(writer, "echo ann\r")
	assert.NotContains(t, ann.expect(writer, "\nann"), "bob")
}

func TestConsoleOverTCP(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	t.Parallel()
	cfg := settings(t)
	cfg.Console.TCP = true
	c := start(t, cfg)
	u := newConsoleUser(t, c)
	u.fakeNode("n1")
	_, text := ask(t, c, "GET", "/v1/nodes/n1/states/console", "")
	url := regexp.MustCompile(`"type":"socat","url":"tcp://(127.0.0.1:\d+)"`).FindStringSubmatch(text)
	require.NotNil(t, url, text)
	dial := func(from string) net.Conn {
		conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}).Dial("tcp", url[1])
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		require.NoError(t, conn.SetDeadline(time.Now().Add(time.Minute)))
		return conn
	}
	refusal, err := io.ReadAll(dial("127.0.0.2"))
	require.NoError(t, err)
	assert.Contains(t, string(refusal), "not issued to 127.0.0.2")

	conn := dial("127.0.0.1")
	fmt.Fprint(conn, "echo plain\r")
	for seen, buf := "", make([]byte, 100); !strings.Contains(seen, "\nplain"); {
		n, err := conn.Read(buf)
		require.NoError(t, err)
		seen += string(buf[:n])
	}
	ask(t, c, "PATCH", "/v1/nodes/n1", `[{"op":"add","path":"/instance_uuid","value":"cccccccc-0000-4000-8000-000000000003"}]`)
	_, err = io.ReadAll(conn)
	require.NoError(t, err, "a new tenant ends the connection")
}

func TestConsoleReturnsAfterResetAndTheft(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cfg, bmcs := settings(t), simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.SOLRetries = 1, 1000 })
		cfg.IPMI.LineKeepalive = 200 * time.Millisecond
		c, machine := start(t, cfg), bmcs.BMC(0)
		u := newConsoleUser(t, c)
		ask(t, c, "POST", "/v1/nodes", simulatedNode(bmcs, 0, "n1", `,"console_interface":"ipmitool-socat"`))
		u.enable("n1")
		_, text := ask(t, c, "GET", "/v1/nodes/n1/states/console", "")
		assert.Contains(t, text, `"type":"websocket"`)
		viewer := u.attach("n1", client.ConsoleOptions{})
		u.expect(viewer, "<open")

		machine.SetStolen(true)
		u.expect(viewer, "<taken")
		require.NoError(t, viewer.Send(stream.Command{Type: stream.ModeCommand, Mode: stream.Steal}))
		u.expect(viewer, "[the line is back")
		machine.Reset()
		u.expect(viewer, "[the line is back")
		machine.Print("\x1b]52;c;aGk=\a\x1b[31mred")
		u.expect(viewer, "\x1b[31mred")
		for raw, want := range map[bool]string{false: "\x1b[31mred", true: "\x1b]52;c;aGk=\a\x1b[31mred"} {
			records, err := u.ConsoleLog(u.ctx, "n1", time.Time{}, raw)
			require.NoError(t, err)
			assert.Equal(t, want, string(stream.Raw(records)))
		}
	})
}

func TestAnIPMIConsoleThatKeepsDroppingIsListedWithItsReason(t *testing.T) { // N4
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.Health.Interval = 15 * time.Minute
		c := start(t, cfg)
		bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
		at, u := bmcs.Addr(0), newConsoleUser(t, c)
		info := map[string]any{"ipmi_address": at.Addr().String(), "ipmi_port": at.Port(), "ipmi_username": "admin", "ipmi_password": "password"}
		_, err := u.CreateNode(u.ctx, client.NewNode{Driver: "ipmi", Name: "n1", DriverInfo: info, Fields: map[string]any{"console_interface": "ipmitool-socat"}})
		require.NoError(t, err)
		require.NoError(t, u.SetProvision(u.ctx, "n1", "manage"))
		u.await("n1", func(n *client.Node) bool { return n.ProvisionState == "manageable" })
		problemsAfter := func(wait time.Duration) string {
			time.Sleep(wait)
			report, err := u.Problems(t.Context(), client.ProblemQuery{Limit: 1})
			require.NoError(t, err)
			return fmt.Sprint(report.Causes)
		}

		require.NoError(t, bmcs.BMC(0).SetSOLFault(sim.SOLReset))
		u.enable("n1")
		assert.Regexp(t, "console/down.*keeps ending soon after its opening: the BMC stopped answering", problemsAfter(6*time.Minute))

		require.NoError(t, bmcs.BMC(0).SetSOLFault(""))
		assert.NotContains(t, problemsAfter(4*time.Minute), "console/down")
	})
}
