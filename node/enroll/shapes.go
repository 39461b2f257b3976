// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"errors"
	"fmt"

	"go.yaml.in/yaml/v3"
)

// entry is an object of a YAML document that may describe a machine.
type entry struct {
	*yaml.Node
	key *yaml.Node // in a map by name; nil in a list
}

// member returns the value of a key, or nil if n is no mapping with that key.
func member(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return nil
}

// entriesOf finds the entries of a document, or says what the document has instead.
func entriesOf(top *yaml.Node) (entries []entry, _ error) {
	switch nodes, next := member(top, "nodes"), member(top, "next"); {
	case nodes != nil && (len(top.Content) == 2 || len(nodes.Content) > 0 && member(nodes.Content[0], "pm_type") != nil):
		top = nodes // TripleO has settings beside it
	case member(top, "apiVersion") != nil && member(top, "items") != nil:
		top = member(top, "items")
	case member(top, "apiVersion") != nil || member(top, "system_id") != nil:
		return []entry{{Node: top}}, nil
	case member(top, "results") != nil && next != nil:
		if next.Tag != "!!null" {
			return nil, errors.New("this is one page of a longer list: ask NetBox with ?limit=0, or use its CSV export")
		}
		top = member(top, "results")
	}
	if top.Kind == yaml.SequenceNode || top.Tag == "!!null" {
		for _, item := range top.Content {
			entries = append(entries, entry{Node: item})
		}
		return entries, nil
	}
	for i := 0; i < len(top.Content); i += 2 {
		if value := top.Content[i+1]; value.Kind == yaml.MappingNode && !isGroup(value) {
			entries = append(entries, entry{Node: value, key: top.Content[i]})
		}
	}
	if top.Kind != yaml.MappingNode || 2*len(entries) < len(top.Content) {
		return nil, fmt.Errorf(`line %d: wanted a list of machines or a map of them by name, alone or under the single key "nodes"; found %s`, top.Line, describe(top))
	}
	return entries, nil
}

// isGroup reports whether n is a group of an Ansible inventory.
func isGroup(n *yaml.Node) bool { return member(n, "hosts") != nil || member(n, "children") != nil }

func describe(top *yaml.Node) string {
	if top.Kind != yaml.MappingNode {
		return "plain text: the name of a CSV file must not end in .yaml, .yml or .json"
	}
	var keys []string
	var advice string
	for i := 0; i < len(top.Content); i += 2 {
		key, value := top.Content[i].Value, top.Content[i+1]
		switch keys = append(keys, key); {
		case key == "nodes":
			advice = `: keep only one "nodes"`
		case advice != "":
		case Key(key) == "name" && value.Kind == yaml.ScalarNode:
			advice = `: a single machine needs to be in a list, too`
		case isGroup(value):
			advice = `: these are groups of Ansible; "ansible-inventory --list | jq ._meta.hostvars" prints their hosts by name`
		}
	}
	return "an object with the keys " + quoted(keys, 8) + advice
}
