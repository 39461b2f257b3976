// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/httpapi/wire"
	"ferrite/internal/textfile"
)

var (
	jsonStart  = regexp.MustCompile(`^\s*(\[\s*)?\{\s*"`)
	yamlStart  = regexp.MustCompile(`^(\s*#.*\n)*\s*(\{|\[\s*[{\]]|---|-\s|[\w.-]+:(\s|$))`)
	codeFence  = regexp.MustCompile("(?m)^```")
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
)

// parseYAML reads lists of machines, bare or under "nodes" as "baremetal create" takes them. It reads JSON too.
func parseYAML(file string, text []byte) (records []Record, err error) {
	isJSON := json.Valid(text)
	if isJSON {
		text = jsonString.ReplaceAllFunc(text, requote)
	}
	for documents := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var root yaml.Node
		if err := documents.Decode(&root); errors.Is(err, io.EOF) {
			return records, nil
		} else if err != nil {
			if fence := codeFence.FindIndex(text); fence != nil {
				return nil, fmt.Errorf("line %d: remove the ``` of Markdown", lineAt(text, fence[0]))
			}
			if !isJSON && (strings.EqualFold(filepath.Ext(file), ".json") || jsonStart.Match(text)) {
				return nil, textfile.CheckJSON(text)
			}
			return nil, syntaxError(err, text)
		}
		list, err := machineList(root.Content[0])
		if err != nil {
			return nil, err
		}
		for _, item := range list {
			if err := keepText(item, nil, isJSON); err != nil {
				return nil, err
			}
			values, err := decodeMachine(item)
			if err != nil {
				return nil, fmt.Errorf("line %d: %w", item.Line, err)
			}
			records = append(records, Record{Source: fmt.Sprintf("%s:%d", file, item.Line), Values: values})
		}
	}
}

// requote rewrites a JSON string for the YAML parser, which knows neither \/ nor surrogate pairs.
func requote(literal []byte) []byte {
	var s string
	_ = json.Unmarshal(literal, &s) // it is part of valid JSON
	return strconv.AppendQuoteToASCII(nil, s)
}

var (
	unknownAnchor = regexp.MustCompile(`unknown anchor '(.*)' referenced`)
	badIndent     = regexp.MustCompile(`(?m)^ *(- +)?[\t\x{a0}]|[:-]\x{a0}`)
)

func lineAt(text []byte, offset int) int { return bytes.Count(text[:max(offset, 0)], []byte("\n")) + 1 }

// syntaxError words an error of the YAML parser without the text that it quotes, which may be a password.
func syntaxError(err error, text []byte) error {
	if anchor := unknownAnchor.FindStringSubmatch(err.Error()); anchor != nil {
		return fmt.Errorf("line %d: YAML takes a value that begins with * for a reference: put it in quotes", lineAt(text, bytes.Index(text, []byte("*"+anchor[1]))))
	}
	if at := badIndent.FindIndex(text); at != nil {
		return fmt.Errorf("line %d: invalid YAML: wanted plain blanks (no tabs or no-break spaces)", lineAt(text, at[0]))
	}
	return fmt.Errorf("invalid YAML: %s; check the indentation from there on, and put values with signs like : @ %% or { in quotes", strings.TrimPrefix(err.Error(), "yaml: "))
}

// machineList returns the machines of a document, or says what the document has instead.
func machineList(top *yaml.Node) ([]*yaml.Node, error) {
	const wanted = `wanted a list of machines, alone or under the single key "nodes"`
	if top.Kind == yaml.MappingNode && len(top.Content) == 2 && top.Content[0].Value == "nodes" {
		top = top.Content[1]
	}
	if top.Kind == yaml.SequenceNode || top.Tag == "!!null" {
		return top.Content, nil
	}
	if top.Kind != yaml.MappingNode {
		return nil, fmt.Errorf("line %d: %s; found plain text: the name of a CSV file must not end in .yaml, .yml or .json", top.Line, wanted)
	}
	var keys []string
	var advice string
	for i := 0; i < len(top.Content); i += 2 {
		key, value := top.Content[i].Value, top.Content[i+1]
		switch keys = append(keys, key); {
		case key == "apiVersion":
			advice = ": this is a resource of Kubernetes, not a list"
		case key == "nodes":
			advice = `: keep only one "nodes"`
		case advice != "":
		case Key(key) == "name" && value.Kind == yaml.ScalarNode:
			advice = `: a single machine needs to be in a list, too`
		case value.Kind == yaml.MappingNode && len(value.Content) > 0 && isKnown(Key(value.Content[0].Value)):
			advice = `: turn each key into an entry of a list, like "- name: web01"`
		}
	}
	return nil, fmt.Errorf("line %d: %s; found an object with the keys %s%s", top.Line, wanted, quoted(keys, 8), advice)
}

// decodeMachine returns the values of a mapping with the types that the API's parsers expect.
func decodeMachine(item *yaml.Node) (map[string]any, error) {
	var given map[string]any
	if item.Kind != yaml.MappingNode {
		found := map[yaml.Kind]string{yaml.SequenceNode: "a list", yaml.ScalarNode: "a single value", yaml.AliasNode: "a reference"}[item.Kind]
		return nil, fmt.Errorf("wanted a machine with keys like name and bmc, found %s", found)
	}
	var mismatch *yaml.TypeError
	if err := item.Decode(&given); errors.As(err, &mismatch) && strings.Contains(mismatch.Errors[0], "already defined") {
		return nil, fmt.Errorf(`%s: each machine begins with "- "`, mismatch.Errors[0])
	} else if err != nil {
		return nil, errors.New("a value does not fit its tag, or references are nested too deeply") // the parser's error quotes the value
	}
	values := map[string]any{}
	for key, value := range given {
		if values[Key(key)] != nil && value != nil {
			return nil, fmt.Errorf("%.40s is given twice", Key(key))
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
