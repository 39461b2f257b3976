// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/deploy/neutron"
	"ferrite/internal/config"
	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/inventory"
)

// bay is one machine with two cards at a switch, with the real network driver and the default settings, on a fake clock.
type bay struct {
	*world
	cloud    *simcloud.Cloud
	sw       *simcloud.Switch
	id       string
	networks map[string]string // IDs by name, and names by ID
	vifs     [2]string         // in the networks "tenant" and "second"
	starts   uint64
	crash    atomic.Bool // the owner is to be replaced
	doubts   setDoubts
	bootURL  string // of the next owner; "" = it writes no DHCP options

	mu    sync.Mutex
	boots []string // "disk in tenant"
}

// inBay runs a test with an available node whose first VIF is attached. In the end, no operation on the switch may have overtaken another.
func inBay(t *testing.T, test func(r *bay)) {
	bubble.Test(t, func(t *testing.T) {
		r := &bay{cloud: simcloud.New(), networks: map[string]string{}, starts: self().Incarnation}
		defer r.cloud.Close()
		r.sw = r.cloud.Switch()
		for _, name := range []string{"ours", "tenant", "second"} {
			id := r.cloud.AddNetwork(simcloud.Network{Name: name}).ID
			r.networks[name], r.networks[id] = id, name
		}
		r.world = newWorld(t, r.configure)
		r.m.check = r.noteBoot
		r.id = r.create(func(n *node.Node) {
			n.Interfaces, n.AutomatedClean = map[string]string{"network": "neutron", "deploy": "direct"}, new(false)
		})
		for i, network := range []string{"tenant", "second"} {
			r.must(r.id, inventory.CreatePort{Port: &inventory.Port{
				UUID: uuid.NewString(), Address: fmt.Sprint("52:54:00:00:00:0", i), PXEEnabled: i == 0,
				LocalLinkConnection: map[string]any{"switch_id": "s", "port_id": fmt.Sprint(i)},
			}})
			r.vifs[i] = r.cloud.AddPort(simcloud.Port{NetworkID: r.networks[network]}).ID
		}
		r.flow("manage", node.Manageable)
		r.flow("provide", node.Available)
		r.must(r.id, r.attach(0))
		test(r)
		time.Sleep(10 * time.Minute)
		assert.Empty(t, r.sw.Overtaken())
	})
}

// obedientAgent is a deploy driver whose steps succeed at once.
type obedientAgent struct{}

func (obedientAgent) RunStep(_ context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if c.Step.Step == node.StepPlan {
		return bmc.StepResult{Learned: &node.Learned{Steps: []node.StepSpec{{Interface: "deploy", Step: "write_image", Priority: 80}, {Interface: "deploy", Step: "burnin_cpu"}}}}, nil
	}
	return bmc.StepResult{}, nil
}

func (r *bay) configure(c *Config) {
	cfg := config.Defaults(neutron.Config{})
	a := &cfg.Account
	a.Auth, a.AuthURL, a.User, a.Password, a.Project = openstack.Password, r.cloud.AuthURL(), simcloud.ServiceUser, simcloud.Password, simcloud.ServiceProject
	cfg.Provisioning, cfg.Cleaning, cfg.Servicing = r.networks["ours"], r.networks["ours"], r.networks["ours"]
	cfg.DHCP.Provider, cfg.Transport = "none", r.cloud
	if r.bootURL != "" {
		cfg.DHCP.Provider, cfg.DHCP.BootURL = "neutron", r.bootURL
	}
	d := neutron.Describe(&cfg)
	if err := d.Start(bmc.Host{OnStop: func(string, func(context.Context) error) {}}); err != nil {
		panic(err)
	}
	for _, i := range d.Interfaces {
		c.Drivers[i.Name] = i.New()
		c.Drivers[i.Name].Skills = i.Skills
	}
	c.Drivers["direct"] = &bmc.Driver{Skills: &node.Skills{Kinds: []string{"deploy"}, Agent: true}, Steps: obedientAgent{}}
	c.Policy.Enabled = map[string][]string{"network": {"noop", "flat", "neutron"}, "deploy": {"direct"}, "power": {"ipmitool"}, "management": {"ipmitool"}, "storage": {"noop"}}
	c.Drivers["ramdisk"] = &bmc.Driver{Skills: &node.Skills{Kinds: []string{"deploy"}, Agent: true, Netboot: true}, Steps: obedientAgent{}}
	c.Policy.Enabled["deploy"] = append(c.Policy.Enabled["deploy"], "ramdisk")
	c.Drivers["noop"] = &bmc.Driver{Skills: &fake.NoopSkills}
	c.LockRetry, c.FirstRead, c.Doubts = 3*time.Second, time.Second, &r.doubts
}

// setDoubts is what a test says about the age of the log.
type setDoubts struct {
	noDoubts
	doubt     atomic.Bool
	restarted atomic.Uint64
	doubted   atomic.Uint64
}

func (d *setDoubts) Trust() node.Trust {
	return node.Trust{Doubt: d.doubt.Load(), Restarted: node.Rev(d.restarted.Load()), Doubted: node.Rev(d.doubted.Load())}
}

// restart replaces the node's owner.
func (r *bay) restart() {
	r.end()
	r.starts++
	r.start(node.Owner{Name: "c1", Incarnation: r.starts}, r.configure)
}

// noteBoot records what the machine starts from, and where. Only the disk is set persistently. The machine's lock is held.
func (r *bay) noteBoot(_ *node.Node, a bmc.Action) {
	if a != bmc.On {
		return
	}
	device := "disk"
	if r.m.boot == "pxe" {
		device, r.m.boot = "pxe", "disk"
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.boots = append(r.boots, device+" in "+r.in(0))
}

// booted returns the starts since it was last asked.
func (r *bay) booted() (boots []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	boots, r.boots = r.boots, nil
	return boots
}

// in returns the name of the network that a card's switch port is in; "" = none.
func (r *bay) in(card int) string { return r.networks[r.sw.Network(fmt.Sprint("s/", card))] }

func (r *bay) node() *node.Node {
	synctest.Wait()
	n, _ := r.store.Node(r.id)
	return n
}

func (r *bay) card(i int) *inventory.Port {
	for _, p := range r.f.records(r.id).Ports {
		if p.LocalLinkConnection["port_id"] == fmt.Sprint(i) {
			return p
		}
	}
	return nil
}

func (r *bay) attach(card int) node.Msg {
	return inventory.AttachNeutronVIF{AttachVIF: inventory.AttachVIF{VIF: r.vifs[card], Port: r.card(card).UUID}}
}

func (r *bay) detach(card int) node.Msg {
	return inventory.DetachNeutronVIF{DetachVIF: inventory.DetachVIF{VIF: r.vifs[card]}}
}

// until lets up to an hour pass, in which the agent answers whenever it is waited for.
func (r *bay) until(what string, holds func(*node.Node) bool) *node.Node {
	r.t.Helper()
	for end := time.Now().Add(time.Hour); time.Now().Before(end); time.Sleep(time.Second) {
		if r.node(); r.crash.Swap(false) {
			r.restart()
		}
		n := r.node()
		if holds(n) {
			return n
		}
		if n.Paused != nil && n.Paused.Waits == node.WaitAgent {
			r.must(r.id, node.Lookup{Token: "token"})
			r.must(r.id, node.Heartbeat{Callback: "http://agent.test", Token: "token"})
		}
	}
	require.FailNow(r.t, "the node never came to "+what, "%+v", r.node())
	return nil
}

// ends waits until the node is idle, and requires a state.
func (r *bay) ends(state node.State) *node.Node {
	r.t.Helper()
	n := r.until("an end", func(n *node.Node) bool { return n.Intent == nil && n.Paused == nil })
	require.Equal(r.t, state, n.ProvisionState, n.LastError)
	return n
}

func (r *bay) flow(verb string, state node.State) *node.Node {
	r.t.Helper()
	r.must(r.id, node.SetProvision{Verb: verb})
	return r.ends(state)
}

// deploy makes the node active.
func (r *bay) deploy() {
	r.t.Helper()
	r.flow("active", node.Active)
	require.Equal(r.t, []string{"pxe in ours", "disk in tenant"}, r.booted())
}

// refuse makes Neutron answer a route with 503.
func (r *bay) refuse(route string) (recovers func()) {
	return r.cloud.Inject(simcloud.Fault{Service: simcloud.Neutron, Route: route, Status: 503, Times: simcloud.Always})
}

func (r *bay) open() node.CleanUp { return r.node().CleanUp() }

// leaveInOurNetwork deploys the node, and lets a rebuild fail with the provisioning port bound.
func (r *bay) leaveInOurNetwork() (recovers func()) {
	r.deploy()
	recovers = r.refuse("DELETE ports/{id}")
	r.flow("rebuild", node.DeployFailed)
	require.Equal(r.t, "ours", r.in(0))
	r.booted()
	return recovers
}

// ask sends a request and waits for the end of its operation, which may outlast its owner.
func (r *bay) ask(m node.Msg) {
	r.t.Helper()
	owner := r.f
	go func() { _, _ = owner.Do(context.Background(), r.id, node.Meta{}, m) }()
	r.until("the end of "+m.MsgName(), idle)
}

// awaitAgent waits until the machine boots its agent, and does not answer for that.
func (r *bay) awaitAgent() {
	r.until("a wait", func(n *node.Node) bool { return n.Paused != nil })
}

// rewrite changes the record while no conductor runs.
func (r *bay) rewrite(change func(*node.Node)) {
	r.end()
	r.end = func() {}
	r.writeElsewhere(r.id, change)
	r.restart()
}

// atOnce is the value of Fault.Late for a call that goes on while its answer is lost.
func atOnce() <-chan struct{} {
	now := make(chan struct{})
	close(now)
	return now
}
