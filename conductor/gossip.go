// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"ferrite/cluster"
	"ferrite/persistence/datadir"
	"ferrite/persistence/raftstore"
)

// Cable is what bytes to other conductors go through, where it is not the network as it is: tests cut it.
type Cable = cluster.Cable

// Cluster is what a conductor needs to be one of several.
type Cluster struct {
	Gossip    string   `setting:"gossip_listen"` // host:port; port 0 = any, here and below
	Raft      string   `setting:"raft_listen"`
	Remote    string   `setting:"remote_listen"`
	NATS      string   `setting:"nats_routes_listen"` // for routes between the NATS servers inside; "" = any port beside Gossip's address
	Advertise string   `setting:"advertise_address"`  // address that others reach all of these at; "" = the ones listened on
	Join      []string `setting:"join"`               // host:port of others' gossip
	Expect    int      `setting:"bootstrap_expect"`   // members to wait for before a new log begins
	Profile   string   `setting:"gossip_profile"`     // a name of cluster.Profiles
	// TLS gives what each new connection is made with, and taken with: certificates are renewed meanwhile. nil = in clear.
	TLS func() *tls.Config
	// Cable is what all that goes to other conductors goes through; nil = the network.
	Cable Cable
	// Transport makes the hop's other than by protoactor's remote, for tests in one process.
	Transport func(listen string) (cluster.Transport, error)
}

// Validate names the setting that cannot be.
func (c *Cluster) Validate() error {
	for _, row := range []struct{ name, listen string }{{"gossip_listen", c.Gossip}, {"raft_listen", c.Raft}, {"remote_listen", c.Remote}} {
		host, _, err := net.SplitHostPort(row.listen)
		ip := net.ParseIP(host)
		switch {
		case err != nil || ip == nil:
			return fmt.Errorf("%s is %q: wanted ADDRESS:PORT, like 10.0.0.1:7946", row.name, row.listen)
		case ip.IsUnspecified() && c.Advertise == "":
			return fmt.Errorf("%s is %q: wanted the address that the other conductors reach this one at, or advertise_address beside it", row.name, row.listen)
		case !ip.IsLoopback() && c.TLS == nil && row.name != "gossip_listen":
			return fmt.Errorf("%s is %q, but tls_ca, tls_cert and tls_key are not given: wanted them, or a loopback address, because this port speaks in clear", row.name, row.listen)
		}
	}
	if c.Advertise != "" && net.ParseIP(c.Advertise) == nil {
		return fmt.Errorf("advertise_address is %q: wanted an IP address", c.Advertise)
	}
	if c.Expect < 1 {
		return fmt.Errorf("bootstrap_expect is %d: wanted the number of conductors that a new cluster begins with, 1 at least", c.Expect)
	}
	if c.Expect > 1 && len(c.Join) == 0 {
		return fmt.Errorf("bootstrap_expect is %d, but join is empty: wanted the gossip address of another conductor at least", c.Expect)
	}
	return nil
}

// gossip joins the other conductors and makes this one's place in the log known. It returns what the store needs.
func (c *Conductor) gossip(ctx context.Context, keys [][]byte) (*raftstore.Net, error) {
	x := c.cfg.Cluster
	fresh, err := datadir.Fresh(c.cfg.DataDir)
	if err != nil {
		return nil, err
	}
	raft, err := net.Listen("tcp", x.Raft)
	if err != nil {
		return nil, fmt.Errorf("raft_listen %s: %w; stop what holds it or choose another address", x.Raft, err)
	}
	transport := x.Transport
	if transport == nil {
		transport = func(listen string) (cluster.Transport, error) {
			return cluster.RemoteThrough(x.Cable, listen, c.security())
		}
	}
	if c.transport, err = transport(x.Remote); err != nil {
		return nil, errors.Join(err, raft.Close())
	}
	c.began("transport", func(context.Context) error { return c.transport.Close() })
	secrets, err := gossipKeys(keys)
	if err != nil {
		return nil, errors.Join(err, raft.Close())
	}
	m := cluster.Member{
		Name: c.cfg.Name, Incarnation: c.incarnation, Group: c.cfg.Group, API: c.advertisedAPI(),
		Raft: c.reach(raft.Addr().String()), Remote: c.transport.Addr(), Joining: true, Fresh: fresh, Expect: x.Expect, Version: c.cfg.Version,
		Settings: c.agreed().released().hash(), AddedSettings: c.agreed().added().hash(),
	}
	c.membership, err = cluster.Join(cluster.Config{
		Member: m, Listen: x.Gossip, Advertise: x.Advertise, Peers: x.Join, Profile: x.Profile, Keys: secrets, Label: "ferrite", Cable: x.Cable, Logger: c.log,
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("gossip_listen: %w", err), raft.Close())
	}
	starting, refuse := context.WithCancelCause(ctx)
	c.starting, c.started = starting, func() { refuse(nil) }
	c.began("gossip", func(context.Context) error { c.started(); return c.membership.Leave(time.Second) })
	c.placement.Set(cluster.NewView(0, nil)) // nobody is known to look after anything
	c.spawn("waiting", c.tellWaiting)
	c.answer()
	go c.rivals(starting, refuse)
	begin, err := c.gathered(starting, fresh)
	if err != nil {
		return nil, errors.Join(context.Cause(starting), raft.Close())
	}
	settings, err := json.Marshal(c.agreed())
	if err != nil {
		return nil, errors.Join(err, raft.Close())
	}
	if begin { // before the disk has its say: whose name comes first, and comes late, does not begin another one
		if err := c.membership.Update(func(m *cluster.Member) { m.Fresh = false }); err != nil {
			return nil, errors.Join(err, raft.Close())
		}
	}
	c.log.Info("gossip joined", "address", c.membership.Addr(), "members", len(c.membership.View().Members), "begins_a_log", begin)
	var dial func(context.Context, string) (net.Conn, error)
	if x.Cable != nil {
		dial = x.Cable.Dial
	}
	return &raftstore.Net{
		Dial: dial, Listener: raft, Address: c.logAddress, Live: c.liveNames, Bootstrap: begin, TLS: c.security(), Stop: starting.Done(), Version: c.cfg.Version,
		Patience: patience[x.Profile], Settings: settings, Differ: c.differ,
	}, nil
}

// patience is how long the log's members bear the silence of its leader: as long as the gossip's profile takes pauses for
// nothing.
var patience = map[string]time.Duration{"": 500 * time.Millisecond, "fast": 500 * time.Millisecond, "mid": time.Second, "lan": 1500 * time.Millisecond}

// rivals refuses a start under a name that another living conductor has. One that died a moment ago, and is not yet taken for
// dead, is no rival.
func (c *Conductor) rivals(starting context.Context, refuse context.CancelCauseFunc) {
	const sure = 12 * time.Second // longer than any profile takes to notice a death
	var first time.Time
	for {
		select {
		case <-starting.Done():
			return
		case at := <-c.membership.Taken():
			switch {
			case first.IsZero():
				first = time.Now()
				c.log.Warn("another conductor of this name is known to the others; if it is dead they will notice", "name", c.cfg.Name, "address", at)
			case time.Since(first) > sure:
				refuse(fmt.Errorf("a conductor named %q is alive at %s already: give this one another --name, or stop that one", c.cfg.Name, at))
				return
			}
		}
	}
}

// clusterTag is what gossip carries of the log's id.
func (c *Conductor) clusterTag() string { return c.identity[:min(8, len(c.identity))] }

// own leaves members of another cluster out of a View: with the same key they hear one another's gossip.
func (c *Conductor) own(v *cluster.View) *cluster.View {
	ours := make([]cluster.Member, 0, len(v.Members))
	for _, m := range v.Members {
		if m.Cluster == "" || m.Cluster == c.clusterTag() {
			ours = append(ours, m)
		} else if who := m.Name + m.Cluster; c.foreigner.Swap(&who) == nil {
			c.log.Warn("a conductor of another cluster gossips here, it gets nothing: give it an empty data folder to join this one, or another --join", "name", m.Name, "its_cluster", m.Cluster, "ours", c.clusterTag())
		}
	}
	return cluster.NewView(v.Seq, ours)
}

// stranger names a member of another cluster, "" = there is none.
func (c *Conductor) stranger() (name, tag string) {
	for _, m := range c.membership.View().Members {
		if m.Name != c.cfg.Name && m.Cluster != "" && m.Cluster != c.clusterTag() {
			return m.Name, m.Cluster
		}
	}
	return "", ""
}

// confess tells the members of another cluster whose this one is, before it ends: so each of them says so too.
func (c *Conductor) confess(ctx context.Context) {
	if err := c.membership.Update(func(m *cluster.Member) { m.Cluster = c.clusterTag() }); err != nil {
		c.log.Debug("gossip", "error", err)
	}
	wait(ctx, time.Second) // they look at once when they hear of it
}

// reach is an address as others reach it.
func (c *Conductor) reach(addr string) string {
	if c.cfg.Cluster.Advertise == "" {
		return addr
	}
	_, port, _ := net.SplitHostPort(addr)
	return net.JoinHostPort(c.cfg.Cluster.Advertise, port)
}

func (c *Conductor) advertisedAPI() string {
	if c.cfg.PublicEndpoint != "" {
		return strings.TrimSuffix(c.cfg.PublicEndpoint, "/v1")
	}
	scheme := "http://"
	if c.cfg.APITLS != nil {
		scheme = "https://"
	}
	host, port, _ := net.SplitHostPort(c.listener.Addr().String())
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = c.cfg.Cluster.Advertise
		if host == "" {
			host, _, _ = net.SplitHostPort(c.cfg.Cluster.Gossip)
		}
	}
	return scheme + net.JoinHostPort(host, port)
}

// gathered waits until it is clear who begins the log: nobody where somebody has one; else, once all that are expected are
// there, the one whose name comes first. It tells what it waits for.
func (c *Conductor) gathered(ctx context.Context, fresh bool) (begin bool, err error) {
	const settled = time.Second // for so long nothing may have changed before a log begins
	tell := time.NewTicker(5 * time.Second)
	defer tell.Stop()
	var since, told time.Time
	var last uint64
	for {
		v := c.membership.View()
		if v.Seq != last || since.IsZero() {
			last, since = v.Seq, time.Now()
		}
		begin, ready := begins(v, c.cfg.Name, c.cfg.Cluster.Expect, fresh)
		if begin && c.cfg.Cluster.Expect == 1 && c.membership.Others() {
			begin, ready = false, false // it was told of others, and not that it shall found a cluster with them
		}
		if ready && (!begin || c.cfg.Cluster.Expect == 1 || time.Since(since) > settled) {
			return begin, nil
		}
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-tell.C:
			if time.Since(told) < time.Minute {
				continue
			}
			told = time.Now()
			c.log.Warn("waiting for the other conductors", "here", names(v), "wanted", c.cfg.Cluster.Expect, "join", c.cfg.Cluster.Join,
				"hint", "to begin a new cluster, give all of its conductors --bootstrap-expect with their number")
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// begins says whether it is clear who begins the log, and whether that is the one of this name.
func begins(v *cluster.View, self string, expect int, fresh bool) (begin, ready bool) {
	if !fresh {
		return false, true
	}
	if slices.ContainsFunc(v.Members, func(m cluster.Member) bool { return m.Name != self && !m.Fresh }) {
		return false, true // a log exists
	}
	if len(v.Members) < expect || len(v.Members) == 0 {
		return false, false
	}
	return v.Members[0].Name == self, true
}

func names(v *cluster.View) (out []string) {
	for _, m := range v.Members {
		out = append(out, m.Name)
	}
	return out
}

func (c *Conductor) logAddress(name string) (string, bool) {
	m, ok := c.membership.View().Find(name)
	return m.Raft, ok && m.Raft != ""
}

func (c *Conductor) liveNames() []string { return names(c.membership.View()) }

// meetVoters waits, at a start, until the gossip knows a majority of those who vote in the log, which answers: a conductor that thought itself
// alone would take every node.
func (c *Conductor) meetVoters(ctx context.Context) {
	s, ok := c.store.(*raftstore.Store)
	if c.membership == nil || !ok {
		return
	}
	for began := time.Now(); ctx.Err() == nil && time.Since(began) < 30*time.Second; wait(ctx, 10*time.Millisecond) {
		v, voters, here := c.membership.View(), s.Members.Voters(), 0
		for _, name := range voters {
			if _, ok := v.Find(name); ok {
				here++
			}
		}
		if here > len(voters)/2 {
			return
		}
	}
	c.log.Warn("the log answers, but the gossip does not know its members: look at --gossip-listen and --join, UDP and TCP", "members", c.liveNames())
}
