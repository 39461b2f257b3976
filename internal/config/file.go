// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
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
	// INI marks a file that is Ironic's by its place, regardless of its first line.
	INI bool
	// Err says why the file could not be read. Load reports it like an error in the file.
	Err error
}

// IsINI reports whether the file has Ironic's format.
func (f File) IsINI() bool { return f.INI || isINI(f.Text) }

// entry is one setting as it appears in a file, or in one of Ironic's variables.
type entry struct {
	key    string // behind its group and a dot; mainGroups are left out
	line   int    // 0 in a variable
	source string // "file NAME" or "environment NAME"
	at     string // source and line

	place place                        // of Ironic's sources: the section and the name as they were written
	file  int                          // of Ironic's sources: the index of its file; variables come after the last
	raw   string                       // of Ironic's sources: the value, with its references to other options
	yaml  func(Option) (string, error) // of YAML: the text for the option that it sets
}

func (e entry) isEmpty() bool {
	if e.yaml == nil {
		return e.raw == ""
	}
	text, err := e.yaml(Option{})
	return err == nil && text == ""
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

// entries parses a file.
func (f File) entries() ([]entry, []error) {
	if f.Name == "" || f.Err != nil {
		return nil, []error{f.Err}
	}
	source, read := "file "+f.Name, yamlEntries
	if f.IsINI() {
		read = iniEntries
	}
	entries, all := read(f.Text)
	for i, err := range all {
		all[i] = fmt.Errorf("%s%w", source, err)
	}
	for i := range entries {
		entries[i].source, entries[i].at = source, fmt.Sprintf("%s, line %d", source, entries[i].line)
	}
	return entries, all
}

// file applies the entries of a file. Unknown keys of an INI file get a note, because ironic.conf has many for other parts of Ironic. In
// YAML, which is written for Ferrite, they are errors.
func (c *Config) file(f File, entries []entry) (all []error) {
	ini := f.IsINI()
	for _, e := range entries {
		if ini { // again, because a YAML file before this one may have taken its place
			c.remember(e)
		}
	}
	lines := map[string]int{} // by key
	for _, e := range entries {
		key := strings.ToLower(e.key)
		o, ours := Find(key)
		row, _ := counterpartOf(key)
		if !ini && row.inYAML { // a file for Ferrite has no reason to hold both names
			key = row.to
		}
		first, twice := lines[key]
		switch {
		case e.isInclude(): // the caller has read that file already
		case !ours && !ini && !row.inYAML && row.to != "":
			all = append(all, fmt.Errorf("%s: %s is a name of Ironic's INI files: wanted %s", e.at, e.key, row.to))
		case !ours && !ini && !row.inYAML:
			all = append(all, unknown(e.at, e.key))
		case twice && (row.inYAML || ours && row.to == ""): // otherwise the last one counts, as in Ironic
			key = cmp.Or(o.Key, row.to)
			all = append(all, c.flaw(key, e, fmt.Errorf("%s: %s is given twice: it is in line %d already", e.at, key, first))...)
		default:
			lines[key] = e.line
			if !ini && !ours {
				c.remember(e)
			}
			all = append(all, c.apply(e, f.Joined)...)
		}
	}
	return all
}

// remember keeps an entry with a name of Ironic's. A variable wins over an INI file, and otherwise the last one.
func (c *Config) remember(e entry) {
	if first, ok := c.ironic[strings.ToLower(e.key)]; !ok || first.line != 0 || e.line == 0 || e.yaml != nil {
		c.ironic[strings.ToLower(e.key)] = e
	}
}

// variable applies one of Ironic's variables, unless a YAML file sets its option. That file is written for Ferrite, while the variable may be
// left over from Ironic, and must not switch cleaning on or authentication off.
func (c *Config) variable(e entry) []error {
	v, ours := c.values[e.key]
	if c.ironic[e.key].yaml != nil || ours && v.source != byDefault && !v.ironic && !v.inherited {
		c.notes = append(c.notes, fmt.Sprintf("%s (%s) has no effect: Ferrite's own file sets it", e.key, e.at))
		return nil
	}
	return c.apply(e, false)
}

// apply sets the option that has the name of an entry. Other entries wait for translate.
func (c *Config) apply(e entry, inherited bool) []error {
	o, ours := Find(strings.ToLower(e.key))
	if !ours || e.yaml == nil && hasCounterpart(e.key) {
		c.others = append(c.others, e)
	}
	if !ours {
		c.ignore(e)
		return nil
	}
	text, err := c.text(e, o)
	if errors.Is(err, errReference) && hasCounterpart(e.key) { // earlier versions ignored it
		c.notes = append(c.notes, fmt.Sprintf("%s (%s) has no effect: it %v", e.key, e.at, err))
		return nil
	}
	if err != nil {
		return c.flaw(o.Key, e, fmt.Errorf("%s: %s: %w", e.at, e.key, err))
	}
	v, err := o.parse(text, e.at)
	if err != nil {
		return c.flaw(o.Key, e, err)
	}
	v.source, v.ironic, v.inherited = e.source, e.yaml == nil, inherited
	c.values[o.Key] = v
	return nil
}

// text is the value of an entry for the option that it sets.
func (c *Config) text(e entry, o Option) (string, error) {
	if e.yaml != nil {
		return e.yaml(o)
	}
	return c.iniText(e, o)
}

// flaw returns the error of an entry for a key, unless the entry is Ironic's and the conductor can do without it. judgeFlaws decides on
// those that matter only if a service is called.
func (c *Config) flaw(key string, e entry, err error) []error {
	o, _ := Find(key)
	ignored := err.Error() + ". The line is ignored"
	switch {
	case e.yaml != nil:
		return []error{err}
	case o.Note != "":
		c.notes = append(c.notes, ignored)
	case neededBy(key) != "":
		c.flaws = append(c.flaws, serviceFlaw{neededBy(key), err})
	case key == policyFile || key == policyDirs: // the other options of the section fall back on their stricter value
		c.withheld = append(c.withheld, err.Error()+". Correct it, or the rules that it names do not apply")
	case o.Lenient:
		c.losses = append(c.losses, ignored)
	default:
		return []error{err}
	}
	return nil
}

// typo is the edit distance below which an Ironic key counts as a misspelt Ferrite key.
const typo = 3

// foreign notes the keys of Ironic's that Ferrite does not use, by section.
func (c *Config) foreign(list []entry, why string) {
	group := func(e entry) string { before, _, _ := strings.Cut(e.key, "."); return before }
	for len(list) > 0 {
		n := 1
		for n < len(list) && strings.Contains(list[0].key, ".") && group(list[n]) == group(list[0]) && list[n].source == list[0].source {
			n++
		}
		var names []string
		for _, e := range list[:n] {
			where := "a variable"
			if e.line != 0 {
				where = fmt.Sprint("line ", e.line)
			}
			if findIronic(e.key) == nil {
				where += near(e.key, Option.name, typo)
			}
			names = append(names, fmt.Sprintf("%s (%s)", e.key, where))
		}
		have := map[bool]string{true: "has", false: "have"}[n == 1]
		c.notes = append(c.notes, fmt.Sprintf("%s of %s %s no effect: %s", strings.Join(names, ", "), strings.TrimPrefix(list[0].source, "file "), have, why))
		list = list[n:]
	}
}

// inOrder sorts entries by line, the order in which errors and notes are reported.
func inOrder(list []entry) {
	slices.SortStableFunc(list, func(a, b entry) int { return cmp.Or(cmp.Compare(a.line, b.line), strings.Compare(a.key, b.key)) })
}
