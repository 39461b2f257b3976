// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// resolve picks those entries of Ironic's files and variables that count, by the rules of oslo.config. They come and go weakest first.
func (c *Config) resolve(entries []entry) (counting []entry) {
	var order []string
	rivals := map[string][]entry{}
	for _, e := range entries {
		key := strings.ToLower(e.key)
		o := findIronic(key)
		if o != nil {
			key = o.key()
		}
		if rivals[key] == nil {
			order = append(order, key)
		}
		rivals[key] = append(rivals[key], e)
	}

	for _, key := range order {
		counting = append(counting, c.choose(findIronic(key), rivals[key])...)
	}
	slices.SortStableFunc(counting, func(a, b entry) int { return cmp.Or(a.file-b.file, a.line-b.line) })
	return counting
}

// choose returns what counts of the entries for one option: that of the files, and then that of a variable. Both are needed, because a
// variable gives way to YAML. o is nil for a name that Ironic does not have.
func (c *Config) choose(o *ironicOption, rivals []entry) []entry {
	if o != nil && o.fate != isMoot {
		rivals = c.inPlace(o, rivals)
	}
	inFiles := slices.DeleteFunc(slices.Clone(rivals), entry.isVariable)
	variables := rivals[len(inFiles):]
	if o == nil {
		return slices.Concat(ofLastFile(inFiles), variables)
	}

	var chosen []entry
	for _, group := range [][]entry{inFiles, variables} {
		if len(group) > 0 {
			c.noteReplaced(o, group)
			chosen = append(chosen, c.renamed(o, o.merge(group)))
		}
	}

	// An empty number is unset, whatever weaker sources say.
	for i, e := range slices.Backward(chosen) {
		if o.kind.isNumber() && e.raw == "" {
			return chosen[i+1:]
		}
	}
	return chosen
}

// noteReplaced notes the lines that give way to one with another name, which a reader would not expect.
func (c *Config) noteReplaced(o *ironicOption, group []entry) {
	winner := group[len(group)-1]
	for _, e := range group {
		if !o.kind.repeats() && !strings.EqualFold(e.key, winner.key) {
			c.notes = append(c.notes, fmt.Sprintf("%s (%s) has no effect: %s is set", e.key, e.at, winner.key))
		}
	}
}

func (e entry) isVariable() bool { return e.line == 0 }

func ofLastFile(entries []entry) []entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.file != entries[len(entries)-1].file })
}

// choosesErasure has the settings that decide whether and how disks are erased.
var choosesErasure = keys("automated_clean clean_step_priority_override api.disallow_clean_steps " +
	"deploy.allow_unmatched_skip_block_devices deploy.erase_devices_priority deploy.erase_devices_metadata_priority " +
	"automated_cleaning_step_source automated_cleaning_runbook automated_cleaning_runbook_by_resource_class " +
	"automated_cleaning_runbook_from_node")

// inPlace returns the entries that Ironic would read, weakest first, and warns of the others. If it would read none, those that name a
// setting of Ferrite's still count, as they always have. But such a line must not decide whether disks are erased.
func (c *Config) inPlace(o *ironicOption, rivals []entry) []entry {
	places := o.places()
	isRead := func(e entry) bool {
		return e.place == places[0] || !e.isVariable() && slices.Contains(places, e.place)
	}
	strayCounts := !slices.ContainsFunc(rivals, isRead) && !slices.Contains(choosesErasure, o.key())

	var kept []entry
	for _, e := range rivals {
		stray := fmt.Sprintf("%s (%s) is ignored by Ironic, which reads it only as %s in [%s]", e.key, e.at, o.name, o.section)
		switch {
		case isRead(e):
			kept = append(kept, e)
		case o.fate != isHonored:
			c.notes = append(c.notes, stray)
		case strayCounts && countsAstray(e.key):
			kept = append(kept, e)
			c.losses = append(c.losses, stray+". It applies here all the same: move it there, or remove it")
		default:
			c.losses = append(c.losses, stray+". It does not count here either: move it there, or remove it")
		}
	}

	// A later file wins, and within a file the better name.
	slices.SortStableFunc(kept, func(a, b entry) int {
		return cmp.Or(a.file-b.file, slices.Index(places, b.place)-slices.Index(places, a.place))
	})
	return kept
}

// countsAstray reports whether a key may count in a place where Ironic ignores it.
func countsAstray(key string) bool {
	o, ours := Find(strings.ToLower(key))
	return ours && !o.Late || hasCounterpart(key)
}

// renamed gives an entry with a former name the present one, unless a row of counterparts takes it as it is.
func (c *Config) renamed(o *ironicOption, e entry) entry {
	if strings.EqualFold(e.key, o.key()) || hasCounterpart(e.key) {
		return e
	}

	if o.fate == isHonored {
		c.taken = append(c.taken, fmt.Sprintf("%s (%s) became %s", e.key, e.at, o.key()))
	}
	e.key = o.key()
	return e
}

// pairName matches the name of a pair, up to its value.
var pairName = regexp.MustCompile(`((?:^|,)[^:,]*?)\s*:\s*`)

// merge makes one entry of the lines of an option, and gives its value the form that Ferrite's settings have.
func (o ironicOption) merge(group []entry) entry {
	e := group[len(group)-1]
	if o.kind.repeats() {
		var values []string
		for _, line := range group {
			if line.raw != "" {
				values = append(values, line.raw)
			}
		}
		e.raw = strings.Join(values, ",")
	}

	if o.kind == pairs || o.kind == pairLines {
		e.raw = pairName.ReplaceAllString(e.raw, "$1:")
	}
	n, err := strconv.Atoi(e.raw)
	if o.negativeOff && err == nil && n < 0 {
		e.raw = "0"
	}
	return e
}
