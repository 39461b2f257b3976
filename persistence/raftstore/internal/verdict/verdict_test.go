// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package verdict

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// parse reads members like "A*!": the letter is what it has measured, "-" nothing; * leads, n has no vote, ! does not match its own digest,
// b is busy and r was replaced lately. They are named 1, 2, 3 and so on.
func parse(text string) (all []Member) {
	for i, word := range strings.Fields(text) {
		has := func(flag string) bool { return strings.Contains(word[1:], flag) }
		m := Member{Name: string(rune('1' + i)), Voter: !has("n"), Leader: has("*"), Mismatch: has("!"), Busy: has("b"), Replaced: has("r")}
		if word[0] != '-' {
			m.Measured = &Digest{Sum: uint64(word[0])}
		}
		all = append(all, m)
	}
	return all
}

func TestJudge(t *testing.T) { // L9
	for _, c := range []struct{ what, members, want string }{
		{"a follower differs", "A* A B", "confirmed confirmed replace"},
		{"the leader differs", "A A B*!", "confirmed confirmed replace"},
		{"all running digests are wrong", "A*! A! A!", "confirmed confirmed confirmed"},
		{"all differ", "A* B C", "disputed disputed disputed"},
		{"one at a time, the leader first", "A A B A C*", "confirmed confirmed disputed confirmed replace"},
		{"no copy comes from a leader that differs", "A A B A C*r", "confirmed confirmed disputed confirmed disputed"},
		{"not twice in a row", "A* A Br", "confirmed confirmed disputed"},
		{"not while a voter is away", "A* A A B -b", "confirmed confirmed confirmed disputed -"},
		{"not while another one is repaired", "A* A B Anb", "confirmed confirmed disputed confirmed"},
		{"a member without a vote may be away", "A* A B -nb", "confirmed confirmed replace -"},
		{"the voter of a pair is no majority", "A* Bn", "disputed disputed"},
		{"one of a pair knows that it is wrong", "A* Bn!", "disputed rebuild"},
		{"only one rebuilds", "A*! B! C!", "rebuild disputed disputed"},
		{"a lone member", "A*!", "rebuild"},
		{"members without a vote are no majority", "A* B C Cn Cn", "disputed disputed disputed disputed disputed"},
		{"half are no majority", "A* A B Bn", "disputed disputed disputed disputed"},
	} {
		members := parse(c.members)
		orders := Judge(members)
		var got []string
		for _, m := range members {
			if order, ok := orders[m.Name]; ok {
				got = append(got, string(order))
			} else {
				got = append(got, "-")
			}
		}
		require.Equal(t, c.want, strings.Join(got, " "), c.what)
	}
}

func TestSuspectComparesAtOneRevision(t *testing.T) {
	ahead := Member{Running: map[uint64]Digest{1023: {1, 1}, 2047: {2, 2}, 2100: {3, 3}}}
	require.False(t, Suspect([]Member{ahead, {Running: map[uint64]Digest{1023: {1, 1}, 2047: {2, 2}, 2099: {9, 9}}}}))
	require.True(t, Suspect([]Member{ahead, {}, {Running: map[uint64]Digest{1023: {1, 1}, 2047: {9, 9}, 2099: {3, 3}}}}))
	require.False(t, Suspect([]Member{ahead, {Running: map[uint64]Digest{5: {9, 9}}}}), "it is too far behind to be compared")
	require.True(t, Suspect([]Member{{Mismatch: true}}))
}
