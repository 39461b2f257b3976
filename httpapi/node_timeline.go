// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/wording"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// maxTimeline is the default and the largest number of events in an answer.
const maxTimeline = 1000

// timelineEvent is one event as the API shows it.
type timelineEvent struct {
	Time      time.Time `json:"time"`
	Revision  node.Rev  `json:"revision"`
	Kind      string    `json:"kind"`
	Text      string    `json:"text,omitempty"`
	Message   string    `json:"message,omitempty"` // Text in an operator's words, if those differ; programs should match on Text
	Step      string    `json:"step,omitempty"`    // the words for the step that begins
	From      string    `json:"from,omitempty"`
	To        string    `json:"to,omitempty"`
	Failed    bool      `json:"failed"`
	Conductor string    `json:"conductor"`
	User      string    `json:"user,omitempty"`
	RequestID string    `json:"request_id,omitempty"`
	Job       string    `json:"job,omitempty"`
}

func timelineRoutes() []route {
	timeline := openapi.Object("node_uuid!", "string", "events!", openapi.Array(openapi.For[timelineEvent]("TimelineEvent")))
	return []route{{
		method: get, path: "/x/nodes/{node}/timeline", rule: policy.Must("node:history:get"), handle: strict(withNode(showTimeline)),
		doc: openapi.OK("List what happened to a node", timeline, "since", "request_id", "kind", "limit"),
	}}
}

// showTimeline is GET /v1/x/nodes/{node}/timeline?since=&request_id=&kind=&limit=: the newest events, oldest first.
func showTimeline(r *request, n *node.Node) error {
	kinds, err := wordsArg(r, "kind", inventory.EventRequest, inventory.EventOperation, inventory.EventProvision, inventory.EventPower,
		inventory.EventMaintenance, inventory.EventBMC, inventory.EventTakeover, inventory.EventHistory)
	if err != nil {
		return err
	}
	limit, err := r.intArg("limit", maxTimeline, 1, maxTimeline)
	if err != nil {
		return err
	}
	var since time.Time
	if text, ok := r.arg("since"); ok {
		if since, err = time.Parse(time.RFC3339, text); err != nil {
			return invalid("Invalid since: wanted a time like 2026-03-01T12:00:00Z, found %.80q", text)
		}
	}
	id, _ := r.arg("request_id")
	events := slices.DeleteFunc(readTimeline(r.s.cfg.Store, n), func(e timelineEvent) bool {
		return e.Time.Before(since) || !strings.HasPrefix(e.RequestID, id) || kinds != nil && !slices.Contains(kinds, e.Kind)
	})
	events = events[max(0, len(events)-limit):]
	for i, e := range events {
		if words := wording.Event(e.Kind, e.Text); words != e.Text {
			events[i].Message = words
		}
		events[i].Step = wording.StepOf(e.Kind, e.Text)
	}
	return r.marshal(http.StatusOK, map[string]any{"node_uuid": n.UUID, "events": events})
}

// readTimeline merges a node's timeline records with its history. The log gives the order, because the clocks of two
// conductors may disagree.
func readTimeline(store persistence.Store, n *node.Node) []timelineEvent {
	events := []timelineEvent{}
	commits := map[node.Rev]*inventory.TimelineRecord{}
	store.Scan(persistence.KindTimeline, n.UUID+"/", func(rec persistence.Record) bool {
		if rec.Rev < n.Created { // of a former node with this UUID, which an earlier release deleted without its timeline
			return true
		}
		t := rec.Value.(*inventory.TimelineRecord)
		commits[rec.Rev] = t
		for _, e := range t.Events {
			events = append(events, timelineEvent{
				Time: t.At, Revision: rec.Rev, Kind: e.Kind, Text: e.Text, From: e.From, To: e.To, Failed: e.Failed,
				Conductor: t.Conductor, User: t.User, RequestID: t.RequestID, Job: e.Job,
			})
		}
		return true
	})
	store.Scan(persistence.KindHistory, n.UUID+"/", func(rec persistence.Record) bool {
		h := rec.Value.(*node.Entry)
		e := timelineEvent{Time: h.CreatedAt, Revision: rec.Rev, Kind: inventory.EventHistory, Text: h.Event, Failed: h.Severity == "ERROR", Conductor: h.Conductor, User: h.User}
		if t := commits[rec.Rev]; t != nil {
			e.Time, e.User, e.RequestID = t.At, t.User, t.RequestID
		}
		events = append(events, e)
		return true
	})
	slices.SortStableFunc(events, func(a, b timelineEvent) int { return cmp.Compare(a.Revision, b.Revision) })
	return events
}
