// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/persistence"
)

// netEvent is the failure of one subnet as all conductors know it: a record in the log, from the first of them that sees it
// until the last one sees its end. The conductor that writes a step of it writes the notification into the same entry, and a step that
// another one was first to write is not written again: so an outage and its end are each notified once (N1), even if
// conductors die or nodes move meanwhile. This record does not say which conductors have frozen the subnet: see subnet.
type netEvent struct {
	Since time.Time         // when the first conductor saw it, by its wall clock
	Topic string            // subject prefix of its notifications; "" = the conductors that see it publish none
	Late  bool              // the notification that it persists was sent
	Seen  map[string]uint64 // the conductors that see it: incarnation by name
}

// netEventPrefix begins the record's ID; the subnet follows.
const netEventPrefix = "subnet/"

func netEventKey(subnet string) persistence.Key {
	return persistence.Key{Kind: persistence.KindSetting, ID: netEventPrefix + subnet}
}

// netEventSettle covers the timeout of a reading that began before the network came back, plus a margin.
const netEventSettle = 20 * time.Second

// shareSeen is what this conductor sees of a subnet.
type shareSeen struct {
	down  bool
	late  bool
	over  bool // it is not down, and has not been for long enough to say so
	since time.Time
}

// next returns the record updated with this conductor's observation, and the notification to send with it; a nil e or next = no
// record. topic is where this conductor publishes, "" = nowhere. gone reports whether a conductor has been dead long enough for new
// owners to have read its nodes.
func (e *netEvent) next(mine shareSeen, self node.Owner, topic string, gone func(node.Owner) bool) (next *netEvent, told []string) {
	next = &netEvent{Since: mine.since.UTC(), Seen: map[string]uint64{}}
	if e != nil {
		next.Since, next.Topic, next.Late = e.Since, e.Topic, e.Late
		maps.Copy(next.Seen, e.Seen)
	}
	maps.DeleteFunc(next.Seen, func(name string, incarnation uint64) bool {
		who := node.Owner{Name: name, Incarnation: incarnation}
		if name == self.Name && incarnation == self.Incarnation {
			return mine.over
		}
		return gone(who)
	})
	if mine.down {
		next.Seen[self.Name] = self.Incarnation
		if next.Topic == "" && topic != "" {
			next.Topic = topic
			told = append(told, "down")
		}
		if mine.late && !next.Late {
			next.Late = true
			told = append(told, "late")
		}
	}
	if len(next.Seen) == 0 {
		next, told = nil, nil
		if e != nil {
			told = []string{"up"}
		}
	}
	if topic := e.topic(next); topic == "" {
		told = nil
	}
	return next, told
}

// topic is where a step from e to next is published.
func (e *netEvent) topic(next *netEvent) string {
	switch {
	case next != nil:
		return next.Topic
	case e != nil:
		return e.Topic
	default:
		return ""
	}
}

// same reports whether there is nothing to write.
func (e *netEvent) same(next *netEvent) bool {
	if e == nil || next == nil {
		return e == next
	}
	return e.Topic == next.Topic && e.Late == next.Late && maps.Equal(e.Seen, next.Seen)
}

// teller returns the live conductor whose metrics report this outage, preferably one that sees it.
func (e *netEvent) teller(living []node.Owner) string {
	first := func(ok func(node.Owner) bool) string {
		name := ""
		for _, o := range living {
			if ok(o) && (name == "" || o.Name < name) {
				name = o.Name
			}
		}
		return name
	}
	if name := first(func(o node.Owner) bool { return e.Seen[o.Name] == o.Incarnation }); name != "" {
		return name
	}
	return first(func(node.Owner) bool { return true })
}

// openEvent is a netEvent in the log.
type openEvent struct {
	rev node.Rev
	e   *netEvent // nil = a newer version has written it: not to be touched
}

// netEvents are the failures that the log knows, by subnet.
func (f *Fleet) netEvents() map[string]openEvent {
	var out map[string]openEvent
	f.cfg.Store.Scan(persistence.KindSetting, netEventPrefix, func(r persistence.Record) bool {
		if out == nil {
			out = map[string]openEvent{}
		}
		o := openEvent{rev: r.Rev}
		b, _ := r.Value.([]byte)
		if e := new(netEvent); json.Unmarshal(b, e) == nil {
			o.e = e
		}
		out[r.ID[len(netEventPrefix):]] = o
		return true
	})
	return out
}

// SubnetFailures counts the subnet outages in the log that this conductor reports now. Each is reported by exactly one conductor.
func (f *Fleet) SubnetFailures() (n int) {
	var living []node.Owner
	for _, o := range f.netEvents() {
		if living == nil {
			living = f.cfg.Members()
		}
		if o.e != nil && o.e.teller(living) == f.cfg.Self.Name {
			n++
		}
	}
	return n
}

// netEventTx is the one entry of a step: the record and its notification, or nothing.
func (f *Fleet) netEventTx(subnet string, before openEvent, next *netEvent, told []string) (persistence.Tx, error) {
	key := netEventKey(subnet)
	tx := persistence.Tx{If: []persistence.Cond{{Key: key, Rev: before.rev}}}
	if next == nil {
		tx.Del = []persistence.Key{key}
	} else {
		b, err := json.Marshal(next)
		if err != nil {
			return tx, err
		}
		tx.Put = []persistence.Put{{Key: key, Value: b}}
	}
	if len(told) == 0 {
		return tx, nil
	}
	since := before.e
	if since == nil {
		since = next
	}
	nodes, failing := f.sweep.figures(subnet)
	for _, what := range told {
		row := netEventWords[what]
		body, err := json.Marshal(map[string]any{
			"event_type": "ferrite.bmc_subnet." + what, "timestamp": f.cfg.Clock().UTC().Format(time.RFC3339Nano), "publisher_id": "ferrite-conductor." + f.cfg.Self.Name,
			"payload": map[string]any{"subnet": subnet, "nodes": nodes, "failing": failing, "since": since.Since.Format(time.RFC3339Nano), "text": netEventText(subnet, what)},
		})
		if err != nil {
			return tx, err
		}
		tx.Events = append(tx.Events, persistence.Event{Subject: before.e.topic(next) + "." + row.priority + ".ferrite.bmc_subnet." + what, Body: body})
	}
	return tx, nil
}

// netEventWords are the texts of each step, in the log and in notifications.
var netEventWords = map[string]struct{ priority, text string }{
	"down": {"error", "power states are frozen: this is the network, not the machines"},
	"late": {"error", "BMCs that still fail are treated one by one from now on"},
	"up":   {"info", "power states are followed again"},
}

// netEventText returns the text of a step for this network.
func netEventText(subnet, what string) string {
	if subnet == namesNet && what == "down" {
		return "power states of the nodes are frozen whose BMC's host name cannot be resolved: this is DNS, not the machines"
	}
	if subnet == namesNet && what == "late" {
		return "nodes whose BMC's host name still cannot be resolved are treated one by one from now on"
	}
	return netEventWords[what].text
}

// figures counts a subnet's nodes in power sync across all conductors, and those that fail. Other conductors' nodes are judged by
// their records.
func (s *Sweep) figures(name string) (nodes, failing int) {
	if !s.f.alone {
		rest := s.shares()[name]
		nodes, failing = rest.nodes, rest.failing
	}
	if u := s.nets.find(name); u != nil {
		u.mu.Lock()
		defer u.mu.Unlock()
		nodes, failing = nodes+u.synced, failing+u.failing
	}
	return nodes, failing
}

// find is a subnet by its name, nil = none of its nodes was ever here.
func (n *nets) find(name string) *subnet {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.all[name]
}

// failed lists the subnets that are down here, or have been.
func (n *nets) failed() (out []*subnet) {
	n.mu.Lock()
	all := slices.Collect(maps.Values(n.all))
	n.mu.Unlock()
	for _, u := range all {
		u.mu.Lock()
		if !u.since.IsZero() {
			out = append(out, u)
		}
		u.mu.Unlock()
	}
	return out
}

// poke has reportSubnets report at once.
func (n *nets) poke() {
	select {
	case n.poked <- struct{}{}:
	default:
	}
}
