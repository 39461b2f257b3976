// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"time"

	"ferrite/bench/internal/link"
	"ferrite/cluster/conductor"
	"ferrite/console/stream"
	"ferrite/node"
)

// member is a conductor that is one of several, in a process of its own.
type member struct {
	c    *conductor.Conductor
	s    setup
	link *link.Link // nil = no member is behind a slow link
}

func newMember(ctx context.Context, s setup) (role, error) {
	cc := conductor.Defaults()
	cc.Name, cc.DataDir, cc.APIListen, cc.NATSListen, cc.Key = s.Name, s.Dir, net.JoinHostPort(s.Host, "6385"), "", s.Key
	cc.Logger, cc.SyncInterval, cc.ServeOn = slog.New(slog.DiscardHandler), s.Interval, 0 // it would log about the killed member
	s.defaultConsole(&cc)
	cc.Cluster = &conductor.Cluster{
		Gossip: net.JoinHostPort(s.Host, "7946"), Raft: net.JoinHostPort(s.Host, "7947"), Remote: net.JoinHostPort(s.Host, "7948"),
		Join: s.Join, Expect: len(s.Join), Profile: s.Profile,
	}
	if s.Consoles {
		cc.NATSListen = net.JoinHostPort(s.Host, "0")
		cc.NotificationLevel = "info"
	}
	m := &member{s: s}
	if s.Mbit > 0 {
		m.link = link.New(s.Host, s.Slow, float64(s.Mbit)*1e6)
		cc.Cluster.Cable = m.link
	}
	installs(&cc, s)
	var err error
	if m.c, err = conductor.Start(ctx, cc); err != nil {
		return nil, fmt.Errorf("%s: %w", s.Name, err)
	}
	return m, nil
}

// memberHost is the address of a member. It depends on the bench's process, so that several benches can run at once.
func memberHost(i int) string {
	return fmt.Sprintf("127.%d.%d.%d", 208+os.Getpid()>>8&0x1f, os.Getpid()&0xff, i+1)
}

// hireMembers starts a cluster and waits until it is ready. Only the first member serves machines at s.Boot.
func (c *crew) hireMembers(s setup) (all []*helper, setups []setup, err error) {
	s.Kind, s.Profile, s.Key, s.Slow = "member", "fast", []byte(rand.Text() + rand.Text())[:32], memberHost(members-1)
	for i := range members {
		s.Join = append(s.Join, net.JoinHostPort(memberHost(i), "7946"))
	}
	for i := range members {
		if s.Dir, err = os.MkdirTemp(c.dir, name(i)); err != nil {
			return nil, nil, err
		}
		if s.Name, s.Host = name(i), memberHost(i); i > 0 && s.Boot != "" {
			s.Boot = net.JoinHostPort(s.Host, "0")
		}
		h, err := start(c.ctx, c.self, s)
		if err != nil {
			return nil, nil, err
		}
		c.all, all, setups = append(c.all, h), append(all, h), append(setups, s)
	}
	for _, h := range all {
		if err := h.ready(); err != nil {
			return nil, nil, err
		}
	}
	return all, setups, nil
}

// defaultConsole gives new nodes a serial console.
func (s setup) defaultConsole(cc *conductor.Config) {
	defaults := map[string]string{}
	maps.Copy(defaults, cc.Policy.Defaults)
	defaults["console"] = solInterface
	if s.Redfish {
		defaults["console"] = sshInterface
		cc.Policy.Enabled["console"] = append(cc.Policy.Enabled["console"], sshInterface)
	}
	cc.Policy.Defaults = defaults
}

func (m *member) do(ctx context.Context, q request) (reply, error) {
	switch q.Do {
	case "seed": // N nodes
		info := func(i int) (string, map[string]any) { return ident(i), m.s.driverInfo(i) }
		return reply{}, m.c.Seed(ctx, m.s.hardwareType(), q.N, info, m.s.identity)
	case "seed fakes": // N nodes without a BMC
		return reply{}, m.c.Seed(ctx, "fake-hardware", q.N, func(i int) (string, map[string]any) { return ident(q.From + i), nil }, nil)
	case "sweep": // how many nodes it has, how many of them were confirmed by their BMC since it has them; the log's leader
		a := reply{Count: m.c.Activated()}
		m.c.Fleet().Sweep().Ages(time.Now(), func(time.Duration) { a.Seen++ })
		a.Text, _, _ = m.c.Store().Role()
		return a, nil
	case "consoles": // that it has started itself
		a := reply{}
		m.c.Store().Nodes(nil, func(n *node.Node) bool {
			if n.ConsoleEnabled && n.Intent == nil && n.Owner.Name == m.s.Name {
				a.Count++
			}
			return true
		})
		a.Count = min(a.Count, m.c.ConsoleStats().Lines[stream.Open]) // a console that could not be restored stays enabled
		return a, nil
	case "log":
		state, err := m.readLog(ctx, node.Rev(q.From))
		return reply{Log: state}, err
	case "resumed":
		return m.resumed(ctx, q.To)
	case "count":
		leader, _, _ := m.c.Store().Role()
		return reply{Count: m.c.Activated(), Text: leader}, nil
	}
	a, err := weigh(ctx, m.c, q)
	if m.link != nil {
		a.Usage.Sent = float64(m.link.Bytes())
	}
	return a, err
}

func (m *member) close() {
	down, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	_ = m.c.Shutdown(down)
}
