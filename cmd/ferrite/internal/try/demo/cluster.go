// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/host/launch"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
)

// demoMost is how many conductors a demo may have.
const demoMost = 5

// demoReady is how long the conductors may take to become one cluster.
const demoReady = 2 * time.Minute

// demoCluster is the conductors of a demo, each a process of its own.
type demoCluster struct {
	d        *demo
	members  []*demoMember
	balancer net.Listener    // at --api-listen; leads to a conductor that lives
	life     context.Context // of the demo
	failed   chan error      // a conductor has ended by itself

	stopListening atomic.Pointer[context.CancelFunc] // ends the latest showRestores

	mu       sync.Mutex // guards below
	ending   bool
	takeover string // duration of the last takeover
}

// startCluster starts the conductors and waits until they are one cluster.
func (d *demo) startCluster(ctx context.Context) error {
	key := filepath.Join(d.dir, "cluster.key")
	if err := os.WriteFile(key, []byte(clusterkey.New()+"\n"), 0o600); err != nil {
		return fmt.Errorf("the cluster key: %w", err)
	}
	c := &demoCluster{d: d, life: ctx, failed: make(chan error, demoMost)}
	d.cluster = c
	clean := func() { c.end(); d.keys.restore(); _ = os.RemoveAll(d.dir) }
	d.env.OnAbort.Store(&clean)
	founders, err := launch.Cluster(key, slices.Repeat([]string{"127.0.0.1"}, d.o.conductors)...)
	if err != nil {
		return err
	}
	api, err := d.free("the API", "api-listen", d.o.api, func(address string) (err error) {
		c.balancer, err = net.Listen("tcp", address)
		return err
	})
	if err != nil {
		return err
	}
	host, _, _ := net.SplitHostPort(api)
	nats := d.o.nats
	var apis, boots []string
	for i, own := range founders {
		boot, err := launch.Address("127.0.0.1")
		if err != nil {
			return err
		}
		m := &demoMember{name: own.Name, cluster: c}
		m.api = net.JoinHostPort(host, "0") // the balancer has the port of the first conductor
		if i > 0 {
			m.api, err = d.free("the API of "+m.name, "api-listen", d.apiAbove(api), listenTCP)
			if err != nil {
				return err
			}
			api = m.api
		}
		m.nats, err = d.free("NATS of "+m.name, "nats-listen", nats, listenTCP)
		if err != nil {
			return err
		}
		for _, at := range []*string{&m.api, &m.nats} { // port 0 becomes a number: a restarted conductor keeps its address
			if host, port, _ := net.SplitHostPort(*at); port == "0" {
				*at, err = launch.Address(host)
				if err != nil {
					return err
				}
			}
		}
		nats = above(m.nats)
		if _, port, _ := net.SplitHostPort(d.o.nats); port == "0" {
			nats = d.o.nats
		}
		own.Dir, own.API, own.NATS = filepath.Join(d.dir, m.name), m.api, m.nats
		m.args = slices.Concat([]string{"serve"}, own.Flags(), []string{
			"--health-check-interval", (healthTurns * d.o.sync).String(),
			"--notification-level", "info", "--sync-power-state-interval", d.o.sync.String(), fmt.Sprintf("--force-power-state-during-sync=%t", d.o.force),
			"--boot-listen", boot, "--boot-url", d.site.url, "--agent-api-url", d.site.url, "--log-format", "json", "--ipmi-subnet-rate", "0", "--ipmi-min-command-interval", demoPause.String(),
			"--redfish-firmware-update-status-interval", demoTaskPoll.String(),
			"--deploy-kernel", d.site.image(agentKernel), "--deploy-ramdisk", d.site.image(agentRamdisk),
		})
		c.members = append(c.members, m)
		apis, boots = append(apis, m.api), append(boots, boot)
	}
	for _, m := range c.members {
		if err := m.start(); err != nil {
			return err
		}
	}
	d.site.leadTo(apis, boots)
	d.site.serve(c.balancer)
	ready, cancel := context.WithTimeout(ctx, demoReady)
	defer cancel()
	return c.together(ready)
}

// apiAbove returns the address that follows one of the API, and skips that of the site. Any free port is followed by another.
func (d *demo) apiAbove(address string) string {
	if _, port, _ := net.SplitHostPort(address); port == "0" {
		return address
	}
	next := above(address)
	if "http://"+next == d.site.url {
		return above(next)
	}
	return next
}

// above is the address with the next port.
func above(address string) string {
	host, port, _ := net.SplitHostPort(address)
	n, _ := strconv.Atoi(port)
	return net.JoinHostPort(host, strconv.Itoa(n+1))
}

// together waits until every conductor is a member, and the cluster has the expected number of voters.
func (c *demoCluster) together(ctx context.Context) error {
	for {
		s := c.status(ctx)
		if s != nil && s.Quorum && len(s.Members) == len(c.members) {
			alive, joining := 0, 0
			for _, m := range s.Members {
				if m.State == "alive" {
					alive++
				}
				if m.Role == "joining" {
					joining++
				}
			}
			if alive == len(c.members) && joining == 0 && (s.Survives > 0 || len(c.members) < 3) {
				return nil
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the conductors did not become one cluster within %s: %w", demoReady, ctx.Err())
		case err := <-c.failed:
			return err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// status asks the conductors in turn, until one answers; nil = none does.
func (c *demoCluster) status(ctx context.Context) *client.Cluster {
	for _, m := range c.living() {
		if s, err := m.ask(ctx); err == nil {
			return s
		}
	}
	return nil
}

func (c *demoCluster) living() []*demoMember {
	return slices.DeleteFunc(slices.Clone(c.members), func(m *demoMember) bool { return !m.alive() })
}

func (c *demoCluster) find(name string) *demoMember {
	for _, m := range c.members {
		if m.name == name {
			return m
		}
	}
	return nil
}

// electionWait is how long a kill of the leader waits for the conductors to elect one.
const electionWait = 5 * time.Second

// kill sends SIGKILL to a conductor, "" = the raft leader, and measures the takeover of its nodes.
func (c *demoCluster) kill(ctx context.Context, name string) {
	s := c.status(ctx)
	for end := time.Now().Add(electionWait); name == "" && (s == nil || s.Leader == ""); s = c.status(ctx) {
		if len(c.living()) <= len(c.members)/2 || ctx.Err() != nil || time.Now().After(end) {
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	if name == "" && s != nil {
		name = s.Leader
	}
	m, living := c.find(name), c.living()
	if m == nil || !m.alive() {
		if len(living) == 0 {
			c.d.say("Nobody to kill: no conductor runs.")
			return
		}
		m = living[0] // there is no leader at the moment
		name = m.name
	}
	nodes, whom := 0, name
	if s != nil {
		x, _ := s.Member(name)
		nodes, whom = x.Nodes, describeMember(x)
	}
	began := time.Now()
	m.kill()
	c.d.say("%s %s (process %d, SIGKILL)", c.d.colour.Paint(ui.Red, "Killed"), whom, m.pid())
	if left := len(c.living()); left <= len(c.members)/2 {
		c.d.say("  %d of %d are left: no quorum, so changes are refused and nothing is taken over until one is back", left, len(c.members))
	}
	go c.measure(ctx, m, nodes, began)
}

// describeMember describes a conductor: "c1, the log's leader, with 11 nodes".
func describeMember(m client.Member) string {
	if m.Role == "leader" {
		return fmt.Sprintf("%s, the log's leader, with %s", m.Name, prose.Count(m.Nodes, "node"))
	}
	return fmt.Sprintf("%s with %s", m.Name, prose.Count(m.Nodes, "node"))
}

// measure waits until the surviving conductors own all nodes.
func (c *demoCluster) measure(ctx context.Context, dead *demoMember, nodes int, began time.Time) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	go c.showRestores(ctx.Done())

	var noticed time.Duration
	for ctx.Err() == nil && !dead.alive() {
		gone, active, total := true, 0, -1
		for _, m := range c.living() {
			s, err := m.ask(ctx)
			if err != nil {
				gone = false
				break
			}
			x, ok := s.Member(dead.name)
			gone = gone && (!ok || x.State == client.StateGone) && s.Quorum
			active, total = active+s.Here.Active, s.Nodes
		}
		if gone && total >= 0 && noticed == 0 {
			noticed = time.Since(began)
		}
		if gone && active == total {
			took, what := time.Since(began), prose.Count(nodes, "node")
			if nodes < 0 {
				what = "nodes"
			}
			c.d.say("%s: noticed that %s is gone after %.2f s, its %s looked after again after %.2f s", c.d.colour.Paint(ui.Green, "Taken over"), dead.name, noticed.Seconds(), what, took.Seconds())
			c.mu.Lock()
			c.takeover = fmt.Sprintf("%s of %s in %.2f s", what, dead.name, took.Seconds())
			c.mu.Unlock()
			return
		}
		ctxtime.Sleep(ctx, 10*time.Millisecond)
	}
}

// struck is called for a conductor that was killed from outside the demo.
func (c *demoCluster) struck(m *demoMember) {
	c.mu.Lock()
	ending := c.ending
	c.mu.Unlock()
	if ending {
		return
	}
	c.d.say("%s %s (process %d), by a signal from elsewhere", c.d.colour.Paint(ui.Red, "Killed"), m.name, m.pid())
	go c.measure(c.life, m, -1, time.Now())
}

// restart restarts a killed conductor, "" = all of them.
func (c *demoCluster) restart(name string) {
	none := true
	for _, m := range c.members {
		if m.alive() || name != "" && m.name != name {
			continue
		}
		none = false
		if err := m.start(); err != nil {
			c.d.say("%s does not start: %v", m.name, err)
			continue
		}
		c.d.say("%s %s (process %d); it catches up and gets its nodes back", c.d.colour.Paint(ui.Green, "Started"), m.name, m.pid())
	}
	if none {
		c.d.say("Nobody to start: all conductors run.")
	}
}

// end kills all conductors: nothing is kept.
func (c *demoCluster) end() {
	c.mu.Lock()
	c.ending = true
	c.mu.Unlock()
	for _, m := range c.members {
		m.kill()
	}
}

// ended is called when a conductor exits unexpectedly.
func (c *demoCluster) ended(m *demoMember, how *os.ProcessState, lastLine string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending {
		return
	}
	select {
	case c.failed <- fmt.Errorf("conductor %s has ended by itself: %s; its last line was: %s", m.name, how, ui.Plain(lastLine)):
	default:
	}
}
