// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// iniEntries reads an INI file by the rules of oslo.config, which reads Ironic's: "key = value" or "key: value" below a
// [section], comments on lines of their own, a value continues in lines that begin with a blank.
func iniEntries(text []byte) (list []entry, all []error) {
	group, number, open := "", 0, false // open: the line above belongs to a value
	say := func(what string) { all = append(all, fmt.Errorf(", line %d: %s", number, what)) }
	var values []*strings.Builder // of list
	for raw := range bytes.Lines(text) {
		number++
		line := strings.TrimRight(string(raw), " \t\r\n")
		switch {
		case line == "":
			open = false
		case line[0] == ' ' || line[0] == '\t':
			if !open {
				say("begins with a blank, as if it went on with a value, and none stands above it")
				continue
			}
			values[len(values)-1].WriteString("\n" + strings.TrimSpace(line))
		case line[0] == '#' || line[0] == ';':
			open = false
		case line[0] == '[':
			open = false
			if len(line) < 3 || line[len(line)-1] != ']' {
				say("wanted a [section]")
				continue
			}
			if group = line[1 : len(line)-1]; group != "DEFAULT" {
				group = strings.ToLower(group)
			}
		default:
			at := strings.IndexAny(line, "=:")
			if at <= 0 {
				open = false
				say("wanted key = value")
				continue
			}
			value := &strings.Builder{}
			value.WriteString(unquote(strings.TrimSpace(line[at+1:])))
			values, open = append(values, value), true
			written := place{group, strings.TrimSpace(line[:at])}
			list = append(list, entry{key: written.key(), place: written, line: number})
		}
	}
	for i, value := range values {
		list[i].raw = value.String()
	}
	return list, all
}

// unquote takes a pair of quotes away.
func unquote(s string) string {
	if len(s) > 1 && (s[0] == '"' || s[0] == '\'') && s[len(s)-1] == s[0] {
		return s[1 : len(s)-1]
	}
	return s
}

// reference is what oslo.config replaces: another option by its name, and two dollars or \$ by one.
var reference = regexp.MustCompile(`(?i)\$\$|\\\$|\$(?:[_a-z][._a-z0-9]*|\{[_a-z][._a-z0-9]*\})`)

// hooksWord stands for the default hooks in inspector.hooks. Package inspect replaces it.
const hooksWord = "$default_hooks"

var errReference = errors.New("holds a $ with a name behind it, which Ironic replaces by the value of that option, and the file does not set one: " +
	"wanted the value itself, and $$ for a dollar sign")

// iniText converts a value of Ironic's to an option's text.
func (c *Config) iniText(e entry, o Option) (string, error) {
	if o.Key == "pxe.tftp_server" && e.raw == "$my_ip" { // Ironic's default, which many files spell out
		return "", nil
	}
	budget := maxReferences
	text, err := c.expand(e, o, &budget)
	if o.Note != "" { // the value is unused
		return text, nil
	}
	return text, err
}

// maxReferences bounds the references that one value may follow, so that a cycle ends.
const maxReferences = 32

// expand replaces references by the values of those options, of the same section or else of DEFAULT.
func (c *Config) expand(e entry, o Option, budget *int) (text string, err error) {
	text = reference.ReplaceAllStringFunc(e.raw, func(found string) string {
		if found == "$$" || found == `\$` {
			return "$"
		}
		name := strings.ToLower(strings.Trim(found, "${}"))
		if o.Key == "inspector.hooks" && "$"+name == hooksWord {
			return hooksWord
		}
		section, _, _ := strings.Cut(strings.ToLower(e.key), ".")
		names := []string{keyOf(section, name), name}
		if group, rest, dotted := strings.Cut(name, "."); dotted {
			names = []string{keyOf(group, rest)}
		}
		for _, name := range names {
			if other, ok := c.ironic[name]; ok && other.yaml == nil && *budget > 0 {
				*budget--
				c.used[name] = c.used[name] || o.Note == ""
				value, deeper := c.expand(other, o, budget)
				err = cmp.Or(err, deeper)
				return value
			}
			preset := presetOf(name)
			if preset != "" && *budget > 0 {
				return preset
			}
		}
		err = errReference
		return found
	})
	return text, err
}

// presetOf returns Ironic's default of an option, unless that is unknown or refers to another option.
func presetOf(key string) string {
	o := findIronic(key)
	if o == nil || strings.Contains(o.byDefault, "$") {
		return ""
	}
	return o.byDefault
}
