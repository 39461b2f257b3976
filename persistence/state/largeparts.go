// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/seal"
)

// parts describes the large parts of a kind's values. A decoded value holds references in their place. No function writes to its
// argument, except attach and join, which get a freshly decoded value.
type parts struct {
	// refs lists the references in a value.
	refs func(v any) []node.Large
	// detach returns the value without its references, and attach puts them back.
	detach func(v any) any
	attach func(v any, refs []node.Large)
	// split returns the value with references in place of its parts, or nil if it has no part that pack takes.
	split func(v any, pack packer) (any, error)
	// join replaces the references with what they refer to. It is nil if readers get the references.
	join func(v any, from getter) error
}

// packer packs parts of a value. It returns nil if they are too small together to be worth it.
type packer func(parts ...any) ([]node.Large, error)

// partsOf is indexed by kind.
var partsOf = [1 << 8]*parts{
	persistence.KindNode:      &nodeParts,
	persistence.KindInventory: resourceParts(func(x *inventory.Hardware) *[]node.Large { return &x.Parts }, splitHardware, joinHardware),
	persistence.KindBIOS:      resourceParts(func(x *inventory.BIOS) *[]node.Large { return &x.Parts }, splitBIOS, joinBIOS),
}

// LargeRefs lists the references in a decoded value, which may be nil.
func LargeRefs(k persistence.Kind, v any) []node.Large {
	if p := partsOf[k]; p != nil && v != nil {
		return p.refs(v)
	}
	return nil
}

const driveKey = "configdrive"

// nodeParts are the config drive and a long list of steps, with their references in that order.
var nodeParts = parts{
	refs: func(v any) (refs []node.Large) {
		n := v.(*node.Node)
		if ref, ok := n.InstanceInfo[driveKey].(node.Large); ok {
			refs = append(refs, ref)
		}
		if n.StoredSteps != nil {
			refs = append(refs, n.StoredSteps.Ref)
		}
		return refs
	},
	detach: func(v any) any {
		n := *v.(*node.Node)
		if _, ok := n.InstanceInfo[driveKey].(node.Large); ok {
			n.InstanceInfo = node.Without(n.InstanceInfo, driveKey)
		}
		return &n
	},
	attach: func(v any, refs []node.Large) {
		n := v.(*node.Node)
		if n.StoredSteps != nil {
			n.StoredSteps.Ref, refs = refs[len(refs)-1], refs[:len(refs)-1]
		}
		if len(refs) > 0 {
			n.InstanceInfo = node.With(n.InstanceInfo, driveKey, refs[0])
		}
	},
	split: func(v any, pack packer) (any, error) {
		n := v.(*node.Node)
		for _, split := range [...]func(*node.Node, packer) (*node.Node, error){splitDrive, splitSteps} {
			rest, err := split(n, pack)
			if err != nil {
				return nil, err
			}
			n = cmp.Or(rest, n)
		}
		if n == v {
			return nil, nil
		}
		return n, nil
	},
}

func splitDrive(n *node.Node, pack packer) (*node.Node, error) {
	switch drive := n.InstanceInfo[driveKey].(type) {
	case nil, node.Large:
		return nil, nil
	case string:
		if len(drive) < persistence.MinLarge || strings.Contains(drive[:16], "://") { // the rules read a URL
			return nil, nil
		}
	}
	refs, err := pack(n.InstanceInfo[driveKey])
	if refs == nil {
		return nil, err
	}
	n = n.Clone()
	n.InstanceInfo = node.With(n.InstanceInfo, driveKey, refs[0])
	return n, nil
}

// resourceParts describes a resource that is kept on disk only, and has a field for its references. split gets a copy of the value, takes
// the parts out of it and returns them.
func resourceParts[T any](field func(*T) *[]node.Large, split func(*T) []any, join func(*T, []node.Large, getter) error) *parts {
	return &parts{
		refs: func(v any) []node.Large { return *field(v.(*T)) },
		detach: func(v any) any {
			x := *v.(*T)
			*field(&x) = nil
			return &x
		},
		attach: func(v any, refs []node.Large) { *field(v.(*T)) = refs },
		split: func(v any, pack packer) (any, error) {
			x := *v.(*T)
			if *field(&x) != nil {
				return nil, nil
			}
			refs, err := pack(split(&x)...)
			if refs == nil {
				return nil, err
			}
			*field(&x) = refs
			return &x, nil
		},
		join: func(v any, from getter) error {
			refs := *field(v.(*T))
			if refs == nil {
				return nil
			}
			*field(v.(*T)) = nil
			return join(v.(*T), refs, from)
		},
	}
}

// hardwarePart is the one part of an inventory.
type hardwarePart struct{ Inventory, PluginData map[string]any }

func splitHardware(x *inventory.Hardware) []any {
	part := hardwarePart{x.Inventory, x.PluginData}
	x.Inventory, x.PluginData = nil, nil
	return []any{&part}
}

func joinHardware(x *inventory.Hardware, refs []node.Large, from getter) error {
	var part hardwarePart
	err := decodeLarge(from, refs[0], func(plain []byte) error { return jsonvalue.Decode(plain, &part) })
	x.Inventory, x.PluginData = part.Inventory, part.PluginData
	return err
}

// biosValue is what differs between two machines of one model. The rest of a setting is its registry entry, which they share.
type biosValue struct {
	Value                string
	CreatedAt, UpdatedAt time.Time `json:",omitzero"`
}

func splitBIOS(x *inventory.BIOS) []any {
	registry, values := slices.Clone(x.Settings), make([]biosValue, len(x.Settings))
	for i, s := range registry {
		values[i] = biosValue{s.WithoutSecret().Value, s.CreatedAt, s.UpdatedAt}
		registry[i].Value, registry[i].CreatedAt, registry[i].UpdatedAt = "", time.Time{}, time.Time{}
	}
	x.Settings = nil
	return []any{&registry, &values}
}

func joinBIOS(x *inventory.BIOS, refs []node.Large, from getter) error {
	var values []biosValue
	if err := readLarge(from, refs[0], &x.Settings); err != nil {
		return err
	}
	if err := readLarge(from, refs[len(refs)-1], &values); err != nil {
		return err
	}
	if len(values) != len(x.Settings) {
		return fmt.Errorf("the state is damaged: %d BIOS settings have %d values", len(x.Settings), len(values))
	}
	for i, v := range values {
		x.Settings[i].Value, x.Settings[i].CreatedAt, x.Settings[i].UpdatedAt = v.Value, v.CreatedAt, v.UpdatedAt
	}
	return nil
}

// sealRefs encodes the references of a value of format 2, with their keys sealed.
func (c *Codec) sealRefs(id string, refs []node.Large) (_ []byte, err error) {
	refs = slices.Clone(refs)
	for i := range refs {
		if len(refs[i].ID) != seal.LargeIDLen {
			return nil, fmt.Errorf("%q is not the ID of a large value", refs[i].ID)
		}
		if refs[i].Key, err = c.Ring.Seal(id, refPath(i), refs[i].Key); err != nil {
			return nil, err
		}
	}
	return jsonvalue.Append(nil, &refs)
}

// openRefs is the inverse of sealRefs.
func (c *Codec) openRefs(id string, data []byte) (refs []node.Large, err error) {
	if err := jsonvalue.Decode(data, &refs); err != nil {
		return nil, err
	}
	for i := range refs {
		key, err := c.Ring.Open(id, refPath(i), refs[i].Key)
		if err != nil {
			return nil, err
		}
		refs[i].Key, _ = key.(string)
	}
	return refs, nil
}

func refPath(i int) string { return "Large/" + strconv.Itoa(i) }
