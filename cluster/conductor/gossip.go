// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/agreement"
	"ferrite/cluster/clusterkey"
	"ferrite/cluster/founding"
	"ferrite/cluster/join"
	"ferrite/httpapi"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/raftstore"
)

// gossip joins the other conductors and makes this one's place in the log known. It returns what the store needs.
func (c *core) gossip(ctx context.Context, keys [][]byte) (*raftstore.Net, error) {
	x := c.cfg.Cluster
	fresh, err := datadir.Fresh(c.cfg.DataDir)
	if err != nil {
		return nil, err
	}
	raft, err := c.cfg.listen(x.Raft)
	if err != nil {
		return nil, fmt.Errorf("raft_listen %s: %w; stop what holds it or choose another address", x.Raft, err)
	}
	transport := x.Transport
	if transport == nil {
		transport = func(listen string) (cluster.Transport, error) {
			return cluster.Remote(x.Cable, listen, c.security())
		}
	}
	if c.transport, err = transport(x.Remote); err != nil {
		return nil, errors.Join(err, raft.Close())
	}
	c.began("transport", func(context.Context) error { return c.transport.Close() })
	secrets, err := clusterkey.GossipKeys(keys)
	if err != nil {
		return nil, errors.Join(err, raft.Close())
	}
	m := cluster.Member{
		Name: c.cfg.Name, Incarnation: c.incarnation, Group: c.cfg.Group, API: c.advertisedAPI(),
		Raft: c.reach(raft.Addr().String()), Remote: c.transport.Addr(), Joining: true, Fresh: fresh, Expect: x.Expect, Version: c.cfg.Version,
		FlowParts: c.flowParts(), Drivers: c.announcedDrivers(), Marks: x.Marks, NoRamdisk: !c.cfg.Direct.HasRamdisk(),
	}
	c.membership, err = cluster.Join(cluster.Config{
		Member: m, Listen: x.Gossip, Advertise: x.Advertise, Peers: x.Join, Profile: x.Profile, Keys: secrets, Label: "ferrite", Cable: x.Cable, Logger: c.log,
		Through: x.Through, Exchange: c.introduce,
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("gossip_listen: %w", err), raft.Close())
	}
	c.candidate = &founding.Candidate{Name: c.cfg.Name, Expect: x.Expect, Join: x.Join, Membership: c.membership, Log: c.log}
	starting, refuse := context.WithCancelCause(ctx)
	c.starting, c.started = starting, func() { refuse(nil) }
	c.began("gossip", func(context.Context) error { c.started(); return c.membership.Leave(time.Second) })
	c.placement.Set(cluster.NewView(0, nil)) // no owner is known yet
	c.spawn("waiting", c.tellWaiting)
	c.answer()
	go c.candidate.RefuseDuplicate(starting, refuse)
	if err := c.candidate.CheckReleases(starting); err != nil {
		return nil, errors.Join(err, raft.Close())
	}
	go c.candidate.RefuseOutdated(starting, refuse)
	begin, err := c.candidate.Gather(starting, fresh)
	if err != nil {
		return nil, errors.Join(context.Cause(starting), raft.Close())
	}
	if fresh && x.Entering != nil {
		if err := x.Entering(); err != nil {
			return nil, errors.Join(err, raft.Close())
		}
	}
	settings, err := json.Marshal(c.agreed())
	if err != nil {
		return nil, errors.Join(err, raft.Close())
	}
	var founders []string
	if begin { // announce it before touching the disk, so that a latecomer whose name sorts first begins no second log
		founders = c.liveNames()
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
		Patience: founding.Patience[x.Profile], Settings: settings, Differ: c.agreed().Differ, Stranded: c.stranded, LowDisks: c.lowDisks, Founders: founders,
		Outdated: func(name string) bool { return c.membership.View().IsOutdated(name) }, Warnings: c.brokenPaths,
		Introduced: c.membership.Answer, Drained: c.isDrained,
	}, nil
}

func (c *core) isDrained(name string) bool {
	m, _ := c.membership.View().Find(name)
	return m.Draining
}

// introduce implements cluster.Exchange.
func (c *core) introduce(ctx context.Context, name, address string, introduction []byte) ([]byte, error) {
	log := c.openLog()
	if log == nil {
		return nil, errors.New("the log is not open yet")
	}
	return log.Members.Introduce(ctx, name, address, introduction)
}

// reach is an address as others reach it.
func (c *core) reach(addr string) string {
	if c.cfg.Cluster.Advertise == "" {
		return addr
	}
	_, port, _ := net.SplitHostPort(addr)
	return net.JoinHostPort(c.cfg.Cluster.Advertise, port)
}

func (c *core) advertisedAPI() string {
	if c.cfg.PublicEndpoint != "" {
		return strings.TrimSuffix(c.cfg.PublicEndpoint, "/v1")
	}
	if c.cfg.onlySocket() {
		return ""
	}
	host, port, _ := net.SplitHostPort(c.listeners[0].Addr().String())
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = c.cfg.Cluster.Advertise
		if host == "" {
			host, _, _ = net.SplitHostPort(c.cfg.Cluster.Gossip)
		}
	}
	return c.cfg.apiScheme() + net.JoinHostPort(host, port)
}

func (c *core) logAddress(name string) (string, bool) {
	m, ok := c.membership.View().Find(name)
	return m.Raft, ok && m.Raft != ""
}

func (c *core) liveNames() []string { return c.membership.View().Names() }

// stranded implements raftstore.Net.Stranded from gossip.
func (c *core) stranded() (empty, leaderless []string) {
	for _, m := range c.membership.View().Members {
		switch {
		case m.Fresh:
			empty = append(empty, m.Name)
		case m.Cut || m.Joining:
			leaderless = append(leaderless, m.Name)
		}
	}
	return empty, leaderless
}

// lowDisks implements raftstore.Net.LowDisks from gossip.
func (c *core) lowDisks() (names []string) {
	for _, m := range c.membership.View().Members {
		if m.Full {
			names = append(names, m.Name)
		}
	}
	return names
}

// fullDisks implements httpapi.Config.FullDisks.
func (c *core) fullDisks() []string {
	if log := c.openLog(); log != nil {
		return log.Members.FullDisks()
	}
	return nil
}

func (c *core) agreed() agreement.Settings { return agreement.Of(&c.cfg.Policy) }

func (c *core) agree(ctx context.Context, store persistence.Store) error {
	party := agreement.Party{Settings: c.agreed(), Store: store, View: c.living}
	return party.Agree(ctx)
}

// sponsor serves join tokens; nil = this conductor refuses them.
func (c *core) sponsor() httpapi.Joins {
	x := c.cfg.Cluster
	if x == nil || x.Inherited == nil || c.cfg.APITLS == nil {
		return nil
	}
	return &join.Sponsor{
		Name: c.cfg.Name, Store: &c.lateStore, TLS: c.cfg.APITLS, Keys: c.gossipKeyring.Get, Settings: x.Inherited,
		PolicyNow: c.policyFiles,
		View:      func() *cluster.View { return c.membership.View() },
	}
}
