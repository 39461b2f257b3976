// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"maps"
	"slices"
)

// Reaction is how a BMC treats one command that changes something.
type Reaction string

// The reactions. Only Obeys and LosesAnswer carry the command out.
const (
	Obeys       Reaction = "obey"
	IsBusy      Reaction = "busy"    // 0xC0
	Declines    Reaction = "decline" // 0xD5
	TimesOut    Reaction = "timeout" // 0xC3
	Ignores     Reaction = "ignore"  // says that it has done it
	StaysSilent Reaction = "silence"
	LosesAnswer Reaction = "lose-answer"
)

var reactionCodes = map[Reaction]byte{Obeys: ok, IsBusy: ccBusy, Declines: ccState, TimesOut: ccTimeout, Ignores: ok, StaysSilent: ok, LosesAnswer: ok}

// Reactions lists them all.
func Reactions() []Reaction { return slices.Sorted(maps.Keys(reactionCodes)) }

// script is the reactions of a BMC to its next commands.
type script struct {
	reactions []Reaction
	met       int // packets of commands since it was set
}

func validReactions(all []Reaction) error {
	for _, r := range all {
		if _, known := reactionCodes[r]; !known {
			return fmt.Errorf("reactions holds %q: wanted some of %v", r, Reactions())
		}
	}
	return nil
}

// SetReactions makes the BMC treat the commands that change something in these ways, one after the other and then from the start.
// Readings are not affected. Without any, it obeys again.
func (b *BMC) SetReactions(all ...Reaction) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.trouble.script = script{reactions: slices.Clone(all)}
}

// Reacted counts the packets that have met a reaction since SetReactions.
func (b *BMC) Reacted() int { b.mu.Lock(); defer b.mu.Unlock(); return b.trouble.script.met }

// react is execute under the BMC's script.
func (b *BMC) react(s *session, netfn, cmd byte, d, out []byte) (cc byte, n int) {
	script := &b.trouble.script
	if s == nil || len(script.reactions) == 0 || !mutating(netfn, cmd) {
		return b.execute(s, netfn, cmd, d, out)
	}
	r := script.reactions[script.met%len(script.reactions)]
	script.met++
	if cc = reactionCodes[r]; r == Obeys || r == LosesAnswer {
		cc, n = b.execute(s, netfn, cmd, d, out)
	}
	b.silent = b.silent || r == StaysSilent || r == LosesAnswer
	return cc, n
}
