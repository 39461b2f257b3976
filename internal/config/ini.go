// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"bytes"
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
			list = append(list, entry{keyOf(group, strings.TrimSpace(line[:at])), number, func(o Option) (string, error) { return iniText(value.String(), o) }})
		}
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

// iniText converts an INI value to an option's text.
func iniText(text string, o Option) (string, error) {
	if o.Key == "pxe.tftp_server" && text == "$my_ip" { // Ironic's default, which many files spell out
		return "", nil
	}
	var err error
	text = reference.ReplaceAllStringFunc(text, func(found string) string {
		if found == "$$" || found == `\$` {
			return "$"
		}
		if o.Note == "" { // otherwise the value is unused
			err = errors.New("holds a $ with a name behind it, which Ironic replaces by the value of that option: wanted the value itself, and $$ for a dollar sign")
		}
		return found
	})
	return text, err
}
