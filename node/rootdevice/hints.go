// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Hints describe a disk. A disk matches if it meets all of them; the zero value has none.
type Hints []hint

type hint struct {
	name, operator string
	values         []string // in lower case; those of text hints are escaped
}

// names are the hints that the agent knows. All but size and rotational are text.
var names = []string{"by_path", "hctl", "model", "name", "rotational", "serial", "size", "tran", "vendor", "wwn", "wwn_vendor_extension", "wwn_with_extension"}

// operators are listed so that none is a prefix of a later one.
var operators = []string{"<all-in>", "<range-in>", "<or>", "<in>", "==", "=", "!=", ">=", "<=", ">", "<", "s==", "s!=", "s<=", "s<", "s>=", "s>"}

// orders says for each comparison whether it holds for a value that is less than, equal to and greater than the hint's. With a leading s,
// it compares text. A single = means "at least".
var orders = map[string][3]bool{
	"==": {false, true, false}, "!=": {true, false, true}, "=": {false, true, true},
	">=": {false, true, true}, ">": {false, false, true}, "<=": {true, true, false}, "<": {true, false, false},
}

const gibibyte = 1 << 30

// Parse reads an object of hints. Null, an empty object and other empty values mean that there are none.
func Parse(value any) (Hints, error) {
	if empty(value) {
		return nil, nil
	}
	object, ok := value.(map[string]any)
	if !ok {
		return nil, fmt.Errorf(`%s is not an object: wanted hints such as {"serial": "S4EV"} or {"size": ">= 400"}`, show(value))
	}
	var hints Hints
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("hint %s is unknown: wanted one of %s", show(name), strings.Join(names, ", "))
		}
		h, err := parseHint(name, object[name])
		if err != nil {
			return nil, fmt.Errorf("hint %s is %s: %w", name, show(object[name]), err)
		}
		hints = append(hints, h)
	}
	return hints, nil
}

func parseHint(name string, value any) (hint, error) {
	if name == "rotational" {
		b, ok := boolean(value)
		if !ok {
			return hint{}, errors.New("wanted true or false")
		}
		return hint{name: name, values: []string{strconv.FormatBool(b)}}, nil
	}
	if _, ok := value.(string); !ok && name != "size" {
		return hint{}, errors.New("wanted text, in quotes")
	}
	h := hint{name: name}
	h.operator, h.values = split(plain(value))
	if len(h.values) == 0 || slices.ContainsFunc(h.values, func(v string) bool { return v == "" || operatorOf(v) != "" }) {
		return h, errors.New("wanted a value, or an operator and a value")
	}
	_, numeric := orders[h.operator]
	if name == "size" {
		if n, err := strconv.ParseInt(h.values[0], 10, 64); err != nil || n <= 0 || len(h.values) > 1 || h.operator != "" && !numeric {
			return h, errors.New("wanted a whole number of GiB above 0, alone or after one of ==, !=, >=, >, <= and <")
		}
		h.operator = cmp.Or(h.operator, "==")
		return h, nil
	}
	if _, err := strconv.ParseFloat(h.values[0], 64); numeric && err != nil || h.operator == "<all-in>" || h.operator == "<range-in>" {
		return h, fmt.Errorf("operator %s does not compare text: wanted one of s==, s!=, s>=, s>, s<=, s<, <in> and <or>", h.operator)
	}
	h.operator = cmp.Or(h.operator, "s==")
	for k, v := range h.values {
		h.values[k] = escape(v)
	}
	return h, nil
}

func operatorOf(expression string) string {
	if k := slices.IndexFunc(operators, func(op string) bool { return strings.HasPrefix(expression, op) }); k >= 0 {
		return operators[k]
	}
	return ""
}

// split separates the operator, which may be repeated, from its values. A value may contain spaces.
func split(expression string) (operator string, values []string) {
	if operator = operatorOf(expression); operator == "" {
		return "", []string{expression}
	}
	for v := range strings.SplitSeq(expression, operator) {
		if v != "" {
			values = append(values, strings.TrimSpace(v))
		}
	}
	return operator, values
}

// Matches reports whether a disk of the agent's inventory meets all hints.
func (hints Hints) Matches(disk map[string]any) bool {
	return !slices.ContainsFunc(hints, func(h hint) bool { return !h.matches(disk[h.name]) })
}

// ByBoot returns the hints that depend on the order in which the kernel has found the disks.
func (hints Hints) ByBoot() Hints {
	return slices.DeleteFunc(slices.Clone(hints), func(h hint) bool { return !h.byBoot() })
}

// Lasting returns the other hints.
func (hints Hints) Lasting() Hints { return slices.DeleteFunc(slices.Clone(hints), hint.byBoot) }

func (h hint) byBoot() bool      { return h.name == "name" || h.name == "hctl" }
func (h hint) isExactSize() bool { return h.name == "size" && h.operator == "==" }

// Spells reports whether one of some fields must have a single value.
func (hints Hints) Spells(fields ...string) bool {
	return slices.ContainsFunc(hints, func(h hint) bool { return h.operator == "s==" && slices.Contains(fields, h.name) })
}

// NamesDevice reports whether the hints mean one disk, and know it only by a name that holds for one boot.
func (hints Hints) NamesDevice() bool {
	return hints.Spells("name", "hctl") && !hints.Spells(partitionKeys...)
}

// Has reports whether there is a hint for one of some fields.
func (hints Hints) Has(fields ...string) bool {
	return slices.ContainsFunc(hints, func(h hint) bool { return slices.Contains(fields, h.name) })
}

// Digest returns a short text that is equal for hints of equal meaning. It is stored.
func (hints Hints) Digest() string {
	var text []byte
	for _, h := range hints {
		text = fmt.Appendf(text, "%s %s %q\n", h.name, h.operator, h.values)
	}
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text))
}

func (h hint) matches(value any) bool {
	switch h.name {
	case "rotational":
		b, ok := boolean(value)
		return ok && strconv.FormatBool(b) == h.values[0]
	case "size": // not rounded: a disk of 446.6 GiB is not "446"
		return h.compares(number(value) / gibibyte)
	}
	if list, ok := value.([]any); ok { // a disk may have several serial numbers and WWNs
		return slices.ContainsFunc(list, func(v any) bool { return v != nil && h.matches(v) })
	}
	text := escape(plain(value))
	switch {
	case text == "":
		return false
	case h.operator == "<or>":
		return slices.Contains(h.values, text)
	case h.operator == "<in>":
		return strings.Contains(text, h.values[0])
	case h.operator[0] == 's':
		return orders[h.operator[1:]][1+strings.Compare(text, h.values[0])]
	}
	n, err := strconv.ParseFloat(text, 64)
	return err == nil && h.compares(n)
}

func (h hint) compares(n float64) bool {
	return orders[h.operator][1+cmp.Compare(n, number(h.values[0]))]
}

// plain is a value as the agent compares it: without case and outer spaces. It spells a missing one as Python does.
func plain(value any) string {
	switch v := value.(type) {
	case nil:
		return "none"
	case string:
		return strings.ToLower(strings.TrimSpace(v))
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	default:
		return strings.ToLower(strings.TrimSpace(fmt.Sprint(v)))
	}
}

// escape writes text as in the path of a URL. The agent compares in this form, which changes the order of some characters.
func escape(text string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if 'a' <= c && c <= 'z' || '0' <= c && c <= '9' || strings.IndexByte("_.-~/", c) >= 0 {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

func number(value any) float64 {
	if n, ok := value.(float64); ok {
		return n
	}
	n, _ := strconv.ParseFloat(plain(value), 64)
	return n
}

func boolean(value any) (b, ok bool) {
	text := plain(value)
	b = slices.Contains([]string{"1", "t", "true", "on", "y", "yes"}, text)
	return b, b || slices.Contains([]string{"0", "f", "false", "off", "n", "no"}, text)
}

// empty reports whether the agent takes a value for absent.
func empty(value any) bool {
	return value == nil || slices.Contains([]string{"null", "{}", "[]", `""`, "false", "0"}, show(value))
}

// show writes a value for a message: as JSON, and short.
func show(value any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return fmt.Sprintf("a value of type %T", value)
	}
	text := strings.TrimSpace(b.String())
	if most := 200; len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + "..."
	}
	return text
}
