// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v3"

	"ferrite/internal/text/textfile"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// ReadNetworkTraits reads and validates a file in the format of Ironic's trait-based networking.
func ReadNetworkTraits(file string) (inventory.NetworkTraits, error) {
	text, err := textfile.ReadUTF8(file)
	if err != nil {
		return nil, err
	}
	var traits inventory.NetworkTraits
	d := yaml.NewDecoder(bytes.NewReader(text))
	d.KnownFields(true)
	if err := d.Decode(&traits); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s: wanted traits with order and actions (action, filter, min_count, max_count): %w", file, err)
	}
	for _, name := range slices.Sorted(maps.Keys(traits)) {
		if len(traits[name].Actions) == 0 {
			return nil, fmt.Errorf("%s: %s: wanted a list of actions, found none", file, name)
		}
		for i, a := range traits[name].Actions {
			if err := a.Validate(); err != nil {
				return nil, fmt.Errorf("%s: %s: action %d: %w", file, name, i+1, err)
			}
		}
	}
	return traits, nil
}

// applyNetworkTraits adds the actions for a node's instance to m, and the members of the body that their filters read.
func (r *request) applyNetworkTraits(m *inventory.AttachVIF, n *node.Node, body map[string]any) error {
	if m.Actions = r.s.networkTraits.Actions(n); len(m.Actions) == 0 {
		return nil
	}
	name, ok := body["name"].(string)
	if !ok && body["name"] != nil {
		return invalid("Schema error for vif: name: wanted a string, found %s", wire.Shown(body["name"]))
	}
	m.NetworkName, m.NewPortgroup = name, uuid.NewString()
	tags, ok := body["tags"].([]any)
	if !ok && body["tags"] != nil {
		tags = []any{body["tags"]} // the CLI's --vif-info cannot send a list
	}
	for _, v := range tags {
		tag, ok := v.(string)
		if !ok {
			return invalid("Schema error for vif: tags: wanted strings, found %s", wire.Shown(v))
		}
		m.NetworkTags = append(m.NetworkTags, tag)
	}
	return nil
}
