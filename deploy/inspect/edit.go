// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"maps"
	"slices"
	"strings"

	"ferrite/node/inventory/ruletext"
	"ferrite/node/inventory/wire"
)

// field names a field of the node, or of the port with that index.
type field struct {
	port int // ofNode = the node
	name string
}

const ofNode = -1

// staged are the edits of an action's loop. A field is validated as a whole, so that happens once, when the loop is over.
type staged struct {
	drafts       map[field]*draft
	order        []field
	capabilities map[string]string // nil = unchanged
	lastSet      string            // name of the capability that was staged last
}

// stage makes a change in the draft of a field of the node or of a port. A change of a whole field takes effect at once, because its
// validity may depend on other fields.
func (r *run) stage(port int, path []string, c change) error {
	f := field{port, path[0]}
	if len(path) == 1 {
		if err := r.flush(); err != nil {
			return err
		}
	}
	old, err := r.present(port, path)
	if err != nil {
		return err
	}
	d := r.staged.drafts[f]
	if d == nil {
		if r.staged.drafts == nil {
			r.staged.drafts = map[field]*draft{}
		}
		d = newDraft(old)
		r.staged.drafts[f], r.staged.order = d, append(r.staged.order, f)
	}
	if err := d.edit(path[1:], c); err != nil || len(path) > 1 {
		return err
	}
	return r.flush()
}

// present returns the value of the field that a path begins with; nil = it is no object.
func (r *run) present(port int, path []string) (any, error) {
	if port == ofNode {
		return inner(wire.Nodes, r.Want, path)
	}
	return inner(wire.Ports, r.Ports[port], path)
}

func inner[T any](t *wire.Table[T], x *T, path []string) (any, error) {
	f, err := wire.RuleField(t, path)
	if err != nil || f.Inner == nil {
		return nil, err
	}
	return f.Inner(x), nil
}

// flush applies the staged edits, each field as a PATCH.
func (r *run) flush() error {
	edits := r.staged
	r.staged = staged{}
	for _, f := range edits.order {
		if err := r.patch(f, edits.drafts[f].value); err != nil {
			return err
		}
	}
	if edits.capabilities == nil {
		return nil
	}
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(edits.capabilities)) {
		pairs = append(pairs, key+":"+edits.capabilities[key])
	}
	return r.setProperty("capabilities", strings.Join(pairs, ","))
}

// patch replaces a whole field; nil removes it.
func (r *run) patch(f field, v any) error {
	ops := []wire.Op{{Op: "add", Path: "/" + f.name, Parts: []string{f.name}, Value: v}}
	if v == nil {
		ops[0].Op = "remove"
	}
	if f.port != ofNode {
		p := *r.Ports[f.port]
		r.Ports[f.port] = &p
		_, err := wire.Ports.Patch(&p, ops)
		return err
	}
	m, err := wire.PatchNode(r.Want, ops, wire.MaxMinor)
	if err != nil {
		return err
	}
	if r.Want, r.shown = m.Want, nil; !slices.Contains(r.Changed, f.name) {
		r.Changed = append(r.Changed, f.name)
	}
	return nil
}

// editPort makes one change at once.
func (r *run) editPort(i int, path []string, c change) error {
	return r.flushed(r.stage(i, path, c))
}

func (r *run) setProperty(key string, v any) error {
	return r.flushed(r.stage(ofNode, []string{"properties", key}, set(v)))
}

// flushed applies the staged edits, unless staging them has failed.
func (r *run) flushed(err error) error {
	if err != nil {
		return err
	}
	return r.flush()
}

// editPlugin makes a change in the plugin data, which needs no validation.
func (r *run) editPlugin(path []string, c change) error {
	if r.pluginDraft == nil {
		r.pluginDraft = newDraft(r.plugin)
	}
	err := r.pluginDraft.edit(path, c)
	r.plugin, _ = r.pluginDraft.value.(map[string]any)
	return err
}

// capabilities reads properties.capabilities, which is "a:1,b:2" or an object.
func (r *run) capabilities() map[string]string {
	all := map[string]string{}
	switch v := r.Want.Properties["capabilities"].(type) {
	case string:
		for pair := range strings.SplitSeq(v, ",") {
			if name, value, ok := strings.Cut(strings.TrimSpace(pair), ":"); ok {
				all[name] = value
			}
		}
	case map[string]any:
		for name, value := range v {
			all[name] = text(value)
		}
	}
	return all
}

// setCapability sets one capability at once.
func (r *run) setCapability(name, value string) error {
	return r.flushed(r.stageCapability(name, value))
}

// stageCapability sets one capability; an empty value removes it.
func (r *run) stageCapability(name, value string) error {
	if err := ruletext.CheckCapability(name, value); err != nil {
		return err
	}
	if r.staged.capabilities == nil {
		r.staged.capabilities = r.capabilities()
	}
	if last, ok := r.staged.capabilities[r.staged.lastSet]; ok { // the next action would read it without the spaces around it
		delete(r.staged.capabilities, r.staged.lastSet)
		key, rest, _ := strings.Cut(strings.TrimSpace(r.staged.lastSet+":"+last), ":")
		r.staged.capabilities[key] = rest
	}
	r.staged.lastSet = name
	if r.staged.capabilities[name] = value; value == "" {
		delete(r.staged.capabilities, name)
	}
	return nil
}
