// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// A node has its firmware components in memory, but only its firmware record stores them, so that other changes do not repeat them. The two
// are written together (S2). A reference to a large value cannot serve here: older versions would take it for the node's config drive.

// hasComponents returns the summary of a node that is to be joined with its firmware record; nil = v is no such node. An older version
// that writes the node drops ReadAt together with what says whether the list is complete, so the list then stays out too.
func hasComponents(v any) *node.Summary {
	if n, _ := v.(*node.Node); n != nil && !n.Summary().ReadAt.IsZero() {
		return n.Hardware
	}
	return nil
}

// joinComponents completes the nodes that an entry writes. It reads the storage only if neither the entry nor the node before has the list.
func (a *applying) joinComponents(puts []planPut) error {
	for _, w := range puts {
		s := hasComponents(w.rec.Value)
		if s == nil {
			continue
		}
		key := persistence.Key{Kind: persistence.KindFirmware, ID: w.rec.Key.ID}
		if at := slices.IndexFunc(puts, func(p planPut) bool { return p.rec.Key == key }); at >= 0 {
			s.Inventory = componentsOf(puts[at].rec)
			continue
		}
		if w.old != nil && hasComponents(w.old.Value) != nil {
			s.Inventory = hasComponents(w.old.Value).Inventory
			continue
		}
		stored, err := a.current(key)
		if err != nil {
			return err
		}
		s.Inventory = componentsOf(stored)
	}
	return nil
}

// componentsOf returns the list in a firmware record that has been decoded, or is nil.
func componentsOf(firmware *Stored) node.ComponentList {
	if firmware == nil {
		return node.ComponentList{}
	}
	return firmware.Value.(*inventory.Firmware).Packed.List
}

// loadedComponents are the lists that a start has found, by the UUID of their node.
type loadedComponents map[string]node.ComponentList

// mayHoldComponents spares a start the decoding of firmware records without a list.
func mayHoldComponents(record []byte) bool { return bytes.Contains(record, []byte(`"Packed":`)) }

// join completes the nodes that were loaded.
func (lists loadedComponents) join(x *index) {
	x.nodes.Ascend(func(n *node.Node) bool {
		if s := hasComponents(n); s != nil {
			s.Inventory = lists[n.UUID]
		}
		return true
	})
}

// firmwareForm is the form of a resource, with the components packed into a sixth of their size.
func firmwareForm(info *persistence.Info) form {
	f := resourceForm(info)
	plain := f.seal
	f.seal = func(c *Codec, id string, v any) (any, error) {
		x := *v.(*inventory.Firmware)
		if all := x.Inventory.Components; len(all) > 0 {
			x.Inventory.Components, x.Packed = nil, inventory.PackedComponents{
				List:   node.PackComponents(all),
				Labels: packLines(all, func(c node.Component) string { return c.Label }),
				URIs:   packLines(all, func(c node.Component) string { return c.URI }),
			}
		}
		return plain(c, id, &x)
	}
	return f
}

// unpackComponents gives a freshly decoded record its components back.
func unpackComponents(x *inventory.Firmware) error {
	packed := x.Packed
	if packed.List.IsZero() {
		return nil
	}
	labels, uris := unpackLines(packed.Labels), unpackLines(packed.URIs)
	all := slices.AppendSeq(make([]node.Component, 0, len(labels)), packed.List.All())
	if len(labels) != len(all) || len(uris) != len(all) {
		return errors.New("the state is damaged: the firmware components do not match their labels and URIs")
	}
	for i := range all {
		all[i].Label, all[i].URI = labels[i], uris[i]
	}
	x.Inventory.Components, x.Packed = all, inventory.PackedComponents{}
	return nil
}

// packLines writes a line for each component: the number of bytes that its text shares with the one before, a space, and the rest.
func packLines(all []node.Component, textOf func(node.Component) string) string {
	var lines []byte
	previous := ""
	for _, c := range all {
		text, same := textOf(c), 0
		for same < min(len(text), len(previous)) && text[same] == previous[same] {
			same++
		}
		for same > 0 && same < len(text) && !utf8.RuneStart(text[same]) {
			same--
		}
		lines = append(strconv.AppendInt(lines, int64(same), 10), ' ')
		lines, previous = append(append(lines, text[same:]...), '\n'), text
	}
	return string(lines)
}

// unpackLines is the inverse of packLines. It returns nil if the lines are damaged.
func unpackLines(lines string) []string {
	texts, previous := make([]string, 0, strings.Count(lines, "\n")), ""
	for line := range strings.Lines(lines) {
		number, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		same, err := strconv.Atoi(number)
		if err != nil || same < 0 || same > len(previous) {
			return nil
		}
		previous = previous[:same] + rest
		texts = append(texts, previous)
	}
	return texts
}
