// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// File is a settings file that was read: YAML, or INI as Ironic's own. The zero File is none.
type File struct {
	Name string
	Text []byte // UTF-8, without a byte-order mark
	// Joined marks the file that a join by token wrote. Its gossip addresses replace the URL that is still in join.
	Joined bool
}

// entry is one setting as it appears in a file.
type entry struct {
	key  string // behind its group and a dot; mainGroups are left out
	line int
	text func(Option) (string, error) // for the option that it sets
}

// mainGroups are Ironic's names for what has no group here.
var mainGroups = []string{"conductor", "DEFAULT"}

func isMain(group string) bool {
	return slices.ContainsFunc(mainGroups, func(main string) bool { return strings.EqualFold(main, group) })
}

// keyOf joins a group and a key.
func keyOf(group, key string) string {
	if group == "" || isMain(group) {
		return key
	}
	return group + "." + key
}

// section is how an INI file begins, and no YAML file with settings can.
var section = regexp.MustCompile(`^\[[^\[\],:{}"']+\]\s*$`)

// isINI looks at the first line that is neither empty nor a comment.
func isINI(text []byte) bool {
	for line := range bytes.Lines(text) {
		if line = bytes.TrimRight(line, " \t\r\n"); len(line) > 0 && line[0] != '#' && line[0] != ';' {
			return section.Match(line)
		}
	}
	return false
}

// file applies the settings of a file. Unknown keys of an INI file get a note, because ironic.conf has many for other parts of Ironic. In
// YAML, which is written for Ferrite, they are errors.
func (c *Config) file(f File) []error {
	if f.Name == "" {
		return nil
	}
	c.folder = filepath.Dir(f.Name)
	source, ini := "file "+f.Name, isINI(f.Text)
	read := yamlEntries
	if ini {
		read = iniEntries
	}
	entries, all := read(f.Text)
	for i, err := range all {
		all[i] = fmt.Errorf("%s%w", source, err)
	}
	lines := map[string]int{} // by the option's key
	var foreign []string
	for _, e := range entries {
		at := fmt.Sprintf("%s, line %d", source, e.line)
		o, convert, ok := inFile(e.key)
		if !ok && ini {
			c.ignore(e, at)
			foreign = append(foreign, fmt.Sprintf("%s (line %d%s)", e.key, e.line, near(e.key, Option.name, typo)))
			continue
		}
		if !ok {
			all = append(all, unknown(at, e.key))
			continue
		}
		v, err := e.value(o, convert, at)
		if first, twice := lines[o.Key]; twice {
			err = fmt.Errorf("%s: %s is given twice: it is in line %d already", at, o.Key, first)
		} else {
			lines[o.Key] = e.line
		}
		switch {
		case err == nil:
			v.source = source
			c.values[o.Key] = v
		case ini && neededBy(o.Key) != "":
			c.flaws = append(c.flaws, serviceFlaw{neededBy(o.Key), err})
		default:
			all = append(all, err)
		}
	}
	c.foreign(f.Name, foreign)
	return all
}

// value parses an entry for the option that it sets. at names its line.
func (e entry) value(o Option, convert func(string) string, at string) (value, error) {
	text, err := e.text(o)
	if err != nil {
		return value{}, fmt.Errorf("%s: %s: %w", at, e.key, err)
	}
	if convert != nil {
		text = convert(text)
	}
	return o.parse(text, at)
}

// typo is the edit distance below which an Ironic key counts as a misspelt Ferrite key.
const typo = 3

// foreign notes the INI keys that Ferrite does not use, by section.
func (c *Config) foreign(file string, keys []string) {
	group := func(key string) string { before, _, _ := strings.Cut(key, "."); return before }
	for len(keys) > 0 {
		n := 1
		for n < len(keys) && strings.Contains(keys[0], ".") && group(keys[n]) == group(keys[0]) {
			n++
		}
		have := map[bool]string{true: "has", false: "have"}[n == 1]
		c.notes = append(c.notes, fmt.Sprintf("%s of %s %s no effect: Ferrite has no such option", strings.Join(keys[:n], ", "), file, have))
		keys = keys[n:]
	}
}

// alias is a key of Ironic whose value has another key here. Files may hold it; flags and environment are ours.
type alias struct {
	key, is string
	convert func(string) string // of the value; nil = as it is
}

var aliases = []alias{
	{key: "host", is: "name"},
	{key: "debug", is: "log_level", convert: func(text string) string {
		if on, ok := boolean(text); ok {
			return map[bool]string{true: "debug", false: "info"}[on]
		}
		return text // which log_level refuses
	}},
	{key: "http_basic_auth_user_file", is: "htpasswd_file"},
	{key: "api.public_endpoint", is: "public_endpoint"},
}

// inFile finds the option that a key of a file sets, ignoring case.
func inFile(key string) (o Option, convert func(string) string, ok bool) {
	key = strings.ToLower(key)
	if i := slices.IndexFunc(aliases, func(a alias) bool { return a.key == key }); i >= 0 {
		key, convert = aliases[i].is, aliases[i].convert
	}
	o, ok = Find(key)
	return o, convert, ok
}

// inOrder sorts entries by line, the order in which errors and notes are reported.
func inOrder(list []entry) {
	slices.SortStableFunc(list, func(a, b entry) int { return cmp.Or(cmp.Compare(a.line, b.line), strings.Compare(a.key, b.key)) })
}
