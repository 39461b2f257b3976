// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// parseYAML reads lists of machines, bare or under "nodes" as "baremetal create" takes them. It reads JSON too.
func parseYAML(file string, text []byte) (records []Record, err error) {
	if json.Valid(text) {
		text = jsonString.ReplaceAllFunc(text, requote)
	}
	for documents := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var root yaml.Node
		if err := documents.Decode(&root); errors.Is(err, io.EOF) {
			return records, nil
		} else if err != nil {
			return nil, fmt.Errorf("%w: wanted JSON, or YAML with plain blanks (no tabs or no-break spaces)", err)
		}
		keepText(&root, "")
		list := root.Content[0]
		if list.Kind == yaml.MappingNode && len(list.Content) == 2 && list.Content[0].Value == "nodes" {
			list = list.Content[1]
		}
		if list.Kind != yaml.SequenceNode && list.Tag != "!!null" {
			return nil, fmt.Errorf(`line %d: wanted a list of machines, alone or under the single key "nodes"`, list.Line)
		}
		for _, item := range list.Content {
			values, err := decodeMachine(item)
			if err != nil {
				return nil, fmt.Errorf("line %d: %w", item.Line, err)
			}
			records = append(records, Record{Source: fmt.Sprintf("%s:%d", file, item.Line), Values: values})
		}
	}
}

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// requote rewrites a JSON string for the YAML parser, which knows neither \/ nor surrogate pairs.
func requote(literal []byte) []byte {
	var s string
	_ = json.Unmarshal(literal, &s) // it is part of valid JSON
	return strconv.AppendQuoteToASCII(nil, s)
}

// keepText stops YAML from turning the name 007, the password 0123 or a date into another value.
func keepText(n *yaml.Node, key string) {
	octal := len(n.Value) > 1 && n.Value[0] == '0' && n.Value[1] != '.'
	text := holdsPorts(key) || key == "address" || strings.HasSuffix(key, "name") || strings.HasPrefix(key, "bmc") || node.SecretKey(key)
	if n.Kind == yaml.ScalarNode && n.Tag != "!!null" && (text || octal || n.Tag == "!!timestamp") {
		n.Tag = "!!str"
	}
	for i, child := range n.Content {
		if n.Kind != yaml.MappingNode {
			keepText(child, key)
		} else if i%2 == 1 {
			keepText(child, Key(n.Content[i-1].Value))
		}
	}
}

// decodeMachine returns the values of a mapping with the types that the API's parsers expect.
func decodeMachine(item *yaml.Node) (map[string]any, error) {
	var given map[string]any
	if item.Kind != yaml.MappingNode {
		return nil, errors.New("wanted a machine with keys like name and bmc")
	} else if err := item.Decode(&given); err != nil {
		return nil, err
	}
	values := map[string]any{}
	for key, value := range given {
		if values[Key(key)] != nil {
			return nil, fmt.Errorf("%s is given twice", Key(key))
		} else if value != nil {
			values[Key(key)] = value
		}
	}
	b, err := json.Marshal(values)
	if err != nil {
		return nil, err
	}
	return wire.DecodeObject(b)
}
