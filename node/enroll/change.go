// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/enroll/intake"
)

// Change is what an update does to one enrolled node.
type Change struct {
	Source      string
	UUID        string
	Name        string // before the change; the UUID for a nameless node
	Differences []Difference
	Serial      string // what the node's new BMC should report; "" = it keeps its BMC, or the row has no serial number

	// Needs holds the changes of the nodes whose name or BMC this one takes. Their Release must have succeeded before its Steps.
	Needs []*Change

	node       *Stored // as the plan has seen it
	protection []intake.Request
	refusal    error // why the node cannot get the mark that the user has allowed
	edits      []edit
	ports      []portEdit
	yields     []string // the cells that Release removes
	onlyIfFree bool     // the steps fail if the machine has come into use
}

// Difference is one changed cell, without secrets. An empty text is no value.
type Difference struct {
	Column string `json:"column"`
	Old    string `json:"old"`
	New    string `json:"new"`

	key string // of cellsOf, or mac or in_use
}

// edit gives a cell of cellsOf another text, or removes it with the empty one.
type edit struct {
	key, old, text string
	value          any
}

// portEdit creates a port from a body, deletes the port with the MAC address old, or, with both, gives that port the body's address.
type portEdit struct {
	old  string
	body map[string]any
}

func (p portEdit) mac() string { return textOf(p.body, "address") }

// Step returns the request that makes one part of a change, for the node as it is now; nil = that part is made. A request to the node
// itself must be conditional on that version of it. A step fails if somebody has changed what it would overwrite, and may be repeated.
type Step func(now *Stored) (*Request, error)

// Request is a write to the API.
type Request struct {
	Method, Path string
	Body         any
	ToNode       bool
}

func (c *Change) request(method, below string, body any) *Request {
	return &Request{Method: method, Path: "/v1/nodes/" + c.UUID + below, Body: body, ToNode: true}
}

func (c *Change) edited(key string) *edit {
	if i := slices.IndexFunc(c.edits, func(e edit) bool { return e.key == key }); i >= 0 {
		return &c.edits[i]
	}
	return nil
}

// ChangesPorts reports whether the steps need the node with its ports.
func (c *Change) ChangesPorts() bool { return len(c.ports) > 0 }

// Release returns the step that removes the name or the BMC address which another node takes; nil = none does. So no two nodes ever reach
// the same machine, and repeating the update completes a node that was left without them.
func (c *Change) Release() Step {
	if len(c.yields) == 0 {
		return nil
	}
	return func(now *Stored) (*Request, error) {
		pending, err := c.pending(now, func(key string) bool { return slices.Contains(c.yields, key) })
		cells := cellsOf(now.Fields)
		var removals []edit
		for _, e := range pending {
			if cells[e.key] != "" {
				removals = append(removals, edit{key: e.key})
			}
		}
		if err != nil || len(removals) == 0 {
			return nil, err
		}
		return c.request(http.MethodPatch, "", patchOf(removals, now)), nil
	}
}

// ProtectionSteps mark the machine as in use. They go before all others, so that no failure leaves it erasable.
func (c *Change) ProtectionSteps() (steps []Step) {
	if c.refusal != nil {
		return []Step{func(*Stored) (*Request, error) { return nil, c.refusal }}
	}
	for _, u := range c.protection {
		steps = append(steps, func(now *Stored) (*Request, error) {
			if u.Path == "/states/provision" && now.State == node.Manageable {
				return nil, nil
			}
			return c.request(u.Method, u.Path, u.Body), nil
		})
	}
	return steps
}

// Steps returns the other steps in their order. The fields change together, and before the ports that they may refer to.
func (c *Change) Steps() (steps []Step) {
	add := func(chosen func(key string) bool, request func(pending []edit, now *Stored) *Request) {
		if !slices.ContainsFunc(c.edits, func(e edit) bool { return chosen(e.key) }) {
			return
		}
		steps = append(steps, func(now *Stored) (*Request, error) {
			pending, err := c.pending(now, chosen)
			if err != nil || len(pending) == 0 {
				return nil, err
			}
			return request(pending, now), nil
		})
	}
	add(func(key string) bool { return key != "traits" && key != "maintenance_reason" }, func(pending []edit, now *Stored) *Request {
		return c.request(http.MethodPatch, "", patchOf(pending, now))
	})
	add(func(key string) bool { return key == "traits" }, func(pending []edit, _ *Stored) *Request {
		return c.request(http.MethodPut, "/traits", map[string]any{"traits": append([]string{}, strings.Fields(pending[0].text)...)})
	})
	add(func(key string) bool { return key == "maintenance_reason" }, func(pending []edit, _ *Stored) *Request {
		return c.request(http.MethodPut, "/maintenance", map[string]any{"reason": pending[0].text})
	})
	for _, p := range c.ports {
		steps = append(steps, func(now *Stored) (*Request, error) { return c.portRequest(p, now), c.checkFree(now) })
	}
	return steps
}

// pending returns the chosen edits that the node still lacks.
func (c *Change) pending(now *Stored, chosen func(key string) bool) (pending []edit, _ error) {
	cells := cellsOf(now.Fields)
	for _, e := range c.edits {
		ours := slices.Contains(c.yields, e.key) && cells[e.key] == "" || e.key == "maintenance_reason" && len(c.protection) > 0
		switch text := cells[e.key]; {
		case !chosen(e.key), text == e.text:
		case text == e.old, ours:
			pending = append(pending, e)
		default:
			return nil, fmt.Errorf("somebody has changed its %.100s since the differences were shown", e.key)
		}
	}
	if len(pending) == 0 {
		return nil, nil
	}
	return pending, c.checkFree(now)
}

func (c *Change) checkFree(now *Stored) error {
	marksIt := len(c.protection) > 0 && !intake.Busy(now.State) && now.InstanceUUID == ""
	if use := now.use(); c.onlyIfFree && use != "" && !marksIt {
		return fmt.Errorf("its machine has come into use (%s) since the differences were shown", use)
	}
	return nil
}

func (c *Change) portRequest(p portEdit, now *Stored) *Request {
	at, exists := slices.Index(now.MACs, p.old), slices.Contains(now.MACs, p.mac())
	switch {
	case exists, at < 0 && p.body == nil:
		return nil
	case at < 0:
		return &Request{Method: http.MethodPost, Path: "/v1/ports", Body: node.With(p.body, "node_uuid", c.UUID)}
	case p.body == nil:
		return &Request{Method: http.MethodDelete, Path: "/v1/ports/" + now.ports[at].text("uuid")}
	}
	patch := []map[string]any{{"op": "add", "path": "/address", "value": p.mac()}}
	return &Request{Method: http.MethodPatch, Path: "/v1/ports/" + now.ports[at].text("uuid"), Body: patch}
}

// inPath matches the members that a PATCH can name.
var inPath = regexp.MustCompile(`^[\pL\pN_~/-]+$`)

// patchOf returns the JSON patch of some edits. An object with a member that no path can name is written whole, which the condition on the
// node's version makes safe. The API keeps a secret whose mask is written back.
func patchOf(edits []edit, now *Stored) (patch []map[string]any) {
	whole := map[string]bool{}
	for _, e := range edits {
		if field, member, dotted := strings.Cut(e.key, "."); dotted && !inPath.MatchString(member) && !whole[field] {
			object, _ := now.Fields[field].(map[string]any)
			whole[field], patch = true, append(patch, map[string]any{"op": "add", "path": "/" + field, "value": withEdits(object, field, edits)})
		}
	}
	for _, e := range edits {
		field, member, dotted := strings.Cut(e.key, ".")
		path := "/" + field
		if dotted {
			path += "/" + pointerEscapes.Replace(member)
		}
		switch {
		case whole[field]:
		case e.text == "":
			patch = append(patch, map[string]any{"op": "remove", "path": path})
		default:
			patch = append(patch, map[string]any{"op": "add", "path": path, "value": e.value})
		}
	}
	return patch
}
