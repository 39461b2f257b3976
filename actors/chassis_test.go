// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/redfish"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/memnet"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// sledRig is one simulated Redfish controller, whose machines are on, and the real driver with its default limits.
type sledRig struct {
	fleet  *sim.Fleet
	server *simredfish.Server
	driver *bmc.Driver
	cfg    redfish.Config
	nodes  []*node.Node

	deaf   atomic.Bool // requests are lost
	silent atomic.Bool // so are attempts to connect
}

type sledConn struct {
	net.Conn
	deaf *atomic.Bool
}

func (c sledConn) Write(p []byte) (int, error) {
	if c.deaf.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func newSledRig(t *testing.T, systems int, answer time.Duration, auth string) *sledRig {
	network := memnet.Use(t)
	r := &sledRig{fleet: simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Latency, c.Hurry = systems, answer, 1 })}
	ln, err := network.Listen("tcp", ":0")
	require.NoError(t, err)
	web := simredfish.Config{Listen: ":0", Listener: ln, Vendor: "dell", Plain: true, Systems: systems}
	r.server, err = simredfish.New(web, r.fleet)
	require.NoError(t, err)
	go r.server.Run(context.Background())

	cfg := redfish.Defaults()
	cfg.AuthType = auth
	cfg.Dial = func(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
		if r.silent.Load() {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		conn, err := network.DialContext(ctx, "tcp", to.String())
		return sledConn{conn, &r.deaf}, err
	}
	r.cfg = cfg
	client := redfish.New(cfg)
	t.Cleanup(func() {
		client.Close(context.Background())
		r.server.Close()
		time.Sleep(time.Minute) // for the answers under way
	})
	r.driver = client.Drivers()["redfish"]

	for i := range systems {
		r.fleet.BMC(i).SetPower(true)
		r.nodes = append(r.nodes, &node.Node{DriverInfo: r.server.DriverInfo(i)})
	}
	return r
}

func (r *sledRig) mostAtOnce() (most int) {
	for i := range r.nodes {
		most = max(most, r.server.BMC(i).Stats().MostInFlight)
	}
	return most
}

// askAll reads all machines at once, each for a user's request of its own.
func (r *sledRig) askAll(t *testing.T, want error) {
	var wg sync.WaitGroup
	for _, n := range r.nodes {
		wg.Go(func() {
			_, err := r.driver.Power.PowerState(bmc.Insist(t.Context()), n)
			assert.ErrorIs(t, err, want)
		})
	}
	wg.Wait()
}

// rebootAll enrolls the machines without a power sync, and requests their reboots.
func (r *sledRig) rebootAll(t *testing.T) (*world, []string) {
	r.driver.Poller, r.driver.Caps.PowerSync = nil, false
	w := newWorld(t, func(c *Config) {
		c.Policy.Valid, c.Policy.ChangeTimeout, c.FirstRead = 10*time.Second, time.Minute, time.Second
		c.Drivers["redfish"] = r.driver
	})
	var ids []string
	for _, sled := range r.nodes {
		ids = append(ids, w.create(func(n *node.Node) { n.Driver, n.DriverInfo = "redfish", sled.DriverInfo }))
	}

	for _, id := range ids {
		w.must(id, node.SetPower{Target: node.Rebooting})
	}
	return w, ids
}

func TestAllSledsOfASlowControllerReboot(t *testing.T) { // S9
	slow.Costly(t)
	for auth, most := range map[string]int{"session": 8, "basic": 2} {
		t.Run(auth, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				r := newSledRig(t, 45, 3*time.Second, auth)
				w, ids := r.rebootAll(t)
				time.Sleep(time.Hour / time.Duration(2*most))

				for i, id := range ids {
					require.Empty(t, w.wait(id, "the end", idle).LastError)
					require.Equal(t, 2, r.server.BMC(i).Stats().Mutations)
					require.True(t, r.fleet.BMC(i).Power())
				}
				require.Equal(t, most, r.mostAtOnce())
			})
		})
	}
}

// eachDeadController runs a test for each way to be dead. One request fails within the timeout.
func eachDeadController(t *testing.T, test func(t *testing.T, r *sledRig, timeout time.Duration)) {
	for _, row := range []struct{ silent, session bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		t.Run(fmt.Sprintf("%+v", row), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				r := newSledRig(t, 45, 100*time.Millisecond, "auto")
				timeout := redfish.Defaults().ReadTimeout
				if row.session {
					r.askAll(t, nil)
				} else if row.silent {
					timeout = redfish.Defaults().ConnectTimeout
				}

				r.deaf.Store(true)
				r.silent.Store(row.silent)
				test(t, r, timeout)
			})
		})
	}
}

func TestRequestsForADeadControllerFailInTime(t *testing.T) { // S9
	slow.Costly(t)
	eachDeadController(t, func(t *testing.T, r *sledRig, timeout time.Duration) {
		w, ids := r.rebootAll(t)
		began := time.Now()
		for _, id := range ids {
			for n, _ := w.store.Node(id); !idle(n) && time.Since(began) < time.Hour; n, _ = w.store.Node(id) {
				time.Sleep(time.Second)
			}
			require.NotEmpty(t, w.wait(id, "the end", idle).LastError)
		}

		deadline := r.driver.Caps.Retry + time.Minute
		require.Less(t, time.Since(began), deadline+timeout+5*time.Second)
	})
}

func TestReadingsOfADeadControllerFailInTime(t *testing.T) {
	eachDeadController(t, func(t *testing.T, r *sledRig, timeout time.Duration) {
		failed := make(sledSink, len(r.nodes))
		for _, n := range r.nodes {
			h, err := r.driver.Poller.Prepare(n)
			require.NoError(t, err)
			h.Poll(failed)
		}

		began := time.Now()
		for i := range r.nodes {
			require.Error(t, <-failed)
			require.Less(t, time.Since(began), time.Duration(i+1)*timeout+time.Second, "as if read one by one")
		}
	})
}

type sledSink chan error

func (s sledSink) PowerPolled(_ node.PowerState, err error) { s <- err }

func TestHangingSledsHoldUpNoNeighbour(t *testing.T) {
	for _, row := range []struct {
		systems, hanging int
		auth             string
		unnoticed        int // rounds
	}{{2, 1, "session", 0}, {16, 4, "session", 0}, {16, 12, "session", 1}, {4, 2, "basic", 1}} {
		bubble.Test(t, func(t *testing.T) {
			r := newSledRig(t, row.systems, 100*time.Millisecond, row.auth)
			r.askAll(t, nil)
			var handles []bmc.Handle
			for i, n := range r.nodes {
				h, err := r.driver.Poller.Prepare(n)
				require.NoError(t, err)
				handles = append(handles, h)
				if i < row.hanging {
					r.server.BMC(i).SetFault(simredfish.SledHangs)
				}
			}

			hung, sound := make(sledSink, row.systems), make(sledSink, 1)
			for round := range 3 {
				for _, h := range handles[:row.hanging] {
					h.Poll(hung)
				}
				time.Sleep(time.Second)
				for _, h := range handles[row.hanging:] {
					began := time.Now()
					h.Poll(sound)
					require.NoError(t, <-sound)
					if round >= row.unnoticed {
						assert.Less(t, time.Since(began), time.Second, "%+v", row)
					}
				}
				for range row.hanging {
					require.ErrorContains(t, <-hung, "502")
				}
			}
			assert.LessOrEqual(t, r.server.BMC(0).Stats().Logins, 1, "the session stays")
		})
	}
}

func TestOneRefusalAnswersForAllSleds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := newSledRig(t, 8, time.Second, "auto")
		r.fleet.BMC(0).SetPassword("changed")
		for command := range 2 {
			r.askAll(t, bmc.ErrLogin)
			require.Equal(t, command+1, r.server.BMC(0).Stats().RefusedLogins)
		}

		r.fleet.BMC(0).SetPassword("password")
		r.askAll(t, nil)
	})
}

func TestWaitingSledsDoNotSendARejectedPassword(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := newSledRig(t, 8, time.Second, "basic")
		r.askAll(t, nil)
		time.Sleep(21 * time.Second)
		r.fleet.BMC(0).SetPassword("changed")
		r.askAll(t, bmc.ErrLogin)
		require.Equal(t, 2, r.server.BMC(0).Stats().RefusedLogins, "those that were in flight")
	})
}

func TestSledConformance(t *testing.T) {
	for _, auth := range []string{"session", "basic"} {
		t.Run(auth, func(t *testing.T) {
			bmctest.RunDevice(t, bubble.Test, func(t *testing.T) bmctest.Device {
				r := newSledRig(t, 32, time.Second, auth)
				return bmctest.Device{
					Start: func() *bmc.Driver {
						client := redfish.New(r.cfg)
						t.Cleanup(func() { client.Close(context.Background()) })
						return client.Drivers()["redfish"]
					},
					Nodes:          r.nodes,
					ChangePassword: func() { r.fleet.BMC(0).SetPassword("changed") },
					RefusedLogins:  func() int { return r.server.BMC(0).Stats().RefusedLogins },
					Faults:         []func(){func() { r.server.BMC(0).SetFault(simredfish.SledHangs) }},
				}
			})
		})
	}
}
