// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// wantedFile is what a settings file looks like.
const wantedFile = `wanted YAML of keys and values, like "conductor: {sync_power_state_interval: 120}", or an INI file as Ironic's, which begins with a [section]`

// yamlEntries reads a YAML file: keys with values, and groups of them.
func yamlEntries(text []byte) (list []entry, all []error) {
	var doc map[string]yaml.Node
	d := yaml.NewDecoder(bytes.NewReader(text))
	if err := d.Decode(&doc); errors.Is(err, io.EOF) {
		return nil, nil // nothing but comments
	} else if err != nil {
		return nil, []error{yamlError(err, text)}
	}
	var more yaml.Node
	if err := d.Decode(&more); err == nil {
		return nil, []error{fmt.Errorf(", line %d: a second document begins here: wanted one, without a line of --- between its settings", more.Line)}
	} else if !errors.Is(err, io.EOF) {
		return nil, []error{yamlError(err, text)}
	}
	for key, n := range doc {
		n := resolve(&n)
		if n.Kind != yaml.MappingNode {
			if isGroup(key) {
				if n.ShortTag() != "!!null" { // else all that was in it is a comment
					all = append(all, fmt.Errorf(", line %d: %s is a group of settings: wanted them below it, indented, as KEY: VALUE", n.Line, key))
				}
				continue
			}
			group, rest, dotted := strings.Cut(key, ".")
			if !dotted {
				group, rest = "", key
			}
			list = append(list, yamlEntry(keyOf(group, rest), n))
			continue
		}
		var group map[string]yaml.Node
		if err := n.Decode(&group); err != nil {
			all = append(all, yamlError(err, text))
			continue
		}
		for k, v := range group {
			list = append(list, yamlEntry(keyOf(key, k), resolve(&v)))
		}
	}
	inOrder(list)
	return list, all
}

// isGroup reports whether a key without a dot has settings below it, and is none itself.
func isGroup(key string) bool {
	_, option := Find(strings.ToLower(key))
	return !option && (isMain(key) || slices.ContainsFunc(Options, func(o Option) bool { return strings.HasPrefix(o.Key, strings.ToLower(key)+".") }))
}

// yamlLine matches the line number in a library error; some errors have none.
var yamlLine = regexp.MustCompile(`^line ([0-9]+): `)

// yamlHints give the usual causes of the library's errors.
var yamlHints = []struct{ says, means string }{
	{"mapping values are not allowed", `; a value with ": " in it wants quotes`},
	{"cannot start any token", "; indent with blanks, not with tabs, and put a value that begins with @, % or ` in quotes"},
}

// yamlError says what was expected, and leaves out what the library quotes: it may be part of a password.
func yamlError(err error, file []byte) error {
	text := strings.TrimPrefix(err.Error(), "yaml: ")
	if kind, ok := errors.AsType[*yaml.TypeError](err); ok {
		text = kind.Errors[0]
	}
	number := 0 // not known
	if m := yamlLine.FindStringSubmatch(text); m != nil {
		number, _ = strconv.Atoi(m[1])
		text = text[len(m[0]):]
	}
	for _, h := range yamlHints {
		if strings.Contains(text, h.says) {
			text, number = text+h.means, max(number, 1) // the library leaves out that it is the first line
		}
	}
	lines := bytes.Split(file, []byte("\n"))
	if number > 0 && number <= len(lines) {
		line := lines[number-1]
		blanks := line[:len(line)-len(bytes.TrimLeft(line, " \t"))]
		switch {
		case bytes.HasPrefix(line, []byte("```")):
			text = "``` is of the page that this was copied from: wanted the lines between alone"
		case bytes.ContainsRune(blanks, '\t'):
			text = "is indented with a tab: wanted blanks"
		}
	}
	for n := max(number-1, 1); n <= min(number, len(lines)); n++ { // a key without an end is noticed a line later
		if bytes.ContainsRune(lines[n-1], '\u00a0') {
			text, number = "holds a no-break space, which looks like a blank and is none", n
		}
	}
	at := ""
	if number > 0 {
		at = fmt.Sprintf(", line %d", number)
	}
	if strings.HasPrefix(text, "cannot unmarshal") {
		return fmt.Errorf("%s: %s", at, wantedFile)
	}
	return fmt.Errorf("%s: wanted YAML of keys and values: %s", at, text)
}

func yamlEntry(key string, n *yaml.Node) entry {
	return entry{key: key, line: n.Line, yaml: func(o Option) (string, error) { return yamlText(n, o) }}
}

// resolve follows *alias to what it stands for.
func resolve(n *yaml.Node) *yaml.Node {
	for n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	return n
}

// yamlText converts a YAML value to an option's text; list items are joined by commas.
func yamlText(n *yaml.Node, o Option) (string, error) {
	switch {
	case n.Kind == yaml.MappingNode:
		return "", errors.New("is a group: wanted a value or a list, groups are one level deep")
	case n.Kind == yaml.ScalarNode:
		return yamlScalar(n, o)
	case o.Kind != List:
		return "", errors.New("is a list: wanted one value")
	}
	parts := make([]string, len(n.Content))
	for i, item := range n.Content {
		if item = resolve(item); item.Kind != yaml.ScalarNode {
			return "", fmt.Errorf("item %d is a list or a group: wanted values", i+1)
		}
		var err error
		if parts[i], err = yamlScalar(item, o); err != nil {
			return "", err
		}
	}
	return strings.Join(parts, ","), nil
}

// yamlScalar keeps text as it is written: YAML would make 34 of 0042, and a time of a date. Only an option that is a number
// takes YAML's own forms of one.
func yamlScalar(n *yaml.Node, o Option) (string, error) {
	tag := n.ShortTag()
	switch {
	case !strings.HasPrefix(tag, "!!"), o.Exact && n.Anchor != "" && n.Style&^yaml.TaggedStyle == 0:
		return "", errors.New("begins with ! or &, which YAML reserves: wanted it in quotes")
	case tag == "!!null":
		return "", nil
	case o.Kind != Int && o.Kind != Duration || tag != "!!int" && tag != "!!float":
		if n.Style&^yaml.TaggedStyle == 0 {
			return strings.TrimSpace(n.Value), nil // a no-break space at its end, too
		}
		return n.Value, nil
	}
	if plain, err := strconv.ParseInt(n.Value, 10, 64); err == nil {
		if octal, err := strconv.ParseInt(n.Value, 0, 64); err == nil && octal != plain {
			return "", fmt.Errorf("is %s, which YAML reads as the octal number %d: wanted it without the zero in front", n.Value, octal)
		}
	}
	var v any
	if err := n.Decode(&v); err != nil {
		return "", errors.New("is no number")
	}
	if f, ok := v.(float64); ok {
		return strconv.FormatFloat(f, 'f', -1, 64), nil
	}
	return fmt.Sprint(v), nil
}
