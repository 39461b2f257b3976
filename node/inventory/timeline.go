// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/internal/text/redact"
	"ferrite/node"
)

// Kinds of timeline event.
const (
	EventRequest     = "request"     // an API request was accepted
	EventOperation   = "operation"   // an operation started, reached a phase or ended
	EventProvision   = "provision"   // the provision state changed
	EventPower       = "power"       // the power state changed
	EventMaintenance = "maintenance" // maintenance was set or cleared, or a request has changed its causes
	EventBMC         = "bmc"         // the BMC failed, recovered, or confirmed a corrected power state
	EventTakeover    = "takeover"    // another conductor process claimed the node
	EventHistory     = "history"     // an entry of the node's history; merged in when the timeline is read
)

// TimelineRecord holds the events of one commit to a node.
type TimelineRecord struct {
	At        time.Time
	Conductor string
	RequestID string `json:",omitempty"`
	User      string `json:",omitempty"`
	Events    []TimelineEvent
}

// TimelineEvent is one thing that happened to a node.
type TimelineEvent struct {
	Kind   string
	Text   string `json:",omitempty"`
	From   string `json:",omitempty"` // of a transition or takeover
	To     string `json:",omitempty"`
	Job    string `json:",omitempty"` // UUID of the bulk job that sent a request
	Failed bool   `json:",omitempty"`
}

// maxEventText is the number of characters kept of an event's text.
const maxEventText = 500

// Timeline describes the commit by which message m changes a node from old (nil at creation) to next.
// It returns nil for a commit without news, such as a heartbeat or the renewal of a permit.
func Timeline(old, next *node.Node, meta node.Meta, m node.Msg, now time.Time) *TimelineRecord {
	t := &TimelineRecord{At: now, Conductor: next.Owner.Name}
	if old == nil {
		old = &node.Node{}
	}
	if i := cmp.Or(old.Intent, old.Paused); i != nil {
		t.RequestID, t.User = i.Request, i.By
	}
	t.takeover(old, next)
	if len(t.Events) == 0 && meta.RequestID == "" && next.ConsoleError != "" && (old.RetriesLine() || next.RetriesLine()) {
		return nil // endless retries would push everything else out of the timeline
	}
	switch m.(type) {
	case node.Heartbeat, node.Lookup: // an agent's calls belong to the request that booted it
	default:
		if meta.RequestID != "" {
			t.RequestID, t.User = meta.RequestID, meta.By
			job, _, _ := strings.Cut(meta.Ticket.ID, "/")
			if request, _ := m.(node.SetProvision); request.Changes != nil {
				t.add(TimelineEvent{Kind: EventRequest, Text: describe(*request.Changes), Job: job})
			}
			t.add(TimelineEvent{Kind: EventRequest, Text: describe(m), Job: job})
		}
	}
	t.bmc(old, next, m)
	t.transition(EventProvision, string(old.ProvisionState), string(next.ProvisionState), "")
	t.transition(EventPower, string(old.PowerState), string(next.PowerState), "")
	t.transition(EventMaintenance, onOff(old.Maintenance), onOff(next.Maintenance), next.MaintenanceReason)
	t.causes(old, next, m)
	t.operation(old, next)
	if len(t.Events) == 0 {
		return nil
	}
	return t
}

func (t *TimelineRecord) add(e TimelineEvent) {
	if e.Text = redact.URLSecrets(e.Text); len(e.Text) > maxEventText {
		e.Text = fmt.Sprintf("%.*s...", maxEventText, e.Text)
	}
	t.Events = append(t.Events, e)
}

func (t *TimelineRecord) transition(kind, from, to, reason string) {
	if from != to {
		t.add(TimelineEvent{Kind: kind, From: from, To: to, Text: reason})
	}
}

// causes records a request that changes the causes of a maintenance which goes on.
func (t *TimelineRecord) causes(old, next *node.Node, m node.Msg) {
	request, requested := m.(node.SetMaintenance)
	goesOn := old.Maintenance && next.Maintenance
	if !requested || !goesOn || slices.Equal(old.Holds(), next.Holds()) {
		return
	}

	text := "new reason: " + cmp.Or(request.Reason, "none given")
	if !request.On && request.Only != nil {
		text = "ended: " + cmp.Or(request.Only.Fault, strings.Join(request.Only.Texts, "; "), "one of its causes")
	}
	t.add(TimelineEvent{Kind: EventMaintenance, Text: text})
}

func (t *TimelineRecord) takeover(old, next *node.Node) {
	if old.Owner.Name == "" || old.Owner.Epoch == next.Owner.Epoch {
		return
	}
	e := TimelineEvent{Kind: EventTakeover, From: old.Owner.Name, To: next.Owner.Name, Text: "the node was idle"}
	if i := cmp.Or(old.Intent, old.Paused); i != nil {
		e.Text = "during " + operationName(i)
	} else if e.From == e.To {
		return // a restart did nothing to an idle node
	} else if old.Rev == old.Created {
		return // a creation is placed by UUID, because the BMC address depends on default interfaces
	}
	t.add(e)
}

func (t *TimelineRecord) bmc(old, next *node.Node, m node.Msg) {
	switch m := m.(type) {
	case node.Done:
		if text := cmp.Or(m.ReadErr, m.Err); text != "" {
			kind := EventBMC
			if old.Intent != nil && len(old.Intent.Steps) > 0 { // a step may also fail in the agent
				kind = EventOperation
			}
			t.add(TimelineEvent{Kind: kind, Text: text, Failed: true})
		}
	case node.SyncSample:
		if m.Failed && old.SyncFails == 0 { // only the first of a series
			t.add(TimelineEvent{Kind: EventBMC, Text: "power sync: " + m.Err, Failed: true})
		} else if !m.Failed && old.SyncFails > 0 && next.SyncFails == 0 {
			// SyncFails also counts readings that differed, so the text must not claim that one had failed.
			t.add(TimelineEvent{Kind: EventBMC, Text: "power sync: the BMC confirms the recorded state"})
		}
	case node.RecoverySample:
		t.add(TimelineEvent{Kind: EventBMC, Text: "the BMC answers again"})
	}
}

func (t *TimelineRecord) operation(old, next *node.Node) {
	// A paused flow stays open while a short operation runs beside it.
	before, after := []*node.Intent{old.Intent, old.Paused}, []*node.Intent{next.Intent, next.Paused}
	for _, i := range before {
		if i != nil && sameVerb(after, i) == nil {
			e := TimelineEvent{Kind: EventOperation, Text: operationName(i) + " ended"}
			if next.LastError != old.LastError && next.HasOwnError() {
				e.Text, e.Failed = operationName(i)+" failed", true
			}
			t.add(e)
		}
	}
	for _, i := range after {
		if i == nil {
			continue
		}
		if was := sameVerb(before, i); was == nil {
			t.add(TimelineEvent{Kind: EventOperation, Text: operationName(i) + " started, " + stage(i)})
		} else if stage(was) != stage(i) {
			t.add(TimelineEvent{Kind: EventOperation, Text: operationName(i) + ", " + stage(i)})
		}
	}
}

func sameVerb(open []*node.Intent, i *node.Intent) *node.Intent {
	for _, o := range open {
		if o != nil && o.Verb == i.Verb {
			return o
		}
	}
	return nil
}

func operationName(i *node.Intent) string {
	name := cmp.Or(string(i.Target), i.Verb)
	if i.Sync {
		name += " by the power sync"
	}
	return name
}

// stage is the step of a flow, or the phase of another operation. The phases inside a step would flood the timeline.
func stage(i *node.Intent) string {
	if len(i.Steps) > 0 {
		return "step " + strings.TrimPrefix(i.Steps[0].Interface+"."+i.Steps[0].Step, ".")
	}
	return "phase " + i.Phase
}

// describe formats a request as its audit line does, which holds no values that a user wrote.
func describe(m node.Msg) string {
	told := node.HandlingOf(m).Told
	if len(told) < 2 {
		return m.MsgName()
	}
	words := []string{fmt.Sprint(told[1])}
	for i := 2; i+1 < len(told); i += 2 {
		words = append(words, fmt.Sprintf("%v=%v", told[i], told[i+1]))
	}
	return strings.Join(words, " ")
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}
