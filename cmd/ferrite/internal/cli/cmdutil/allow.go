// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"ferrite/internal/text/prose"
)

// Risk is something that a command refuses unless its user accepts it with --allow.
type Risk struct {
	Word  string
	Usage string
}

// Allow adds a word to the flag --allow, and the flag itself with the first word.
func Allow(f *pflag.FlagSet, accepted *bool, risk Risk) {
	if f.Lookup("allow") == nil {
		f.Var(allowed{}, "allow", "accept the risk that a `word` names; separate several by commas")
	}
	flag := f.Lookup("allow")
	flag.Value.(allowed)[risk.Word] = accepted
	flag.Usage += "\n  " + risk.Word + ": " + risk.Usage
}

// AllowWords returns the words that a flag takes; nil = Allow has not made it.
func AllowWords(flag *pflag.Flag) []string {
	words, _ := flag.Value.(allowed)
	return slices.Sorted(maps.Keys(words))
}

// allowed is the value of --allow: by word, whether the risk is accepted.
type allowed map[string]*bool

func (allowed) String() string { return "" }
func (allowed) Type() string   { return "strings" }

func (a allowed) Set(text string) error {
	for word := range strings.SplitSeq(text, ",") {
		accepted := a[strings.TrimSpace(word)]
		if accepted == nil {
			return fmt.Errorf("wanted %s", prose.Or(slices.Sorted(maps.Keys(a))))
		}
		*accepted = true
	}
	return nil
}
