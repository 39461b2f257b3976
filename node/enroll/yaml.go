// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/internal/text/textfile"
	"ferrite/node/inventory/wire"
)

var (
	jsonStart  = regexp.MustCompile(`^\s*(\[\s*)?\{\s*"`)
	yamlStart  = regexp.MustCompile(`^(\s*#.*\n)*\s*(\{|\[\s*[{\]]|---|-\s|[\w.-]+:(\s|$))`)
	codeFence  = regexp.MustCompile("(?m)^```")
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
)

// parseYAML reads the entries of all documents of a YAML or JSON file.
func parseYAML(file string, text []byte) (*listing, error) {
	if len(text) > maxYAMLBytes {
		return nil, fmt.Errorf("wanted at most %d MB of YAML or JSON: split the file, or use CSV", maxYAMLBytes>>20)
	}
	l := &listing{}
	text, isJSON := jsonAsYAML(text)
	for documents := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var root yaml.Node
		if err := documents.Decode(&root); errors.Is(err, io.EOF) {
			return l, nil
		} else if err != nil {
			if fence := codeFence.FindIndex(text); fence != nil {
				return nil, fmt.Errorf("line %d: remove the ``` of Markdown", lineAt(text, fence[0]))
			}
			if !isJSON && (strings.EqualFold(filepath.Ext(file), ".json") || jsonStart.Match(text)) {
				return nil, textfile.CheckJSON(text)
			}
			return nil, syntaxError(err, text)
		}
		list, err := entriesOf(root.Content[0])
		if err != nil {
			return nil, err
		}
		for _, item := range list {
			if err := l.add(file, item, isJSON); err != nil {
				return nil, err
			}
		}
	}
}

func (l *listing) add(file string, item entry, isJSON bool) error {
	if err := keepText(item.Node, nil, isJSON); err != nil {
		return err
	}
	line := cmp.Or(item.key, item.Node).Line
	values, err := l.decodeMachine(item.Node)
	if err != nil {
		return fmt.Errorf("line %d: %w", line, err)
	}
	if item.key != nil {
		l.keyed, values["name"] = true, cmp.Or(words(values["name"]), item.key.Value)
	}
	l.records = append(l.records, Record{Source: fmt.Sprintf("%s:%d", file, line), Values: values})
	return nil
}

// jsonAsYAML makes a document of each JSON value, as in files that were joined. It returns any other text as it is.
func jsonAsYAML(text []byte) (documents []byte, isJSON bool) {
	for values := json.NewDecoder(bytes.NewReader(text)); ; {
		var value json.RawMessage
		start := values.InputOffset()
		if err := values.Decode(&value); errors.Is(err, io.EOF) {
			return documents, true
		} else if err != nil {
			return text, false
		}
		breaks := bytes.Count(text[start:int(values.InputOffset())-len(value)], []byte("\n")) // they keep the line numbers right
		if start > 0 {
			breaks = max(breaks, 1)
		}
		documents = fmt.Appendf(documents, "%s--- %s", strings.Repeat("\n", breaks), jsonString.ReplaceAllFunc(value, requote))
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

// decodeMachine returns the values of a mapping with the types that the API's parsers expect.
func (l *listing) decodeMachine(item *yaml.Node) (map[string]any, error) {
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
		l.addHeading(key)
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
