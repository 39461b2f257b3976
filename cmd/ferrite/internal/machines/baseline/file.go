// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

// The file is read as a tree of texts. Decoding it into values would turn the version 2.10 into 2.1, and the setting Off into false.

// parseFile reads one baseline in YAML or JSON. The conductor checks its content.
func parseFile(text []byte) (b client.Baseline, _ error) {
	root, err := onlyDocument(text)
	if err != nil {
		return b, err
	}
	err = readKeys(root, map[string]reader{
		"name": scalar(&b.Name), "selector": scalar(&b.Selector),
		"firmware": list(func(n *yaml.Node) error {
			c, err := parseComponent(n)
			b.Firmware = append(b.Firmware, c)
			return err
		}),
		"bios": func(n *yaml.Node) error {
			b.BIOS = map[string]string{}
			return pairs(n, func(key, value *yaml.Node) error {
				var text string
				if isNull(value) {
					return problem(key, `%s has no value: write "" for an empty one`, key.Value)
				}
				err := scalar(&text)(value)
				b.BIOS[key.Value] = text
				return err
			})
		},
	}, "name", "selector")
	return b, err
}

func parseComponent(n *yaml.Node) (c client.BaselineComponent, _ error) {
	err := readKeys(n, map[string]reader{
		"component": scalar(&c.Component), "device": scalar(&c.Device), "version": scalar(&c.Version),
		"url": scalar(&c.URL), "checksum": scalar(&c.Checksum), "source": scalar(&c.Source),
		"also_accept": scalars(&c.AlsoAccept),
		"targets": func(n *yaml.Node) error {
			if isNull(n) {
				return problem(n, "targets has no value: write [] to let the BMC choose")
			}
			c.Targets = &[]string{}
			return scalars(c.Targets)(n)
		},
		"parameters": func(n *yaml.Node) error { // these go to the BMC with their types
			if n.Decode(&c.Parameters) != nil {
				return problem(n, `wanted parameters like {"ForceUpdate": true}`)
			}
			return nil
		},
		"shut_down_first": func(n *yaml.Node) error {
			if n.Decode(&c.ShutDownFirst) != nil {
				return problem(n, "shut_down_first is %.40q: wanted true or false", n.Value)
			}
			return nil
		},
		"count": func(n *yaml.Node) (err error) {
			if c.Count, err = strconv.Atoi(n.Value); err != nil {
				return problem(n, "the count is %.40q: wanted a whole number", n.Value)
			}
			return nil
		},
	}, "component", "version")
	return c, err
}

func onlyDocument(text []byte) (root *yaml.Node, _ error) {
	for d := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		switch err := d.Decode(&document); {
		case errors.Is(err, io.EOF) && root == nil:
			return nil, errors.New(`it is empty: "ferrite baseline capture" writes a file to begin with`)
		case errors.Is(err, io.EOF):
			return root, nil
		case err != nil:
			return nil, fmt.Errorf("%s; %s", strings.TrimPrefix(err.Error(), "yaml: "), syntaxAdvice(text))
		case len(document.Content) == 0 || isNull(document.Content[0]):
		case root != nil:
			return nil, problem(&document, "a second baseline begins here: give each its own file")
		default:
			root = document.Content[0]
		}
	}
}

// syntaxAdvice names the likely cause of a syntax error.
func syntaxAdvice(text []byte) string {
	for _, cause := range [][2]string{
		{"\n```", "remove the lines with ```"},
		{"\n//", "comments begin with #"},
		{"\u00a0", "replace its no-break spaces by blanks"},
		{"\n\t", "indent with blanks, not with tabs"},
	} {
		if strings.Contains("\n"+string(text), cause[0]) {
			return cause[1]
		}
	}
	return "check the indentation, and put quotes around a value that begins with * or ! or has a colon"
}

// reader reads the value of one key.
type reader func(*yaml.Node) error

func problem(at *yaml.Node, format string, args ...any) error {
	return fmt.Errorf("line %d: %s", at.Line, prose.Visible(fmt.Sprintf(format, args...)))
}

// isNull reports whether a value was left out. The words null and ~ are texts like any other, because a BIOS may use them.
func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Value == "" && n.Style == 0 }

func resolved(n *yaml.Node) *yaml.Node { return cmp.Or(n.Alias, n) }

func scalar(to *string) reader {
	return func(n *yaml.Node) error {
		switch {
		case n.Kind != yaml.ScalarNode:
			return problem(n, "wanted one value: put quotes around a text that has brackets, and further versions under also_accept")
		case n.Style&yaml.TaggedStyle != 0: // YAML would drop the word, which may be a selector's exclusion
			return problem(n, "put quotes around a value that begins with !")
		case strings.HasPrefix(n.Value, "“") || strings.HasPrefix(n.Value, "‘"):
			return problem(n, `%.80s has typographic quotes: wanted " or '`, n.Value)
		}
		if *to = n.Value; n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
			*to = strings.TrimSpace(n.Value)
		}
		return nil
	}
}

func scalars(to *[]string) reader {
	return list(func(n *yaml.Node) error {
		*to = append(*to, "")
		return scalar(&(*to)[len(*to)-1])(n)
	})
}

func list(item reader) reader {
	return func(n *yaml.Node) error {
		if n.Kind != yaml.SequenceNode && !isNull(n) {
			return problem(n, `wanted a list, with "- " before each item`)
		}
		for _, child := range n.Content {
			if err := item(resolved(child)); err != nil {
				return err
			}
		}
		return nil
	}
}

func pairs(n *yaml.Node, do func(key, value *yaml.Node) error) error {
	if n.Kind != yaml.MappingNode && !isNull(n) {
		return problem(n, `wanted lines like "key: value", with a blank after the colon`)
	}
	lines := map[string]int{}
	for pair := range slices.Chunk(n.Content, 2) {
		key := pair[0]
		if key.Kind != yaml.ScalarNode || key.Tag == "!!merge" {
			return problem(key, "wanted a name before the colon")
		}
		if line, seen := lines[key.Value]; seen {
			return problem(key, "%.80s is in line %d too: keep one", key.Value, line)
		}
		lines[key.Value] = key.Line
		if err := do(key, resolved(pair[1])); err != nil {
			return err
		}
	}
	return nil
}

// readKeys refuses unknown keys, because a misspelled one would silently weaken the baseline.
func readKeys(n *yaml.Node, readers map[string]reader, required ...string) error {
	err := pairs(n, func(key, value *yaml.Node) error {
		read := readers[key.Value]
		if read == nil {
			return problem(key, "unknown key %.80q: wanted %s", key.Value, prose.Or(slices.Sorted(maps.Keys(readers))))
		}
		if !isNull(value) {
			required = slices.DeleteFunc(required, func(name string) bool { return name == key.Value })
		}
		return read(value)
	})
	if err == nil && len(required) > 0 {
		return problem(n, "%s is missing", required[0])
	}
	return err
}

// writeFile writes a baseline as parseFile reads it. Values have quotes, so that other programs take them for texts too.
func writeFile(w io.Writer, b client.Baseline) error {
	var out strings.Builder
	line := func(key, value string) {
		if value != "" {
			fmt.Fprintf(&out, "%s: %s\n", key, quoted(value))
		}
	}
	inline := func(key string, value any, given bool) {
		if text, err := json.Marshal(value); err == nil && given { // it came as JSON
			fmt.Fprintf(&out, "%s: %s\n", key, ui.SafeJSON(text))
		}
	}
	line("name", b.Name)
	line("selector", b.Selector)
	if len(b.Firmware) > 0 {
		out.WriteString("firmware:\n")
	}
	for _, c := range b.Firmware {
		line("  - component", c.Component)
		line("    device", c.Device)
		if c.Count > 0 {
			fmt.Fprintf(&out, "    count: %d\n", c.Count)
		}
		line("    version", c.Version)
		inline("    also_accept", c.AlsoAccept, len(c.AlsoAccept) > 0)
		line("    url", c.URL)
		line("    checksum", c.Checksum)
		line("    source", c.Source)
		inline("    targets", c.Targets, c.Targets != nil)
		inline("    parameters", c.Parameters, len(c.Parameters) > 0)
		inline("    shut_down_first", c.ShutDownFirst, c.ShutDownFirst != nil)
	}
	if len(b.BIOS) > 0 {
		out.WriteString("bios:\n")
	}
	for _, name := range slices.Sorted(maps.Keys(b.BIOS)) {
		key := name
		if !plainKey.MatchString(name) {
			key = quoted(name)
		}
		fmt.Fprintf(&out, "  %s: %s\n", key, quoted(b.BIOS[name]))
	}
	_, err := io.WriteString(w, out.String())
	return err
}

var plainKey = regexp.MustCompile(`^[A-Za-z][\w.-]*$`)

// quoted returns a text as YAML. Go's escapes are YAML's too, and keep control characters from the terminal.
func quoted(text string) string {
	if strings.Contains(text, `"`) && prose.Visible(text) == text {
		return "'" + strings.ReplaceAll(text, "'", "''") + "'"
	}
	return strconv.Quote(text)
}
