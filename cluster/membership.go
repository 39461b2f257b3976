// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// Config is what a member needs to join.
type Config struct {
	Member    Member   // its metadata; Name and Incarnation are needed
	Listen    string   // host:port of gossip, TCP and UDP; port 0 = any
	Advertise string   // address that others reach this one at, when it listens on all; "" = Listen's
	Peers     []string // host:port of other members; none = it is the first
	Profile   string   // a name of Profiles; "" = DefaultProfile
	Keys      []Key    // the first encrypts gossip, any decrypts; members with another key are ignored; none = plaintext
	Label     string   // name of the cluster: members with another one are ignored
	Cable     Cable    // what its sockets send through; nil = the network
	Through   Through  // nil = use sockets
	Exchange  Exchange // reaches members that gossip misses; nil = they count as dead
	Logger    *slog.Logger
}

// Through creates a gossip transport that replaces the sockets.
type Through func(host string, port int) (memberlist.Transport, error)

// rejoinEvery is how often peers that are not members are retried: gossip alone does not heal a long partition.
const rejoinEvery = 5 * time.Second

// Membership is this process's part in the gossip.
type Membership struct {
	cfg     Config
	profile Profile
	list    *memberlist.Memberlist
	addr    string
	view    atomic.Pointer[View]
	changes chan struct{} // holds 1
	taken   chan string   // holds 1
	ask     chan struct{} // holds 1: some overflow is missing
	left    chan string   // holds mostLeft: gossip addresses of members that are expected back
	done    chan struct{}
	wg      sync.WaitGroup
	once    sync.Once
	keys    keyring

	contacted chan struct{} // see Contacted; only rejoin closes it

	mu        sync.Mutex          // guards below; may be taken under memberlist's own lock, never the other way round
	seen      map[string]metadata // by name, this one included
	missed    map[string]*missed  // by name; none of them is in seen
	closed    bool
	seq       uint64
	self      Member
	meta      []byte
	overflow  string                     // name of this one's own overflow, "" = it has none
	overflows map[string]json.RawMessage // by name, of all members

	refused string // the member whose rejection was logged last
}

// Join starts to gossip. Peers that do not answer now are tried again later.
func Join(cfg Config) (*Membership, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	p, err := profile(cfg.Profile)
	if err != nil {
		return nil, err
	}
	if cfg.Member.Name == "" || cfg.Member.Incarnation == 0 {
		return nil, errors.New("cluster: a member needs a name and an incarnation")
	}
	host, port, err := address(cfg.Listen)
	if err != nil {
		return nil, err
	}
	m := &Membership{
		cfg: cfg, changes: make(chan struct{}, 1), taken: make(chan string, 1), ask: make(chan struct{}, 1), done: make(chan struct{}),
		left: make(chan string, mostLeft), seen: map[string]metadata{}, overflows: map[string]json.RawMessage{}, contacted: make(chan struct{}), self: cfg.Member,
		profile: p, missed: map[string]*missed{},
	}
	m.view.Store(NewView(0, nil))
	m.self.Keys = ids(cfg.Keys)
	if err := fits(m.self); err != nil {
		return nil, err
	}
	if err := m.say(m.self); err != nil {
		return nil, err
	}
	c := memberlist.DefaultLANConfig()
	p.apply(c)
	c.Name, c.BindAddr, c.BindPort, c.AdvertisePort = cfg.Member.Name, host, port, port
	if cfg.Advertise != "" {
		c.AdvertiseAddr = cfg.Advertise
	}
	c.Conflict = (*events)(m)
	if c.Keyring, err = m.keys.fill(cfg.Keys); err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	c.Label = cfg.Label
	c.DeadNodeReclaimTime = time.Nanosecond // a conductor that died may come back at another address at once
	c.Delegate, c.Events, c.Alive = (*delegate)(m), (*events)(m), (*door)(m)
	c.DelegateProtocolMax = delegateVersion
	c.LogOutput, c.Logger = nil, log.New(&lines{log: cfg.Logger, keys: func() string { return m.Self().Keys }}, "", 0)
	if cfg.Through != nil {
		if c.Transport, err = cfg.Through(host, port); err != nil {
			return nil, fmt.Errorf("gossip on %s: %w", cfg.Listen, err)
		}
	} else if cfg.Cable != nil {
		w, err := wire(cfg.Cable, host, port, c.Logger)
		if err != nil {
			return nil, fmt.Errorf("gossip on %s: %w", cfg.Listen, err)
		}
		c.BindPort, c.AdvertisePort, c.Transport = w.GetAutoBindPort(), w.GetAutoBindPort(), w
	}
	if m.list, err = memberlist.Create(c); err != nil {
		if c.Transport != nil {
			_ = c.Transport.Shutdown()
		}
		return nil, fmt.Errorf("gossip on %s: %w", cfg.Listen, err)
	}
	m.addr = m.list.LocalNode().Address() // never changes; to ask later would race with Update
	m.wg.Go(m.rejoin)
	return m, nil
}

func address(listen string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(listen)
	if err == nil {
		port, err = strconv.Atoi(text)
	}
	if err != nil || port < 0 || port > 65535 || net.ParseIP(host) == nil {
		return "", 0, fmt.Errorf("gossip-listen is %q: wanted ADDRESS:PORT, like 10.0.0.1:7946", listen)
	}
	return host, port, nil
}

// View is the newest View.
func (m *Membership) View() *View { return m.view.Load() }

// Changes receives a value when the View has changed since the last receive.
func (m *Membership) Changes() <-chan struct{} { return m.changes }

// Contacted is closed when a peer has sent the members that it knows, or when every peer has been tried once.
func (m *Membership) Contacted() <-chan struct{} { return m.contacted }

// Addr is where this member gossips.
func (m *Membership) Addr() string { return m.addr }

// SetDraining announces that this member starts or stops draining.
func (m *Membership) SetDraining(yes bool) error {
	return m.Update(func(x *Member) {
		x.Draining = yes
		x.Aside = false
	})
}

// Update changes this member's metadata and announces it; its name and incarnation stay.
func (m *Membership) Update(change func(*Member)) error {
	m.mu.Lock()
	self := m.self
	change(&self)
	self.Name, self.Incarnation = m.self.Name, m.self.Incarnation
	if self == m.self {
		m.mu.Unlock()
		return nil
	}
	err := m.say(self)
	m.mu.Unlock()
	if err != nil {
		return err
	}
	if err := m.list.UpdateNode(time.Second); err != nil {
		m.cfg.Logger.Debug("gossip is slow to spread this member's metadata; retrying", "error", err) // the update spreads anyway
	}
	return nil
}

// say sets this member's metadata. The caller holds mu.
func (m *Membership) say(self Member) error {
	meta, overflow, err := encode(self)
	if err != nil {
		return err
	}
	short, err := decode(meta, self.Name)
	if err != nil {
		return err
	}
	if overflow != nil {
		m.overflows[short.Overflow] = overflow
	}
	m.self, m.meta, m.overflow = self, meta, short.Overflow
	return nil
}

// Self returns this member's current metadata.
func (m *Membership) Self() Member {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.self
}

// Taken receives the address of another live member with this member's name, whenever one is seen.
func (m *Membership) Taken() <-chan string { return m.taken }

// Leave announces the departure, so that peers need not detect it, and shuts down.
func (m *Membership) Leave(wait time.Duration) error {
	if err := m.list.Leave(wait); err != nil && !strings.Contains(err.Error(), "timeout waiting for leave broadcast") {
		return errors.Join(err, m.Close())
	}
	return m.Close() // peers that missed the announcement detect the departure
}

// Close shuts down without an announcement, like a crash.
func (m *Membership) Close() error {
	var err error
	m.once.Do(func() {
		m.mu.Lock()
		m.closed = true
		m.mu.Unlock()

		close(m.done)
		err = m.list.Shutdown()
		m.wg.Wait()
	})
	return err
}

// saw stores a member's metadata; there = false removes the member.
func (m *Membership) saw(n *memberlist.Node, there bool) {
	var x metadata
	if there {
		var err error
		if x, err = decode(n.Meta, n.Name); err != nil {
			m.cfg.Logger.Warn("a member is ignored, because this version cannot read its metadata", "member", n.Name, "address", n.Address(), "err", err)
			there = false
		}
		x.Gossip = n.Address()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if there {
		if _, known := m.seen[n.Name]; !known && x.with(nil).Outdated {
			m.cfg.Logger.Warn("a conductor runs a release before 0.10.0, which cannot work beside this one", "name", n.Name, "address", x.Gossip)
		}
		m.seen[n.Name] = x
		delete(m.missed, n.Name)
	} else {
		last, known := m.seen[n.Name]
		if known {
			m.miss(&missed{Member: last.with(m.overflows[last.Overflow]), inView: true})
		}
		if last.Draining && n.Name != m.self.Name {
			m.expectBack(last.Gossip)
		}
		delete(m.seen, n.Name)
	}
	m.tidy()
	m.publish()
}

// publish makes the View of what is known now. The caller holds mu.
func (m *Membership) publish() {
	m.seq++
	all := make([]Member, 0, len(m.seen))
	for _, x := range m.seen {
		all = append(all, x.with(m.overflows[x.Overflow]))
	}
	for _, x := range m.missed {
		if x.inView {
			all = append(all, x.Member)
		}
	}
	m.view.Store(NewView(m.seq, all))
	select {
	case m.changes <- struct{}{}:
	default:
	}
}
