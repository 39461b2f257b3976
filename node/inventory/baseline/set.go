// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/selector"
)

// Compiled is a baseline with its parsed selector. It is immutable.
type Compiled struct {
	*Baseline
	Digest      string
	SettingsKey uint32             // stands for the names of its BIOS settings; never 0
	selector    *selector.Selector // nil = this version cannot read it
}

// Set is all baselines of a cluster, sorted by name.
type Set []*Compiled

// Compile prepares a stored baseline. One with a selector that only a later version understands selects no node.
func Compile(b *Baseline) *Compiled {
	s, _ := b.compile()
	return &Compiled{Baseline: b, Digest: b.Digest(), SettingsKey: crc32.ChecksumIEEE([]byte(strings.Join(b.SettingNames(), "\n"))) | 1, selector: s}
}

// Expanded returns how many names the host ranges of its selector stand for.
func (b *Compiled) Expanded() int {
	if b.selector == nil {
		return 0
	}
	return b.selector.Expanded()
}

// Find returns the baseline with a name; nil = there is none.
func (s Set) Find(name string) *Compiled {
	if i := slices.IndexFunc(s, func(b *Compiled) bool { return b.Name == name }); i >= 0 {
		return s[i]
	}
	return nil
}

// Get is Find with an error of kind NotFound.
func (s Set) Get(name string) (*Compiled, error) {
	if b := s.Find(name); b != nil {
		return b, nil
	}
	return nil, &node.Error{Op: "baseline", Kind: node.NotFound, Text: fmt.Sprintf(`No baseline is named %.80q: "ferrite baseline list" shows them.`, name)}
}

// Of returns the baselines that select a node.
func (s Set) Of(n *node.Node) (selecting Set) {
	for _, b := range s {
		if b.Selects(n) {
			selecting = append(selecting, b)
		}
	}
	return selecting
}

// Names returns the names of the baselines.
func (s Set) Names() []string {
	names := make([]string, len(s))
	for i, b := range s {
		names[i] = b.Name
	}
	return names
}
