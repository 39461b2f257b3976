// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// consoleClient notices a theft soon, and waits for answers as long as in production.
func consoleClient(t *testing.T) *Client {
	cfg := patient()
	cfg.LineKeepalive, cfg.SlotBackOff = 200*time.Millisecond, time.Hour
	return started(t, cfg)
}

// consoleBMC has a running machine. It never drops output, however busy the host of the test is.
func consoleBMC(t *testing.T, fault sim.SOLFault) (*sim.BMC, *node.Node) {
	f := fleet(t, func(c *sim.Config) { c.BMCs, c.SOLRetries = 1, 1000 })
	f.BMC(0).SetPower(true)
	require.NoError(t, f.BMC(0).SetSOLFault(fault))
	return f.BMC(0), at(f.Addr(0))
}

type terminal struct {
	bmc.Line
	bmctest.Screen
}

func tryConsole(t *testing.T, e *Client, n *node.Node, force bool) (c *terminal, err error) {
	c = &terminal{}
	c.Line, err = e.ConsoleDriver().Serial.OpenLine(t.Context(), n, bmctest.Permit{}, &c.Screen, force)
	return c, err
}

func openConsole(t *testing.T, e *Client, n *node.Node, force bool) *terminal {
	t.Helper()
	c, err := tryConsole(t, e, n, force)
	require.NoError(t, err)
	return c
}

func (c *terminal) echo(t *testing.T, word string) string {
	t.Helper()
	c.Line.Write([]byte("echo " + word + "\r"))
	return c.Await(t, "\n"+word+"\r\nsim0:~# ")
}

func TestConsoleIsExact(t *testing.T) {
	t.Parallel()
	for _, kind := range []sim.SOLFault{"", sim.SOLSilent, sim.SOLSmall, sim.SOLZeroCount} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			onFakeClock(t, func(t *testing.T) {
				b, n := consoleBMC(t, kind)
				e := consoleClient(t)
				c := openConsole(t, e, n, false)
				var typed, screen strings.Builder
				for _, path := range []sim.Fault{"", sim.Reordered, sim.Duplicate} {
					require.NoError(t, b.SetFault(path))
					word := strings.Repeat("ü"+string(path), 10)
					fmt.Fprintf(&typed, "echo %s\r", word)
					fmt.Fprintf(&screen, "echo %s\r\n%[1]s\r\nsim0:~# ", word)
					require.Equal(t, screen.String(), c.echo(t, word))
				}
				require.Equal(t, typed.String(), b.Serial().Typed)
				c.Break()
				c.Await(t, "break received")
				require.NoError(t, e.Driver().Power.SetPower(t.Context(), n, bmc.Reset, bmctest.Permit{}))
				c.Await(t, "Booting from disk")
				require.Equal(t, 2, b.Sessions())
				c.Close()
				testwait.Until(t, "the console is released", func() bool { return b.Sessions() == 1 && b.Serial().Session == 0 && e.Stats().Sessions == 1 })
			})
		})
	}
}

func TestConsoleTheft(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		b, n := consoleBMC(t, "")
		e := consoleClient(t)
		c := openConsole(t, e, n, false)
		b.SetStolen(true)
		require.Equal(t, "BMC user 2 at 127.0.0.99 took the console", c.AwaitEvent(t, bmc.LineTaken).Reason)
		require.Zero(t, c.Line.Write([]byte("x")))
		b.SetStolen(false)
		c.AwaitEvent(t, bmc.LineLost)

		c = openConsole(t, e, n, false)
		b.SetStolen(true)
		c.Close()
		_, err := tryConsole(t, e, n, false)
		require.ErrorIs(t, err, bmc.ErrLineTaken)
		require.True(t, b.Serial().Stolen, "neither closing nor opening without force disturbs the other session")
		openConsole(t, e, n, true).echo(t, "back")
	})
}

func TestConsoleAnnouncedTheft(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		b, n := consoleBMC(t, sim.SOLSilent)
		cfg := patient()
		cfg.LineKeepalive = time.Hour
		c := openConsole(t, started(t, cfg), n, false)
		c.echo(t, "a")
		b.SetStolen(true)
		c.AwaitEvent(t, bmc.LineTaken)
	})
}

func TestConsoleTakeover(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault    sim.SOLFault
		level    string
		sessions int
	}{
		"closes the old session":  {sim.SOLHalfOpen, "ADMINISTRATOR", 1},
		"deactivates an orphan":   {sim.SOLOrphan, "ADMINISTRATOR", 1},
		"an operator deactivates": {"", "OPERATOR", 2},
	} {
		t.Run(name, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				b, n := consoleBMC(t, test.fault)
				n.DriverInfo["ipmi_priv_level"] = test.level
				old := openConsole(t, started(t, patient()), n, true)
				old.echo(t, "a")
				c := openConsole(t, consoleClient(t), n, true)
				require.Equal(t, test.sessions, b.Sessions())
				old.Line.Write([]byte("fenced"))
				c.echo(t, "b")
				require.Equal(t, "echo a\recho b\r", b.Serial().Typed)
			})
		})
	}
}

func TestConsoleAfterBMCReset(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		b, n := consoleBMC(t, "")
		e := consoleClient(t)
		c := openConsole(t, e, n, false)
		b.Reset()
		c.Line.Write([]byte("abc"))
		require.Equal(t, bmc.LineEvent{Kind: bmc.LineLost, Reason: "the BMC stopped answering", Unconfirmed: 3}, c.AwaitEvent(t, bmc.LineLost))
		c = openConsole(t, e, n, false)
		c.echo(t, "again")
		require.Equal(t, "echo again\r", b.Serial().Typed)

		require.NoError(t, e.Close(t.Context()))
		require.Contains(t, c.AwaitEvent(t, bmc.LineLost).Reason, "shutting down")
	})
}

func TestConsoleRefusals(t *testing.T) {
	t.Parallel()
	b, n := consoleBMC(t, "")
	e := consoleClient(t)
	for _, p := range []bmc.Permit{nil, bmctest.Permit{Dead: true}, bmctest.Permit{Refuse: io.EOF}} { // S14
		_, err := e.ConsoleDriver().Serial.OpenLine(t.Context(), n, p, &bmctest.Screen{}, true)
		require.ErrorIs(t, err, bmc.ErrPermit)
	}
	for _, c := range b.Commands() {
		require.NotEqual(t, "activate payload", c.Name)
	}
	n.DriverInfo["ipmi_quirks"] = "sol_plain_flags"
	_, err := tryConsole(t, e, n, true)
	require.ErrorContains(t, err, "remove sol_plain_flags")

	require.NoError(t, b.SetSOLFault(sim.SOLDisabled))
	_, err = tryConsole(t, e, n, true)
	require.Regexp(t, `ipmitool sol payload enable.*"admin"`, err)

	n.DriverInfo["ipmi_password"] = "wrong"
	for range 3 {
		_, err = tryConsole(t, e, n, true)
		require.ErrorIs(t, err, bmc.ErrLogin)
	}
	require.EqualValues(t, 1, e.Stats().Refused, "retries must not lock the account")
}

func TestConsoleOpeningStartsOverWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		b, n := consoleBMC(t, "")
		b.SetDead(true)
		e := started(t, quick())
		_, err := tryConsole(t, e, n, true)
		require.ErrorContains(t, err, "no answer")
		require.EqualValues(t, 3*2, e.Stats().Probes, "three tries with two probes each")
	})
}

func TestConsoleYieldsTheLastSlot(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.Sessions = 1 })
		cfg := patient()
		cfg.Timeouts = []time.Duration{20 * time.Second} // a repeated Open Session would take the one slot
		e, n := started(t, cfg), at(f.Addr(0))
		c := openConsole(t, e, n, false)
		_, err := e.Driver().Power.PowerState(t.Context(), n)
		require.NoError(t, err)
		require.Contains(t, c.AwaitEvent(t, bmc.LineLost).Reason, "power management needs the last one")
		_, err = tryConsole(t, e, n, false)
		require.ErrorIs(t, err, bmc.ErrNoSlot)
	})
}

type panickingSink struct{ bmctest.Screen }

func (*panickingSink) Output([]byte) { panic("in the sink") }

func TestConsolePanicEndsOneLine(t *testing.T) {
	t.Parallel()
	b, n := consoleBMC(t, "")
	e, err := New(patient())
	require.NoError(t, err)
	defer func() { require.NoError(t, e.Close(t.Context())) }()
	var sink panickingSink
	_, err = e.ConsoleDriver().Serial.OpenLine(t.Context(), n, bmctest.Permit{}, &sink, false)
	require.NoError(t, err)
	b.Print("x")
	require.Contains(t, sink.AwaitEvent(t, bmc.LineLost).Reason, "internal error")
	openConsole(t, e, n, false).echo(t, "alive")
}

// The machine behind ipmi_sim echoes. Each client takes the console from the one before, whose numbers the BMC still remembers.
func TestConsoleOpenIPMI(t *testing.T) {
	t.Parallel()
	o := startOpenIPMI(t, "")
	go func() {
		for {
			conn, err := o.serial.Accept()
			if err != nil {
				return
			}
			_, _ = io.Copy(conn, conn)
			_ = conn.Close()
		}
	}()
	n := at(o.addr, "ipmi_password", "secret")
	for round := range 3 {
		e := consoleClient(t)
		_, err := e.Driver().Power.PowerState(t.Context(), n) // waits until it listens
		require.NoError(t, err)
		if round > 0 {
			_, err = tryConsole(t, e, n, false)
			require.ErrorIs(t, err, bmc.ErrLineTaken)
		}
		c := openConsole(t, e, n, true)
		var text []byte
		for i := range 200 {
			text = fmt.Appendf(text, "%d.%d\r\n", round, i)
		}
		require.Len(t, text, c.Line.Write(text))
		require.Equal(t, string(text), c.Await(t, ".199\r\n"))
	}
}
