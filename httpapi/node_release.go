// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// held describes what blocks a node, for the response to a release.
type held struct {
	Node        string     `json:"node_uuid"`
	Name        *string    `json:"node_name"`
	Operation   string     `json:"operation,omitempty"` // id
	Verb        string     `json:"verb,omitempty"`
	Phase       string     `json:"phase,omitempty"`
	Target      string     `json:"target,omitempty"`
	Owner       string     `json:"conductor,omitempty"`
	Since       *time.Time `json:"since,omitempty"`
	By          string     `json:"requested_by,omitempty"`
	Request     string     `json:"request_id,omitempty"`
	Quarantined string     `json:"quarantined,omitempty"` // why, "" = it was not
	Guard       string     `json:"guard,omitempty"`       // the BMC's work whose guard is lifted, "" = none is
}

func releaseRoutes() []route {
	return []route{{
		method: post, path: "/x/nodes/{node}/release", rule: policy.Must("node:release"), handle: releaseNode, rank: node.RankCommand,
		doc: openapi.Call("End the operation that holds a node by force", http.StatusOK, openapi.Object("force!", "bool", "guard", "bool"), openapi.For[held]("Operation")),
	}}
}

func heldBy(n *node.Node) held {
	h := held{Node: n.UUID, Quarantined: n.Quarantined}
	if n.Name != "" {
		h.Name = &n.Name
	}
	if i := n.Intent; i != nil {
		h.Operation, h.Verb, h.Phase, h.Target = i.ID, i.Verb, i.Phase, string(i.Target)
		h.Owner, h.Since, h.By, h.Request = i.Owner.Name, &i.Since, i.By, i.Request
		if was := i.Released; was != nil { // a release is in progress: show the operation that it ends
			h.Operation, h.Verb, h.Phase, h.Owner, h.Since, h.By, h.Request = was.ID, was.Verb, was.Phase, was.Owner.Name, &was.Since, was.By, was.Request
		}
	}
	return h
}

// toRelease returns what a release would end. The guard is lifted only by a request that names it, never by one that was meant for an
// operation and comes late or twice (S17).
func toRelease(n *node.Node, guard bool) (held, error) {
	h := heldBy(n)
	warning := firmwareWarning(n)
	switch busy, work := h.String() != "", n.Guarded(); {
	case busy && guard:
		return h, refuse(node.Conflict, "%sNode %s is held by %s. Wait for its end, or release that first.", warning, n.UUID, h)
	case busy:
		return h, nil
	case guard && work != "":
		h.Guard = work
		return h, nil
	case work == "" && warning != "":
		return h, refuse(node.Conflict, "%sIts flow waits for the BMC and holds no lock, so nothing was released.", warning)
	case guard:
		return h, refuse(node.Conflict, "Node %s has no unfinished firmware work that keeps its power on, so there is nothing to release. "+
			"To see which operation holds it, leave out guard (--guard).", n.UUID)
	case work != "":
		return h, refuse(node.Conflict, "%sNode %s has no operation under way and is not quarantined, so nothing was released.", warning, n.UUID)
	default:
		return h, refuse(node.Conflict, "Node %s has no operation under way and is not quarantined: there is nothing to release.", n.UUID)
	}
}

// firmwareWarning returns the sentences with which an answer begins while a node's BMC works on firmware; "" = it does not.
func firmwareWarning(n *node.Node) string {
	work, found := obstacle.FirmwareWork(n)
	if !found {
		return ""
	}
	return work.Reason + " "
}

// String describes it in a sentence.
func (h held) String() string {
	if h.Guard != "" {
		return "the guard for " + h.Guard + ". A power cut while the BMC writes firmware can destroy the board, so check on the BMC first"
	}
	s := ""
	if h.Operation != "" {
		s = fmt.Sprintf("operation %q%s (phase %q, id %s), asked by %s, under way on conductor %s since %s", h.Verb, target(h.Target), h.Phase, h.Operation,
			cmp.Or(h.By, "nobody by name"), h.Owner, h.Since.UTC().Format(time.RFC3339))
	}
	if h.Quarantined != "" {
		if s != "" {
			s += "; and "
		}
		s += "the quarantine because of: " + h.Quarantined
	}
	return s
}

func target(t string) string {
	if t == "" {
		return ""
	}
	return " to " + t
}

// releaseNode is POST /v1/x/nodes/{node}/release with {"force": true} (S13). Without force it is refused, and the refusal says what would
// be dropped. The node's actor on this conductor claims it from its owner and waits one permit lifetime, until all permits have expired;
// the response then lists what was released. A request that gets no response needs no retry: the node's owner completes a release that has
// started.
func releaseNode(r *request) error {
	args, err := r.arguments("force", "guard")
	if err != nil {
		return err
	}
	n, err := r.theNode()
	if err != nil {
		return err
	}
	said := map[string]bool{}
	for _, name := range []string{"force", "guard"} {
		if v, ok := args[name]; ok {
			if said[name], err = wire.ParseBool(name, v); err != nil {
				return err
			}
		}
	}
	h, err := toRelease(n, said["guard"])
	if err != nil {
		return err
	}
	if !said["force"] {
		risk := "unknown-state"
		if said["guard"] {
			risk = "power-cut"
		}
		return invalid("%sReleasing node %s by force would end %s. Nothing says what the machine does then. It was not released: set force (--allow %s) to confirm.",
			firmwareWarning(n), n.UUID, h, risk)
	}
	r.tell("action", "release", "op", h.Operation, "verb", h.Verb, "phase", h.Phase, "target", h.Target, "owner", h.Owner, "quarantined", h.Quarantined, "guard", h.Guard)
	if _, err := r.do(n.UUID, node.Release{Op: h.Operation, Guard: said["guard"]}); err != nil {
		r.tell("result", err.Error())
		return err
	}
	r.tell("result", "released")
	return r.document(h)
}
