// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policyfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"go.yaml.in/yaml/v3"

	"ferrite/httpapi/policy"
	"ferrite/internal/text/textfile"
)

// maxBytes bounds the rules of all files together, with YAML's aliases expanded.
const maxBytes = 1 << 20

// Read returns the rules of some files by name. A later one replaces an earlier one. A file that cannot be read fails the whole,
// because it may hold a restriction.
func Read(paths []string) (map[string]policy.Entry, error) {
	r := reader{entries: map[string]policy.Entry{}, room: maxBytes}
	for _, path := range paths {
		if err := r.file(path); err != nil {
			return nil, fmt.Errorf("the policy file %s cannot be used: %w", path, err)
		}
	}
	return r.entries, nil
}

type reader struct {
	entries map[string]policy.Entry
	room    int // bytes
}

func (r *reader) file(path string) error {
	text, err := textfile.Read(path)
	if err != nil {
		return err
	}
	top, err := decode(text)
	if err != nil {
		return err
	}

	isEmpty := top.Tag == "!!null" || top.Value == "" && len(top.Content) == 0
	if !isEmpty && top.Kind != yaml.MappingNode {
		return errors.New(`wanted lines like "baremetal:node:get": "role:reader"`)
	}

	for i := 0; i < len(top.Content); i += 2 {
		name := r.visit(top.Content[i])
		if !isText(name) {
			return fmt.Errorf("line %d: wanted the name of a rule", name.Line)
		}
		r.entries[name.Value] = policy.Entry{File: path, Value: r.rule(top.Content[i+1])}
		if r.room < 0 {
			return fmt.Errorf("the rules have more than %d bytes: shorten them", maxBytes)
		}
	}
	return nil
}

// decode tries JSON first, because YAML refuses some of its tabs and escapes.
func decode(text []byte) (*yaml.Node, error) {
	var document yaml.Node
	var object map[string]any
	if json.Unmarshal(text, &object) == nil {
		return &document, document.Encode(object)
	}

	decoder := yaml.NewDecoder(bytes.NewReader(text))
	err := decoder.Decode(&document)
	switch {
	case errors.Is(err, io.EOF):
		return &document, nil
	case err != nil:
		return nil, err
	case !errors.Is(decoder.Decode(new(yaml.Node)), io.EOF):
		return nil, errors.New("something follows the first document: wanted only one")
	default:
		return document.Content[0], nil
	}
}

// visit resolves an alias, and counts the node's bytes.
func (r *reader) visit(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		n = n.Alias
	}
	r.room -= len(n.Value) + 1
	return n
}

// isText excludes a "!" without quotes, which YAML takes for an empty value. That would allow everybody.
func isText(n *yaml.Node) bool {
	quoted := n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0
	return n.ShortTag() == "!!str" && (n.Value != "" || quoted)
}

// rule returns the value of policy.Entry.Value.
func (r *reader) rule(n *yaml.Node) any {
	n = r.visit(n)
	if isText(n) {
		return n.Value
	}
	if n.Kind != yaml.SequenceNode {
		return nil
	}

	lists := [][]string{}
	for _, item := range n.Content {
		checks, valid := r.checks(r.visit(item))
		if !valid || r.room < 0 {
			return nil
		}
		lists = append(lists, checks)
	}
	return lists
}

// checks reads one alternative of a rule in the old form.
func (r *reader) checks(n *yaml.Node) (checks []string, valid bool) {
	if isText(n) {
		return []string{n.Value}, true
	}

	checks = []string{}
	for _, item := range n.Content {
		item = r.visit(item)
		if !isText(item) {
			return nil, false
		}
		checks = append(checks, item.Value)
	}
	return checks, n.Kind == yaml.SequenceNode
}
