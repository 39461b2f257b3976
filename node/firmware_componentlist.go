// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"cmp"
	"errors"
	"iter"
	"slices"
	"strings"
	"unique"
)

// ComponentList is a firmware inventory without labels and URIs, packed because every node keeps it in memory. It is immutable.
// All its texts are shared: the names by machines of one make, and each run by all machines that have it.
type ComponentList struct {
	names unique.Handle[string] // a line for each component
	runs  []unique.Handle[sameState]
}

// sameState is a run of neighbours in the list that are in the same state, as parts of one kind often are.
type sameState struct {
	state  string // a digit of flags, the version, and a tab before a pending version
	length int
}

// Flags of a state, and the characters that stand for zero in the packed forms.
const (
	flagReadOnly = 1
	flagStale    = 2
	noFlags      = '0'
	nothingSame  = '0'
)

// PackComponents packs components that are sorted by name. Their texts must hold no control characters.
func PackComponents(all []Component) ComponentList {
	if len(all) == 0 {
		return ComponentList{}
	}
	var names, states strings.Builder
	previous := ""
	for _, c := range all {
		state := c.state()
		if state != previous {
			states.WriteString(state)
		}
		previous = state
		states.WriteByte('\n')
		names.WriteString(c.Name + "\n")
	}
	return ComponentList{unique.Make(names.String()), runsOf(states.String())}
}

// runsOf reads a line for each component: its state, or nothing if that is the one before.
func runsOf(lines string) []unique.Handle[sameState] {
	var runs []unique.Handle[sameState]
	for lines != "" {
		state, rest, _ := strings.Cut(lines, "\n")
		lines = strings.TrimLeft(rest, "\n")
		runs = append(runs, unique.Make(sameState{cmp.Or(state, string(noFlags)), 1 + len(rest) - len(lines)}))
	}
	return slices.Clone(runs) // without spare room
}

func (c Component) state() string {
	flags := noFlags
	if c.ReadOnly {
		flags += flagReadOnly
	}
	if c.Stale {
		flags += flagStale
	}
	return strings.TrimSuffix(string(flags)+c.Version+"\t"+c.Pending, "\t")
}

// IsZero reports whether the list is empty.
func (l ComponentList) IsZero() bool { return len(l.runs) == 0 }

// All yields the components by name.
func (l ComponentList) All() iter.Seq[Component] {
	return func(yield func(Component) bool) {
		if l.IsZero() {
			return
		}
		names := l.names.Value()
		for _, shared := range l.runs {
			r := shared.Value()
			flags := r.state[0] - noFlags
			c := Component{ReadOnly: flags&flagReadOnly != 0, Stale: flags&flagStale != 0}
			c.Version, c.Pending, _ = strings.Cut(r.state[1:], "\t")
			for range r.length {
				if c.Name, names, _ = strings.Cut(names, "\n"); !yield(c) {
					return
				}
			}
		}
	}
}

// Find returns the component of a name.
func (l ComponentList) Find(name string) (Component, bool) {
	for c := range l.All() {
		if c.Name == name {
			return c, true
		}
		if c.Name > name {
			break
		}
	}
	return Component{}, false
}

// MarshalText returns the stored form: a word for each name, a tab, and the lines of runsOf. A word is a character that counts the bytes
// that the name shares with the one before, and the rest of the name.
func (l ComponentList) MarshalText() (text []byte, _ error) {
	if l.IsZero() {
		return nil, nil
	}
	previous := ""
	for c := range l.All() {
		same := 0
		for same < min(len(c.Name), len(previous), MaxInventoryName) && c.Name[same] == previous[same] {
			same++
		}
		text, previous = append(append(append(text, nothingSame+byte(same)), c.Name[same:]...), ' '), c.Name
	}
	text = append(text, '\t')
	for _, shared := range l.runs {
		r := shared.Value()
		text = append(append(text, r.state...), strings.Repeat("\n", r.length)...)
	}
	return text, nil
}

// UnmarshalText is the inverse of MarshalText.
func (l *ComponentList) UnmarshalText(text []byte) error {
	words, states, _ := bytes.Cut(text, []byte{'\t'})
	names, last := make([]byte, 0, 4*len(words)), 0 // last is where the name before begins
	for word := range bytes.FieldsSeq(words) {
		same, next := int(word[0]-nothingSame), len(names)
		if same > max(next-last-1, 0) {
			return errors.New("the list of firmware components is damaged")
		}
		names, last = append(append(append(names, names[last:last+same]...), word[1:]...), '\n'), next
	}
	if *l = (ComponentList{}); len(names) > 0 {
		*l = ComponentList{unique.Make(string(names)), runsOf(string(states))}
	}
	return nil
}
