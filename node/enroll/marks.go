// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/enroll/internal/foreign"
	"ferrite/node/inventory/wire"
)

// What shows a machine as in use is read from the file as it was written, before any column is mapped, translated or left out. So no flag
// loses a mark by accident (F4). Only a doubtful mark gives way to the user who ignores its column by name.

// markKind says how the cells of a column show a machine as in use.
type markKind int

const (
	noMark     markKind = iota
	markInUse           // in_use itself, whose text is the mark
	markYes             // any text but a no, as under "Do not wipe"
	markNo              // any text but a yes, as under "Can erase"
	markState           // a provision state of a machine that may have an instance
	markReason          // the retired_reason of a marked node
	markStatus          // a word of usedStatus
)

var (
	// inUseHeading matches the folded headings that plainly mean in_use, like "In use?", "InUse" and "Currently in use (y/n)".
	inUseHeading = regexp.MustCompile(`^[^\pL\d]*((is|currently|still|machine|server|node|host)_?)*in_?use[^\pL\d]*(\(.*\)|\[.*\]|y(es)?_?/_?no?|now|by)?[^\pL\d]*$`)

	// answerHint matches an ending like "(y/n)".
	answerHint = regexp.MustCompile(`(\(.*\)|\[.*\]|_y(es)?_?/_?no?)\W*$`)

	// markHeadings are tried in order, on the result of markName.
	markHeadings = []struct {
		heading *regexp.Regexp
		kind    markKind
	}{
		{regexp.MustCompile(`^(is_)?(protected|deployed|provisioned|in_(service|prod|production))$|^(keep|preserve)_(data|disks?)$`), markYes},
		{regexp.MustCompile(`^(do_?not|don_?t|never|no)_?(wipe|erase|clean|touch|format|delete|re_?install|re_?image)(_disks?)?$`), markYes},
		{regexp.MustCompile(`^((can|may|ok_to|safe_to)_)?(wipe|erase)$`), markNo},
		{regexp.MustCompile(`^(ferrite_)?(provision(ing)?_?)?state$`), markState},
		{regexp.MustCompile(`^retired_reason$`), markReason},
		{regexp.MustCompile(`^((machine|server|node|host|device|asset|life_?cycle|deployment|provision(ing)?)_?)?(status|state)(_name)?$|^life_?cycle$`), markStatus},
	}

	usedStatus = regexp.MustCompile(`^(active|deployed|provisioned|allocated|running|live|in_?(use|service)|(in_)?prod(uction)?)(_|$)`)
	freeStatus = regexp.MustCompile(`^(free|spare|idle|unused|new|ready|available|manageable|enroll|planned|staged|inventory|(in_)?stock|decommissioned)$`)
	plainYes   = regexp.MustCompile(`^(yes|y|true|1|x|ok)$`)

	// datedHeading matches the headings of markYes under which an asset list may have the day on which a machine came into its rack.
	datedHeading = regexp.MustCompile(`^(deployed|provisioned|in_service)$`)

	// nearUse matches the other headings that may be about use.
	nearUse = regexp.MustCompile(`(^|_)(usage|used|busy|production|wipe|erase)(_|$)`)
)

// meansInUse reports whether a heading is a spelling of in_use. Leaving such a column out would let the machines be erased.
func meansInUse(heading string) bool {
	name := folded(heading)
	likely := strings.Contains(name, "in_use") || strings.Contains(name, "inuse") // this runs for every key of every row
	return likely && inUseHeading.MatchString(name)
}

// MeansFree reports whether a value of the column in_use says that the machine may be erased.
func MeansFree(use string) bool {
	return slices.Contains([]string{"", "no", "n", "false", "0"}, strings.ToLower(use))
}

// markName returns a key without its punctuation.
func markName(key string) string { return noteName(answerHint.ReplaceAllString(key, "")) }

func markKindOf(key string) markKind {
	if key == "in_use" {
		return markInUse
	}
	name := markName(key)
	for _, h := range markHeadings {
		if h.heading.MatchString(name) {
			return h.kind
		}
	}
	return noMark
}

// read returns the mark in a cell; "" = there is none. Every reader sees a mark, so it quotes no free text but that of in_use and
// retired_reason. A row's own in_use of "no" overrules a mark that is not certain.
func (kind markKind) read(key, text string) (use string, certain bool) {
	text = strings.TrimSpace(text)
	state := node.State(strings.ToLower(text))
	switch {
	case text == "":
	case kind == markInUse && !MeansFree(text):
		return text, false
	case kind == markYes && !MeansFree(text):
		return strings.ReplaceAll(markName(key), "_", " "), true
	case kind == markNo && !plainYes.MatchString(strings.ToLower(text)):
		return "not to be erased", true
	case kind == markReason:
		return useInReason(text), true
	case kind == markState && slices.Contains(node.States(), state):
		if intake.Busy(state) {
			return string(state), true
		}
	case (kind == markState || kind == markStatus) && usedStatus.MatchString(noteName(text)):
		return strings.ReplaceAll(usedStatus.FindStringSubmatch(noteName(text))[1], "_", " "), false
	case kind == markState && markName(key) != "state" && !placeholder.MatchString(string(state)): // it may be a damaged "active"
		return "unknown provision state", false
	}
	return "", false
}

// doubtful reports whether a mark may only say that the machine is in its rack.
func (kind markKind) doubtful(key, text string) bool {
	name := markName(key)
	if name == "state" { // Ferrite's own lists have this heading
		return !slices.Contains(node.States(), node.State(strings.TrimSpace(text)))
	}
	return kind == markStatus || datedHeading.MatchString(name)
}

// useInReason returns the use that a retired_reason names; "" = it is not that of a marked node.
func useInReason(reason string) string {
	use, marked := strings.CutPrefix(reason, strings.TrimSpace(node.InUsePrefix))
	use = strings.TrimSpace(use)
	switch {
	case !marked:
		return ""
	case MeansFree(use):
		return "yes"
	default:
		return use
	}
}

// marker finds the marks of one file.
type marker struct {
	kinds   map[string]markKind // by the keys of the columns that can have a mark
	keys    []string            // those keys, sorted
	format  *foreign.Format     // nil = the file is not another tool's
	marking map[string]bool     // the keys of the columns that have marked a machine

	ignored map[string]bool // the keys of Mapping.Ignore. Ferrite's own advice maps columns to nothing, so those do not count
	guessed map[string]bool // the keys of the columns that have given a doubtful mark
}

func newMarker(l *listing, ignore []string) *marker {
	m := &marker{kinds: map[string]markKind{}, marking: map[string]bool{}, ignored: map[string]bool{}, guessed: map[string]bool{}}
	for _, column := range ignore {
		m.ignored[Key(column)] = true
	}

	has := map[string]bool{}
	for heading := range l.headings {
		key := Key(heading)
		has[key] = true
		if kind := markKindOf(key); kind != noMark {
			m.kinds[key] = kind
		}
	}
	m.keys, m.format = slices.Sorted(maps.Keys(m.kinds)), foreign.Recognize(has, l.keyed)
	return m
}

// marks are what one entry says of its machine; "" = nothing.
type marks struct {
	certain, likely string
	dropped         string            // the key of an ignored column with a doubtful mark
	unclear         map[string]string // by key: the statuses that are known to mean neither use nor a free machine
}

// read returns the marks of a record that no mapping has changed yet.
func (m *marker) read(r Record) (found marks) {
	written := r.Values
	if r.markCells != nil {
		written = r.markCells
	}
	if m.format != nil && m.format.Use != nil {
		found.likely = m.format.Use(written)
	}
	for _, key := range m.keys {
		text := markText(written[key])
		use, certain := m.kinds[key].read(key, text)
		if use == "" {
			found.noteStatus(m.kinds[key], key, text)
			continue
		}

		doubtful := m.kinds[key].doubtful(key, text)
		if doubtful && m.ignored[key] {
			found.dropped = key
			continue
		}
		if doubtful && m.format == nil {
			m.guessed[key] = true
		}

		m.marking[key] = true
		if certain {
			found.certain = cmp.Or(found.certain, use)
		} else {
			found.likely = cmp.Or(found.likely, use)
		}
	}
	return found
}

// markText reads a cell, or the object that some tools have for a choice.
func markText(value any) string {
	if choice, ok := value.(map[string]any); ok {
		return cmp.Or(words(choice["value"]), words(choice["label"]), words(choice["name"]))
	}
	return words(value)
}

// noteStatus remembers a text that has marked nothing, if it is a status that is not understood.
func (found *marks) noteStatus(kind markKind, key, text string) {
	isStatus := kind == markStatus || kind == markState
	understood := text == "" || freeStatus.MatchString(noteName(text)) || slices.Contains(node.States(), node.State(text))
	if isStatus && !understood {
		if found.unclear == nil {
			found.unclear = map[string]string{}
		}
		found.unclear[key] = text
	}
}

// warnOfUnclear names the statuses of a free machine that are not understood, where other rows of their column give a mark. The user
// then relies on that column.
func (m *marker) warnOfUnclear(r *Record, found marks) {
	if r.Values["in_use"] != nil || m.format != nil {
		return
	}
	for _, key := range m.keys {
		if text := found.unclear[key]; text != "" && m.marking[key] {
			r.warnings = append(r.warnings, fmt.Sprintf("%.40q under %.40q is not understood, so the machine can be erased: if it is in use, say so in a column in_use", text, key))
		}
	}
}

// putInto gives a mapped record its final in_use. allFree says that the user has left that column out by its name.
func (found marks) putInto(r *Record, allFree, uploaded bool) {
	own, use := words(r.Values["in_use"]), found.certain
	if own == "" {
		use = cmp.Or(use, found.likely)
	}
	switch {
	case !MeansFree(own):
	case use != "" && allFree:
		r.warnings = append(r.warnings, "the file shows the machine as in use, which is ignored because in_use is left out")
	case use != "":
		r.Values["in_use"] = use
	case own == "" && found.dropped != "" && !allFree:
		r.warnings = append(r.warnings, fmt.Sprintf("the ignored column %.40q may show the machine as in use, but it is not marked and can be erased: "+
			"if it is in use, say so in a column in_use; if all machines are free, %s ends this warning", found.dropped, howToTakeAllAsFree(uploaded)))
	case own == "" && r.Values["instance_uuid"] != nil && !allFree:
		r.warnings = append(r.warnings, "instance_uuid protects no disk: mark a machine that must not be erased in a column in_use")
	}
}

// guessWarnings says how to overrule the columns that have given doubtful marks.
func (m *marker) guessWarnings(uploaded bool) (warnings []string) {
	for _, key := range slices.Sorted(maps.Keys(m.guessed)) {
		warnings = append(warnings, fmt.Sprintf("the column %.40q is taken to show machines in use: if it means something else, "+
			"remove it%s; %s takes all machines as free", key, advice(uploaded, " or name it in --ignore-columns", ""), howToTakeAllAsFree(uploaded)))
	}
	return warnings
}

func howToTakeAllAsFree(uploaded bool) string {
	return advice(uploaded, "--ignore-columns in_use", "mapping in_use to no field")
}

// markCells returns the cells of a table's row that can have a mark, by the keys of their own headings.
func markCells(columns []markColumn, r row) map[string]any {
	cells := map[string]any{}
	for _, column := range columns {
		earlier, _ := column.kind.read(column.key, words(cells[column.key])) // a heading may occur twice
		text := r.cell(column.index)
		if text == "" || earlier != "" {
			continue
		}
		cells[column.key] = text
		if column.holdsJSON {
			cells[column.key], _ = wire.Decode([]byte(cell.JSON(text))) // header.values reports what is not JSON
		}
	}
	return cells
}

// markColumn is a column of a table that can have a mark.
type markColumn struct {
	index int
	key   string
	kind  markKind

	holdsJSON bool
}

func markColumnsOf(h *header) (columns []markColumn) {
	for i, heading := range h.cells {
		name, holdsJSON := cell.Heading(heading)
		if kind := markKindOf(Key(name)); kind != noMark {
			columns = append(columns, markColumn{i, Key(name), kind, holdsJSON})
		}
	}
	return columns
}
