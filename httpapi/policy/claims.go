// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Claims are what an issuer has stated about a person, by name. A claim without an entry was not looked at, so it is unknown.
type Claims map[string]Claim

// Claim is what is known of one claim. Without values and marks, the issuer has not sent it.
type Claim struct {
	Values []string `json:",omitzero"`
	Gap    Gap      `json:",omitzero"`
	// StatedAt is set if the issuer has withheld the claim, and Values are those of this earlier sign-in.
	StatedAt time.Time `json:",omitzero"`
	Cut      bool      `json:",omitzero"` // there were more values than fit
}

// Gap says why a sign-in has brought no value of a claim.
type Gap string

// The gaps. The log stores them.
const (
	Unverified Gap = "unverified" // the issuer does not vouch for the value, so no rule on it is met
	TooLong    Gap = "too_long"   // the issuer has left the claim out
	Unanswered Gap = "unanswered" // the issuer's userinfo has failed
)

// Withheld reports whether the person may have values that the newest sign-in has not shown.
func (c Claim) Withheld() bool { return c.Gap == TooLong || c.Gap == Unanswered }

func (c Claim) complete() bool { return !c.Cut && (!c.Withheld() || !c.StatedAt.IsZero()) }

// After fills the withheld claims with the values of the sign-in before, which was at a time: unknown is not absent.
func (cs Claims) After(before Claims, at time.Time) Claims {
	all := maps.Clone(cs)
	for name, c := range cs {
		old, known := before[name]
		if !c.Withheld() || !known {
			continue
		}
		if !old.Withheld() {
			old.StatedAt = at
		}
		old.Gap = c.Gap
		all[name] = old
	}
	return all
}

// Since returns a copy without the values that earlier sign-ins have left, unless those were after a time.
func (cs Claims) Since(oldest time.Time) Claims {
	all := make(Claims, len(cs))
	for name, c := range cs {
		if c.Withheld() && !c.StatedAt.After(oldest) {
			c = Claim{Gap: c.Gap}
		}
		all[name] = c
	}
	return all
}

// sameValue compares addresses without regard to case. The equal length keeps out the letters of other scripts that fold to k or s.
func sameValue(claim, a, b string) bool {
	if claim == "email" || claim == "upn" {
		return len(a) == len(b) && strings.EqualFold(a, b)
	}
	return a == b
}

// verdict says how claims meet one condition of a grant, or all of them. The worst one counts.
type verdict int

const (
	met verdict = iota
	undecided
	failed
)

func (cs Claims) test(claim, value string) verdict {
	c, known := cs[claim]
	switch {
	case slices.ContainsFunc(c.Values, func(v string) bool { return sameValue(claim, v, value) }):
		return met
	case known && c.complete():
		return failed
	default:
		return undecided
	}
}

func (g *Grant) test(issuer string, cs Claims) (worst verdict) {
	if g.issuer != issuer || len(g.claims) == 0 {
		return failed
	}
	for claim, value := range g.claims {
		worst = max(worst, cs.test(claim, value))
	}
	return worst
}

// unmet returns the claims of a grant that have failed or are unknown.
func (g *Grant) unmet(cs Claims) (names []string) {
	for _, claim := range slices.Sorted(maps.Keys(g.claims)) {
		if cs.test(claim, g.claims[claim]) != met {
			names = append(names, claim)
		}
	}
	return names
}

// Match returns the value of Person.Matched. A grant that the claims leave undecided counts if it is among those that matched earlier.
func (gs *Grants) Match(issuer string, cs Claims, earlier []string) (keys []string) {
	for _, g := range gs.List {
		v := g.test(issuer, cs)
		stillCounts := v == undecided && slices.Contains(earlier, g.key)
		counts := v == met || stillCounts
		if counts && !slices.Contains(keys, g.key) {
			keys = append(keys, g.key)
		}
	}
	return keys
}

// Undecided returns the grants that only unknown claims keep from matching, and those claims.
func (gs *Grants) Undecided(issuer string, cs Claims) (keys, claims []string) {
	for _, g := range gs.List {
		if g.test(issuer, cs) == undecided {
			keys = append(keys, g.key)
			claims = append(claims, g.unmet(cs)...)
		}
	}
	return keys, distinct(claims)
}

// Misses returns the claims that explain best why no grant matches: the unmet ones of the grants that came closest, and those for which
// the issuer has given no usable value.
func (gs *Grants) Misses(issuer string, cs Claims) []string {
	byMet, most := map[int][]string{}, 0
	_, names := gs.Undecided(issuer, cs)
	for _, g := range gs.List {
		if g.issuer != issuer {
			continue
		}
		unmet := g.unmet(cs)
		count := len(g.claims) - len(unmet)
		byMet[count] = append(byMet[count], unmet...)
		most = max(most, count)
		for _, claim := range unmet {
			if cs[claim].Gap == Unverified {
				names = append(names, claim)
			}
		}
	}
	return distinct(append(names, byMet[most]...))
}

// ClaimNames returns the claims that the grants of an issuer name.
func (gs *Grants) ClaimNames(issuer string) (names []string) {
	for _, g := range gs.List {
		if g.issuer == issuer {
			names = slices.AppendSeq(names, maps.Keys(g.claims))
		}
	}
	return distinct(names)
}

// Trim returns the claims with all values that a grant names, and with others up to a number of bytes. Those let a new rule apply
// without a new sign-in.
func (gs *Grants) Trim(cs Claims, room int) Claims {
	const perValue = 3 // bytes of JSON
	all := Claims{}
	for _, name := range slices.Sorted(maps.Keys(cs)) {
		c := Claim{Gap: cs[name].Gap}
		for _, value := range cs[name].Values {
			if slices.Contains(c.Values, value) {
				continue
			}
			named := slices.ContainsFunc(gs.List, func(g Grant) bool { return sameValue(name, g.claims[name], value) })
			if !named && len(value)+perValue > room {
				c.Cut = true
				continue
			}
			room -= len(value) + perValue
			c.Values = append(c.Values, value)
		}
		all[name] = c
	}
	return all
}

// distinct sorts texts in place, and drops repeated ones.
func distinct(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}
