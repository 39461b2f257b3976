// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
	"ferrite/node/rules"
)

// The boot servers of three conductors. Nothing connects to them.
const serverA, serverB, serverC = "http://127.0.0.1", "http://127.0.0.2", "http://127.0.0.3"

// bootByIPXE gives the node a deploy interface, and an owner with serverA.
func (r *bay) bootByIPXE(deploy string) {
	r.bootURL = serverA
	r.rewrite(func(n *node.Node) {
		n.Interfaces = maps.Clone(n.Interfaces)
		n.Interfaces["boot"], n.Interfaces["deploy"] = "ipxe", deploy
	})
}

// diskless runs a test with a ramdisk instance that the conductor of serverA has deployed.
func diskless(t *testing.T, test func(r *bay)) {
	inBay(t, func(r *bay) {
		r.bootByIPXE("ramdisk")
		r.flow("active", node.Active)
		require.Equal(r.t, serverA, r.named())
		r.booted()
		test(r)
	})
}

func (r *bay) moveTo(server string) {
	r.bootURL = server
	r.restart()
}

// named returns the boot server that DHCP names to the machine.
func (r *bay) named() string {
	return strings.TrimSuffix(r.cloud.BootScriptURL("52:54:00:00:00:00"), "/boot/ipxe")
}

// costs returns the calls about ports and the commits from the beginning of an event until some time after it.
func (r *bay) costs(event func(), wait time.Duration) [2]int {
	calls := func() int { return r.cloud.Count(simcloud.Neutron, "GET ports", "GET ports/{id}", "PUT ports/{id}") }
	before, rev := calls(), r.node().Rev
	event()
	time.Sleep(wait)
	commits := int(r.node().Rev - rev)
	return [2]int{calls() - before, commits}
}

func (r *bay) awaitRenewal() *node.Node {
	return r.until("a renewal", func(n *node.Node) bool { return n.Intent.RenewsOptions() })
}

func TestOptionsAreRenewedOnlyWhereTheyDiffer(t *testing.T) { // S25
	diskless(t, func(r *bay) {
		require.Zero(r.t, r.costs(r.restart, 10*time.Minute), "with a shared address")
		require.Zero(r.t, r.costs(func() { r.moveTo(serverB) }, time.Second), "the takeover itself")
		require.Equal(r.t, 1, r.f.Len())

		require.Equal(r.t, [2]int{2, 2}, r.costs(func() {}, 10*time.Minute))
		require.Equal(r.t, serverB, r.named())
		require.Equal(r.t, "tenant", r.in(0))
		require.Empty(r.t, r.booted())
	})
}

func TestOptionsAreRenewedForAnAgentButNotForADisk(t *testing.T) {
	inBay(t, func(r *bay) {
		r.bootByIPXE("direct")
		r.must(r.id, node.SetProvision{Verb: "active"})
		r.awaitAgent()

		r.cloud.Inject(simcloud.Fault{Route: "PUT ports/{id}", Delay: 3 * time.Second})
		r.moveTo(serverB)
		time.Sleep(5 * time.Second)
		require.True(r.t, r.node().Intent.RenewsOptions())
		require.True(r.t, r.node().BootsAgent(), "the boot server must still serve the ramdisk")
		time.Sleep(5 * time.Second)
		require.Equal(r.t, serverB, r.named())

		require.NotContains(r.t, r.ends(node.Active).DriverInternalInfo, node.BootServersKey)
		require.Zero(r.t, r.costs(func() { r.moveTo(serverC) }, 10*time.Minute))
	})
}

func TestOptionsAreRenewedBeforeAReboot(t *testing.T) {
	diskless(t, func(r *bay) {
		var named []string
		r.m.check = func(*node.Node, bmc.Action) { named = append(named, r.named()) }
		r.moveTo(serverB)
		r.ask(node.SetPower{Target: node.Rebooting})
		require.Equal(r.t, []string{serverB, serverB}, named)
		require.Zero(r.t, r.costs(func() {}, time.Minute))
	})
}

func TestOptionsAreRenewedWhenNeutronIsBack(t *testing.T) {
	diskless(t, func(r *bay) {
		recovers := r.refuse("")
		r.moveTo(serverB)
		r.awaitRenewal()
		r.must(r.id, node.SetPower{Target: node.Rebooting})
		time.Sleep(30 * time.Second)
		require.Len(r.t, r.booted(), 1, "a reboot needs no Neutron")

		time.Sleep(30 * time.Minute)
		require.Empty(r.t, r.node().LastError)
		require.False(r.t, r.open().Open())
		require.Equal(r.t, 1, strings.Count(strings.Join(r.history(r.id), "\n"), "DHCP options"))

		recovers()
		time.Sleep(6 * time.Minute)
		require.Equal(r.t, serverB, r.named())
	})
}

func TestOptionsAreRenewedAfterATakeoverInTheMiddle(t *testing.T) {
	for _, next := range []string{serverA, serverC} {
		diskless(t, func(r *bay) {
			r.cloud.Inject(simcloud.Fault{Route: "PUT ports/{id}", Delay: time.Minute})
			r.moveTo(serverB)
			r.awaitRenewal()
			r.moveTo(next)
			time.Sleep(2 * time.Minute)
			require.Equal(r.t, serverB, r.named(), "the late write")
			require.Nil(r.t, r.node().Intent, "the wait for the switch locks nothing")

			time.Sleep(10 * time.Minute)
			require.Equal(r.t, next, r.named())
			require.False(r.t, r.open().Open())
		})
	}
}

func TestOptionsAreRenewedBeforeAnUndeployAndNotAfterIt(t *testing.T) {
	diskless(t, func(r *bay) {
		r.cloud.Inject(simcloud.Fault{Route: "PUT ports/{id}", Delay: 8 * time.Second})
		r.moveTo(serverB)
		r.awaitRenewal()
		require.NotContains(r.t, r.flow("deleted", node.Available).DriverInternalInfo, node.BootServersKey)

		require.Zero(r.t, r.costs(func() { r.must(r.id, node.RenewBootOptions{}) }, time.Minute))
		for _, p := range r.cloud.Ports() {
			require.Empty(r.t, p.Options)
		}
	})
}

func TestOptionsAreRenewedOnlyOnOurPorts(t *testing.T) {
	for _, change := range []func(*simcloud.Port){
		func(p *simcloud.Port) { p.Host = "another machine" },
		func(p *simcloud.Port) {
			p.Options = []simcloud.DHCPOption{{Name: "tag:ipxe,67", Value: "http://ironic.example/boot.ipxe", IPVersion: 4}}
		},
	} {
		diskless(t, func(r *bay) {
			r.cloud.ChangePort(r.vifs[0], change)
			require.Equal(r.t, [2]int{1, 2}, r.costs(func() { r.moveTo(serverB) }, time.Minute))
		})
	}
}

func TestOptionsAreRenewedAfterAnUpgradeAndAfterDoubt(t *testing.T) {
	diskless(t, func(r *bay) {
		r.doubts.doubt.Store(true)
		r.bootURL = serverB
		r.rewrite(func(n *node.Node) { // releases before 0.7.0 did not record the servers
			n.DriverInternalInfo = maps.Clone(n.DriverInternalInfo)
			delete(n.DriverInternalInfo, node.BootServersKey)
		})
		time.Sleep(time.Minute)
		require.Equal(r.t, serverA, r.named())

		r.doubts.doubt.Store(false)
		time.Sleep(2 * time.Minute)
		require.Equal(r.t, serverB, r.named())
	})
}

// goBackTo replaces the node with an earlier record, under the conductor of serverA.
func (r *bay) goBackTo(earlier *node.Node) {
	r.bootURL = serverA
	r.rewrite(func(n *node.Node) {
		owner, rev := n.Owner, n.Rev
		*n = *earlier
		n.Owner, n.Rev = owner, rev
	})
}

// outdated returns a record from before the renewal by another conductor.
func (r *bay) outdated() *node.Node {
	earlier := r.node()
	r.moveTo(serverB)
	time.Sleep(time.Minute)
	require.Equal(r.t, serverB, r.named())
	return earlier
}

func TestOptionsAreRenewedAfterARestore(t *testing.T) { // S25, L6
	diskless(t, func(r *bay) {
		restored, err := rules.FromBackup(node.Env{}, r.outdated())
		require.NoError(r.t, err)

		r.goBackTo(restored.Node)
		time.Sleep(time.Minute)
		require.Equal(r.t, serverA, r.named())
	})
}

func TestOptionsAreRenewedWhenAnOldFolderIsDoubted(t *testing.T) {
	for _, next := range []func(*bay){
		func(r *bay) { r.doubts.doubt.Store(false) },
		func(r *bay) { r.ask(node.SetPower{Target: node.PowerOn}) },
	} {
		diskless(t, func(r *bay) {
			r.ask(node.SetPower{Target: node.PowerOff})
			r.goBackTo(r.outdated())
			r.doubts.doubt.Store(true)
			r.doubts.doubted.Store(uint64(r.node().Rev) + 1)
			r.restart()
			time.Sleep(time.Minute)
			require.Equal(r.t, serverB, r.named())

			next(r)
			time.Sleep(2 * time.Minute)
			require.Empty(r.t, r.node().LastError)
			require.Equal(r.t, serverA, r.named())
		})
	}
}

func TestRestoreEndsARenewalWithoutAnError(t *testing.T) {
	diskless(t, func(r *bay) {
		recovers := r.refuse("")
		r.moveTo(serverC)
		restored, err := rules.FromBackup(node.Env{}, r.awaitRenewal())
		require.NoError(r.t, err)
		require.Empty(r.t, restored.Node.LastError)
		require.Empty(r.t, restored.History)

		recovers()
		time.Sleep(10 * time.Minute)
		require.Equal(r.t, serverC, r.named())

		r.goBackTo(restored.Node)
		time.Sleep(10 * time.Minute)
		require.Equal(r.t, serverA, r.named())
	})
}
