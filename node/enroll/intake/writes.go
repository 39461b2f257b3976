// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"maps"
	"net/http"
	"slices"
	"strings"
)

// Write is one change of a node or of its parts.
type Write interface {
	// Requests returns the single requests that make such a change. The caller needs the right to each, and the audit log names them.
	Requests(nodeUUID string) []Request
}

// Request is a request of the API.
type Request struct {
	Method, Path string
	Body         any
}

// Collection is a kind of part, as its path below /v1.
type Collection string

// The parts of a node.
const (
	Ports       Collection = "ports"
	Portgroups  Collection = "portgroups"
	Connectors  Collection = "volume/connectors"
	Targets     Collection = "volume/targets"
	Allocations Collection = "allocations"
)

type (
	// Create makes the node.
	Create struct {
		Fields      map[string]any
		Traits      []string
		Maintenance string
	}
	// Patch changes fields by the operations of a JSON patch.
	Patch []map[string]any
	// SetTraits replaces the traits.
	SetTraits []string
	// SetMaintenance begins a maintenance.
	SetMaintenance struct {
		Reason  string
		Suspect bool // the machine may be in use
	}
	// Provision sends a verb together with changes.
	Provision struct {
		Verb      string
		Changes   Patch
		Uncleaned bool // as in node.SetProvision
	}
	// Add creates a part.
	Add struct {
		To   Collection
		Body map[string]any
	}
	// Remove deletes a part.
	Remove struct {
		From Collection
		UUID string
	}
	// RecordVIFs replaces the VIFs, which it has by the UUID of their port or port group.
	RecordVIFs map[string]string
)

// NodePath returns the path of a node.
func NodePath(id string) string { return "/v1/nodes/" + id }

// Requests implements Write.
func (w Create) Requests(id string) []Request {
	all := []Request{{http.MethodPost, "/v1/nodes", w.Fields}}
	if len(w.Traits) > 0 {
		all = append(all, SetTraits(w.Traits).Requests(id)...)
	}
	if w.Maintenance != "" {
		all = append(all, SetMaintenance{Reason: w.Maintenance}.Requests(id)...)
	}
	return all
}

// Requests implements Write.
func (w Patch) Requests(id string) []Request {
	if len(w) == 0 {
		return nil
	}
	return []Request{{http.MethodPatch, NodePath(id), w}}
}

// Requests implements Write.
func (w SetTraits) Requests(id string) []Request {
	return []Request{{http.MethodPut, NodePath(id) + "/traits", map[string]any{"traits": append([]string{}, w...)}}}
}

// Requests implements Write.
func (w SetMaintenance) Requests(id string) []Request {
	path := NodePath(id) + "/maintenance"
	if w.Suspect {
		path = "/v1/x/nodes/" + id + "/suspicion"
	}
	return []Request{{http.MethodPut, path, map[string]any{"reason": w.Reason}}}
}

// Requests implements Write.
func (w Provision) Requests(id string) []Request {
	changes := w.Changes
	if w.Uncleaned {
		changes = slices.Concat(changes, set("/", map[string]any{"automated_clean": false}))
	}
	return append(changes.Requests(id), Request{http.MethodPut, NodePath(id) + "/states/provision", map[string]any{"target": w.Verb}})
}

// Requests implements Write.
func (w Add) Requests(string) []Request {
	return []Request{{http.MethodPost, "/v1/" + string(w.To), w.Body}}
}

// Requests implements Write.
func (w Remove) Requests(string) []Request {
	return []Request{{http.MethodDelete, "/v1/" + string(w.From) + "/" + w.UUID, nil}}
}

// Requests implements Write.
func (w RecordVIFs) Requests(id string) []Request {
	vifs := map[string]string{}
	maps.Copy(vifs, w)
	return []Request{{http.MethodPut, "/v1/x/nodes/" + id + "/vifs", map[string]any{"vifs": vifs}}}
}

var pointerEscapes = strings.NewReplacer("~", "~0", "/", "~1")

// set returns the patch that writes some values below a path. It leaves out nil.
func set(below string, values map[string]any) (p Patch) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if values[key] != nil {
			p = append(p, map[string]any{"op": "add", "path": below + pointerEscapes.Replace(key), "value": values[key]})
		}
	}
	return p
}

func unset(paths ...string) (p Patch) {
	for _, path := range paths {
		p = append(p, map[string]any{"op": "remove", "path": path})
	}
	return p
}
