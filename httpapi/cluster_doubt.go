// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"strings"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// Doubts knows whether the data folder may be older than the machines (L6).
type Doubts interface {
	// Status returns all but the lists of nodes.
	Status() DoubtStatus
	// Lift ends the doubt in a user's name. Without an open doubt it does nothing.
	Lift(ctx context.Context, user string) error
}

// DoubtStatus is the answer to GET and DELETE /v1/x/doubt.
type DoubtStatus struct {
	Open     bool            `json:"open"` // erasing, imaging, resets and forced power-offs are held
	Evidence []DoubtEvidence `json:"evidence"`
	LiftedAt *time.Time      `json:"lifted_at,omitempty"` // of the doubt that was lifted last
	LiftedBy string          `json:"lifted_by,omitempty"`
	Held     DoubtNodes      `json:"held"`    // their work waits until the doubt is lifted
	Suspect  DoubtNodes      `json:"suspect"` // their machines may be in use, and they stay in maintenance
}

// DoubtEvidence is one reason for doubt.
type DoubtEvidence struct {
	Kind      string    `json:"kind"` // copied, rewound, ahead, downtime or boot
	Conductor string    `json:"conductor"`
	At        time.Time `json:"found_at"`
	Text      string    `json:"text"`
}

// DoubtNodes counts nodes, and lists the first of them.
type DoubtNodes struct {
	Count int         `json:"count"`
	Nodes []DoubtNode `json:"nodes"`
}

// DoubtNode is a node that doubt concerns.
type DoubtNode struct {
	UUID   string `json:"uuid"`
	Name   string `json:"name"`
	State  string `json:"provision_state"`
	Reason string `json:"reason,omitempty"` // of a suspect node's maintenance
}

// maxDoubtNodes is the length of each list.
const maxDoubtNodes = 1000

func (l *DoubtNodes) add(n *node.Node, reason string) {
	if l.Count++; l.Count <= maxDoubtNodes {
		l.Nodes = append(l.Nodes, DoubtNode{UUID: n.UUID, Name: n.Name, State: string(n.ProvisionState), Reason: redact.URLSecrets(reason)})
	}
}

func doubtRoutes() []route {
	status := openapi.For[DoubtStatus]("DoubtStatus")
	return []route{{
		method: get, path: "/x/doubt", rule: policy.Must("doubt:get"), handle: strict(showDoubt), rank: node.RankBulk,
		doc: openapi.OK("Show whether the data folder may be older than the machines", status),
	}, {
		method: del, path: "/x/doubt", rule: policy.Must("doubt:lift"), handle: strict(liftDoubt), rank: node.RankCommand,
		doc: openapi.OK("Lift the doubt about the data folder", status),
	}}
}

// showDoubt is GET /v1/x/doubt (P6).
func showDoubt(r *request) error {
	if r.s.cfg.Doubts == nil {
		return errNoRoute
	}
	s := r.s.cfg.Doubts.Status()
	s.Held.Nodes, s.Suspect.Nodes = []DoubtNode{}, []DoubtNode{}
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if n.Suspect {
			s.Suspect.add(n, cmp.Or(n.HoldReason(node.HoldSuspect), n.MaintenanceReason))
		} else if n.Check.Held {
			s.Held.add(n, "")
		}
		return true
	})
	return r.document(s)
}

// liftDoubt is DELETE /v1/x/doubt. It may be repeated.
func liftDoubt(r *request) error {
	if r.s.cfg.Doubts == nil {
		return errNoRoute
	}
	var kinds []string
	for _, e := range r.s.cfg.Doubts.Status().Evidence {
		kinds = append(kinds, e.Kind)
	}
	r.tell("action", "lift doubt", "evidence", strings.Join(kinds, ","))
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Doubts.Lift(ctx, cmp.Or(r.user, "anonymous")); err != nil {
		return err
	}
	return showDoubt(r)
}
