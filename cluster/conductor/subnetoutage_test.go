// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"ferrite/cluster"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// rackOfThree is a rack whose nodes are spread over three conductors, and what subscribers at all of them receive.
type rackOfThree struct {
	t     *testing.T
	f     *sim.Fleet
	cs    []*Conductor // those that live
	heard chan *nats.Msg
	ids   map[string]bool
	told  []string // "down", "up", as they came, each once
	by    string   // publisher of the last one
}

const rackNodes = 27

// spreadRack starts racks until one gives each conductor more than three BMCs, so that none has enough to see an outage alone. Placement
// depends on the simulator's random port.
func spreadRack(t *testing.T) *sim.Fleet {
	view := cluster.NewView(1, []cluster.Member{{Name: "c1"}, {Name: "c2"}, {Name: "c3"}})
	for {
		f, owned := simulated(t, rackNodes), map[string]int{}
		for i := range rackNodes {
			m, _ := view.Owner(f.Addr(i).String(), "")
			owned[m.Name]++
		}
		if min(owned["c1"], owned["c2"], owned["c3"]) > 3 {
			return f
		}
	}
}

func newRackOfThree(t *testing.T) *rackOfThree {
	r := &rackOfThree{t: t, f: spreadRack(t), heard: make(chan *nats.Msg, 10_000), ids: map[string]bool{}}
	r.cs = several(t, 3, func(_ int, c *Config) {
		c.SyncInterval, c.subnetSettle = time.Second, 2*time.Second
		c.IPMI.Timeouts = []time.Duration{time.Second, 2 * time.Second}
		c.Policy.MaxRetries = 10 // a node that fails before there is a pattern stays
	})
	agree(t, r.cs...)
	for _, c := range r.cs {
		conn, err := nats.Connect(c.NATSURL(), nats.MaxReconnects(0))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(conn.Close)
		if _, err := conn.ChanSubscribe("ironic_versioned_notifications.*.ferrite.>", r.heard); err != nil {
			t.Fatal(err)
		}
		if err := conn.Flush(); err != nil {
			t.Fatal(err)
		}
	}
	managed(t, r.cs[0], r.f, rackNodes)
	testwait.Until(t, "all nodes are managed, and all conductors have some", func() bool {
		n := 0
		r.cs[0].store.Nodes(nil, func(x *node.Node) bool {
			if x.ProvisionState == node.Manageable && x.PowerState != "" && x.Intent == nil {
				n++
			}
			return true
		})
		return n == rackNodes && r.all(func(c *Conductor) bool { return c.fleet.Len() > 3 })
	})
	return r
}

func (r *rackOfThree) all(ok func(*Conductor) bool) bool {
	return !slices.ContainsFunc(r.cs, func(c *Conductor) bool { return !ok(c) })
}

// dark cuts the rack off, or mends it.
func (r *rackOfThree) dark(yes bool) {
	for i := range rackNodes {
		r.f.BMC(i).SetDead(yes)
	}
}

// hears collects the messages received so far. The same message may be delivered several times, and to several subscribers (N2).
func (r *rackOfThree) hears() []string {
	for {
		select {
		case m := <-r.heard:
			id := m.Header.Get("Nats-Msg-Id")
			if r.ids[id] {
				continue
			}
			r.ids[id] = true
			var doc struct {
				Publisher string `json:"publisher_id"`
			}
			if err := json.Unmarshal(m.Data, &doc); err != nil {
				r.t.Fatal(err)
			}
			r.by = strings.TrimPrefix(doc.Publisher, "ferrite-conductor.")
			r.told = append(r.told, m.Subject[strings.LastIndexByte(m.Subject, '.')+1:])
		default:
			return r.told
		}
	}
}

// frozen reports whether all live conductors see the rack down, or none of them does.
func (r *rackOfThree) frozen(yes bool) bool {
	return r.all(func(c *Conductor) bool { return c.fleet.Stats().SubnetsDown > 0 == yes })
}

// counted is the sum of the metric, as Prometheus would have it.
func (r *rackOfThree) counted() (sum int) {
	figure := regexp.MustCompile(`(?m)^conductor_bmc_subnet_failures (\d+)$`)
	for _, c := range r.cs {
		_, text := get(r.t, c.APIURL()+"/metrics")
		if m := figure.FindStringSubmatch(text); m == nil || m[1] != "0" {
			sum++
		}
	}
	return sum
}

// die ends a conductor without notifying the others.
func die(t *testing.T, c *Conductor) {
	t.Helper()
	c.once.Do(func() {
		c.stopping.Store(true)
		_ = c.membership.Close()
		first := slices.IndexFunc(c.steps, func(s step) bool { return s.name == "gossip" })
		c.steps = slices.Delete(c.steps, first, first+1) // that step would announce the departure
		down, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		_ = c.unwind(down)
	})
	http.DefaultClient.CloseIdleConnections()
}

// A rack whose nodes are spread over three conductors goes dark: a subscriber is notified of it once, and once of its end; also when
// the publisher dies meanwhile (N1).
func TestADarkRackIsToldOnce(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	r := newRackOfThree(t)
	r.dark(true)
	testwait.Until(t, "all see it, and it is told", func() bool { return r.frozen(true) && len(r.hears()) > 0 })
	testwait.Until(t, "one conductor counts it", func() bool { return r.counted() == 1 })
	r.dark(false)
	testwait.Until(t, "all see its end, and it is told", func() bool { return r.frozen(false) && len(r.hears()) > 1 })
	testwait.Until(t, "no conductor counts it", func() bool { return r.counted() == 0 })
	if got := fmt.Sprint(r.hears()); got != "[down up]" {
		t.Fatalf("heard %s, wanted one start and one end", got)
	}

	r.dark(true)
	testwait.Until(t, "all see the next one, and it is told", func() bool { return r.frozen(true) && len(r.hears()) > 2 })
	teller := slices.IndexFunc(r.cs, func(c *Conductor) bool { return c.cfg.Name == r.by })
	if teller < 0 {
		t.Fatalf("it was told by %q", r.by)
	}
	die(t, r.cs[teller])
	r.cs = slices.Delete(r.cs, teller, teller+1)
	testwait.Until(t, "the others have its nodes, and see that they fail", func() bool { return owned(r.cs...) == rackNodes && r.frozen(true) })
	testwait.Until(t, "one of the others counts it", func() bool { return r.counted() == 1 })
	r.dark(false)
	testwait.Until(t, "the others see its end, and it is told", func() bool { return r.frozen(false) && len(r.hears()) > 3 })
	testwait.Until(t, "none of the others counts it", func() bool { return r.counted() == 0 })
	if got := fmt.Sprint(r.hears()); got != "[down up down up]" {
		t.Errorf("heard %s, wanted two starts and two ends", got)
	}
	r.cs[0].store.Nodes(nil, func(n *node.Node) bool {
		if n.Maintenance || n.PowerState != node.PowerOff {
			t.Errorf("%s: maintenance %v, power state %q", n.Name, n.Maintenance, n.PowerState)
		}
		return true
	})
}
