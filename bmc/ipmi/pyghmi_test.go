// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/engine"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/memnet"
	"ferrite/node"
)

// withPyghmi runs a test with the default timeouts against a simulated pyghmi. Package test has the real one.
func withPyghmi(t *testing.T, test func(*testing.T, *Client, *sim.BMC, *node.Node)) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		b, n := consoleBMC(t, "")
		require.NoError(t, b.SetFault(sim.Pyghmi))
		test(t, started(t, patient()), b, n)
	})
}

// cuttable is a socket whose packets get lost while cut is set. Unlike a dead BMC, the one behind it keeps its sessions.
type cuttable struct {
	engine.Socket
	cut *atomic.Bool
}

func (s cuttable) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	if s.cut.Load() {
		return len(b), nil
	}
	return s.Socket.WriteToUDPAddrPort(b, to)
}

func cuttableClient(t *testing.T) (*Client, *atomic.Bool) {
	cut := new(atomic.Bool)
	cfg := patient()
	cfg.Listen = func() engine.Socket { return cuttable{memnet.Of(t).ListenUDP(), cut} }
	return started(t, cfg), cut
}

func TestPyghmiTakesOneLoginAfterAnother(t *testing.T) {
	withPyghmi(t, func(t *testing.T, e *Client, b *sim.BMC, n *node.Node) {
		for _, action := range []bmc.Action{bmc.Off, bmc.On, bmc.Off} {
			require.NoError(t, e.Driver().Power.SetPower(t.Context(), n, action, bmctest.Permit{}))
			require.Equal(t, action == bmc.On, b.Power())
			time.Sleep(130 * time.Second)
		}
		require.Zero(t, e.Stats().Retransmits)
	})
}

func TestPyghmiAfterOutages(t *testing.T) {
	withPyghmi(t, func(t *testing.T, _ *Client, _ *sim.BMC, n *node.Node) {
		e, cut := cuttableClient(t)
		for range 4 {
			_, err := e.Driver().Power.PowerState(t.Context(), n)
			require.NoError(t, err)

			cut.Store(true)
			_, err = e.Driver().Power.PowerState(t.Context(), n)
			require.Error(t, err)
			cut.Store(false)
		}
	})
}

// Its answers come after the first timeout, so it gets several copies of Open Session.
func TestSlowPyghmiRefusesNoLogin(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.Latency = 1500 * time.Millisecond })
		require.NoError(t, f.BMC(0).SetFault(sim.Pyghmi))
		e := started(t, patient())
		for range 10 {
			_, err := e.Driver().Power.PowerState(t.Context(), at(f.Addr(0)))
			require.NoError(t, err)
			time.Sleep(2 * time.Minute)
		}
	})
}

func TestPyghmiConsoleBesidePower(t *testing.T) {
	withPyghmi(t, func(t *testing.T, e *Client, b *sim.BMC, n *node.Node) {
		h := prepare(t, e, n)
		for range 3 { // the two sessions exchange their ports
			c := openConsole(t, e, n, false)
			require.NoError(t, read(t, h).err)
			time.Sleep(time.Minute)
			require.NoError(t, read(t, h).err)
			require.NoError(t, read(t, h).err)
			c.echo(t, "alive")

			text := strings.Repeat("0123456789", 100) + "."
			b.Print(text)
			require.Contains(t, c.Await(t, "9."), text)

			c.Close()
			time.Sleep(time.Second)
			require.Zero(t, b.Serial().Session, "the console is still active")
		}
		require.Zero(t, e.Stats().Retransmits)
	})
}

func TestPyghmiConsoleOfTheNextHolderIsLeftAlone(t *testing.T) {
	withPyghmi(t, func(t *testing.T, e *Client, _ *sim.BMC, n *node.Node) {
		other := started(t, patient())
		first := openConsole(t, e, n, false)
		first.echo(t, "first")
		second := openConsole(t, other, n, true)
		first.Close()
		_, err := tryConsole(t, e, n, false)
		require.ErrorIs(t, err, bmc.ErrLineTaken)
		second.echo(t, "second")

		third := openConsole(t, e, n, true)
		time.Sleep(30 * time.Second)
		require.Equal(t, "the BMC ended the console", second.AwaitEvent(t, bmc.LineLost).Reason)
		third.echo(t, "third")
	})
}

func TestPyghmiConsoleReturnsAfterAnOutage(t *testing.T) {
	withPyghmi(t, func(t *testing.T, _ *Client, b *sim.BMC, n *node.Node) {
		e, cut := cuttableClient(t)
		c := openConsole(t, e, n, false)
		cut.Store(true)
		time.Sleep(2 * time.Minute)
		c.AwaitEvent(t, bmc.LineLost)
		cut.Store(false)
		require.NotZero(t, b.Serial().Session)

		openConsole(t, e, n, false).echo(t, "back")
	})
}
