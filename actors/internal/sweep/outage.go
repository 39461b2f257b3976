// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"cmp"
	"maps"
	"time"

	"ferrite/node"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// outage is the failure of one subnet as all conductors know it: a record in the log, from the first of them that sees it
// until the last one sees its end. The conductor that writes a step of it writes the notification into the same entry, and a step that
// another one was first to write is not written again. So an outage and its end are each notified once (N1), even if
// conductors die or nodes move meanwhile. This record does not say which conductors have frozen the subnet: see subnet.
type outage struct {
	Since time.Time         // when the first conductor saw it, by its wall clock
	Topic string            // subject prefix of its notifications; "" = the conductors that see it publish none
	Late  bool              // the notification that it persists was sent
	Seen  map[string]uint64 // the conductors that see it: incarnation by name
}

// storedOutage is an outage in the log.
type storedOutage struct {
	rev    node.Rev
	outage *outage // nil = it cannot be decoded, and must not be touched
}

// storedOutages returns the outages in the log by subnet.
func (n *networks) storedOutages() map[string]storedOutage {
	out := map[string]storedOutage{}
	for subnet, r := range fact.Outages.Records(n.cfg.Store) {
		o, err := fact.Decode[outage](r)
		if err != nil { // a newer version has written it
			o = nil
		}
		out[subnet] = storedOutage{r.Rev, o}
	}
	return out
}

// observation is what this conductor has to say about a subnet.
type observation struct {
	down  bool
	late  bool
	over  bool // it is not down, and has not been for long enough to say so
	since time.Time
}

// next returns the record updated with this conductor's observation, and the events that this step is. A nil o or next is no record.
// topic is where this conductor publishes, "" = nowhere. gone reports whether a conductor has been dead long enough for new owners to
// have read its nodes.
func (o *outage) next(mine observation, self node.Owner, topic string, gone func(node.Owner) bool) (next *outage, events []string) {
	next = &outage{Since: mine.since.UTC(), Seen: map[string]uint64{}}
	if o != nil {
		next.Since, next.Topic, next.Late = o.Since, o.Topic, o.Late
		maps.Copy(next.Seen, o.Seen)
	}
	maps.DeleteFunc(next.Seen, func(name string, incarnation uint64) bool {
		who := node.Owner{Name: name, Incarnation: incarnation}
		return who == self && mine.over || who != self && gone(who)
	})
	if mine.down {
		next.Seen[self.Name] = self.Incarnation
		if next.Topic == "" && topic != "" {
			next.Topic = topic
			events = append(events, "down")
		}
		if mine.late && !next.Late {
			next.Late = true
			events = append(events, "late")
		}
	}
	if len(next.Seen) == 0 {
		return nil, []string{"up"}
	}
	return next, events
}

// equal reports whether there is nothing to write.
func (o *outage) equal(next *outage) bool {
	if o == nil || next == nil {
		return o == next
	}
	return o.Topic == next.Topic && o.Late == next.Late && maps.Equal(o.Seen, next.Seen)
}

// countedBy returns the living conductor whose metrics count this outage: the first by name, preferably of those that see it.
func (o *outage) countedBy(living []node.Owner) string {
	var first, firstWitness string
	for _, c := range living {
		if first = min(cmp.Or(first, c.Name), c.Name); o.Seen[c.Name] == c.Incarnation {
			firstWitness = min(cmp.Or(firstWitness, c.Name), c.Name)
		}
	}
	return cmp.Or(firstWitness, first)
}

// outageTx returns the one log entry of a step: the record or its deletion, and the notifications.
func (n *networks) outageTx(subnet string, before storedOutage, next *outage, events []string) (persistence.Tx, error) {
	key := fact.Outages.KeyOf(subnet)
	var tx persistence.Tx
	if next == nil {
		fact.Delete(&tx, persistence.Record{Key: key, Rev: before.rev})
	} else if err := fact.Put(&tx, key, before.rev, next); err != nil {
		return tx, err
	}
	o := cmp.Or(next, before.outage)
	for _, event := range events {
		nodes, failing := n.totals(subnet)
		m, err := notify.Own{
			Host: n.cfg.Self.Name, Type: "ferrite.bmc_subnet." + event, Priority: eventKinds[event].priority, At: n.cfg.Clock(),
			Payload: map[string]any{"subnet": subnet, "nodes": nodes, "failing": failing, "since": o.Since.Format(time.RFC3339Nano), "text": eventText(subnet, event)},
		}.Encode(o.Topic, n.settings.Load().Format)
		if err != nil {
			return tx, err
		}
		tx.Events = append(tx.Events, persistence.Event{Subject: m.Subject, Body: m.Body})
	}
	return tx, nil
}

// eventKinds holds each event's priority, and its texts for a subnet and for namesNet in the log and in notifications.
var eventKinds = map[string]struct{ priority, subnet, names string }{
	"down": {"error", "power states are frozen: this is the network, not the machines", "power states of the nodes are frozen whose BMC's host name cannot be resolved: this is DNS, not the machines"},
	"late": {"error", "BMCs that still fail are treated one by one from now on", "nodes whose BMC's host name still cannot be resolved are treated one by one from now on"},
	"up":   {"info", "power states are followed again", "power states are followed again"},
}

func eventText(subnet, event string) string {
	if subnet == namesNet {
		return eventKinds[event].names
	}
	return eventKinds[event].subnet
}
