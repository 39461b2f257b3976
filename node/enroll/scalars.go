// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
)

// plainTags say no more than the type of a value. Ansible's !unsafe marks a text.
var plainTags = []string{"!!str", "!!int", "!!float", "!!bool", "!!null", "!!timestamp", "!!map", "!!seq", "!!merge", "!unsafe"}

// keepText stops YAML from turning the name 007, the serial number 1234E56 or a date into another value, and refuses what it would
// drop. path holds the keys that lead from the machine to n.
func keepText(n *yaml.Node, path []string, isJSON bool) error {
	if err := checkMarkup(n, path); err != nil {
		return err
	}
	if n.Kind == yaml.ScalarNode && n.Tag != "!!null" && (isText(path) || !comesBack(n, path, isJSON)) {
		n.Tag = "!!str"
	}
	for i, child := range n.Content {
		below := path
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			if err := keepKey(child, n.Content[i+1], path); err != nil {
				return err
			}
			continue
		} else if n.Kind == yaml.MappingNode && n.Content[i-1].Tag != "!!merge" {
			key := folded(n.Content[i-1].Value)
			if len(path) == 0 {
				key = Key(key)
			}
			below = slices.Concat(path, strings.Split(key, "."))
		}
		if err := keepText(child, below, isJSON); err != nil {
			return err
		}
	}
	return nil
}

// keepKey makes a key a text, and refuses a secret that YAML has taken for a comment.
func keepKey(key, value *yaml.Node, path []string) error {
	if key.Kind != yaml.ScalarNode {
		return fmt.Errorf("line %d: %s: YAML takes a value that begins with { for an object: put it in quotes, and replace variables of Ansible", key.Line, keyName(path))
	}
	if key.Tag != "!!merge" {
		key.Tag = "!!str"
	}
	comment := key.LineComment + value.LineComment
	if value.Tag == "!!null" && value.Value == "" && len(comment) > 1 && comment[1] != ' ' && LooksSecret(key.Value) {
		return fmt.Errorf("line %d: %.40s: YAML takes a value that begins with # for a comment: put it in quotes", key.Line, key.Value)
	}
	return nil
}

func keyName(path []string) string {
	if len(path) == 0 {
		return "a machine"
	}
	return fmt.Sprintf("%.80s", strings.Join(path, "."))
}

// checkMarkup refuses a value that YAML reads as a tag or an anchor. It quotes neither, because that text may be a password.
func checkMarkup(n *yaml.Node, path []string) error {
	var why string
	switch tagged := n.Style&yaml.TaggedStyle != 0; {
	case n.Tag == "!vault":
		why = "the value is encrypted by Ansible Vault: wanted the real one"
	case tagged && (!slices.Contains(plainTags, n.Tag) || n.Tag == "!unsafe" && n.Value == ""):
		why = "YAML takes a value that begins with ! for a tag: put it in quotes"
	case n.Anchor != "" && n.Tag == "!!null":
		why = "YAML takes a value that begins with & for an anchor: put it in quotes"
	default:
		return nil
	}
	return fmt.Errorf("line %d: %s: %s", n.Line, keyName(path), why)
}

// isText reports whether the value at a path is text, even if it has only digits.
func isText(path []string) bool {
	if len(path) == 0 {
		return false
	}
	key := path[len(path)-1]
	if f, ok := wire.Nodes.Field(key); ok && len(path) == 1 && strings.HasPrefix(f.Type, "string") {
		return true
	}
	if slices.Contains(path, rootdevice.HintsKey) || slices.Contains(path, rootdevice.SkipKey) {
		return key != "size" && key != "rotational"
	}
	return slices.Contains(path, "local_link_connection") || holdsPorts(key) || key == "address" || key == "serial" || strings.HasSuffix(key, "name") ||
		strings.HasPrefix(key, "bmc") || loginKey(bmcSynonym.ReplaceAllString(key, "bmc$2")) != "" || LooksSecret(key)
}

// comesBack reports whether a scalar is stored as it was written.
func comesBack(n *yaml.Node, path []string, isJSON bool) bool {
	var value any
	if n.Tag == "!!str" || n.Tag == "!!bool" {
		return true
	} else if n.Decode(&value) != nil {
		return false
	}
	stored, err := json.Marshal(value)
	// A fraction in JSON is a number beyond doubt, and so is a size.
	number := isJSON && strings.Contains(n.Value, ".") || len(path) == 2 && path[0] == "properties" && (path[1] == "local_gb" || path[1] == "memory_mb")
	return err == nil && (string(stored) == n.Value || number && n.Tag == "!!float")
}
