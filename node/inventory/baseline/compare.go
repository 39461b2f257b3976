// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"ferrite/internal/text/prose"
	"ferrite/node"
)

// State is how a node, or one component or setting of it, compares with a baseline.
type State string

// The states of a comparison.
const (
	Different State = "different"
	Unknown   State = "unknown" // it was not read, or the machine lacks it
	Pending   State = "pending" // a change has begun, or waits for a boot
	Equal     State = "equal"
)

// States lists the states, the worst first. A node has the worst state of its findings.
var States = []State{Different, Unknown, Pending, Equal}

// Subject is what a finding is about.
type Subject string

// The subjects of findings.
const (
	OfFirmware Subject = "firmware"
	OfSetting  Subject = "bios"
	OfNode     Subject = "node"
)

// Finding is a component or setting that is not known to be equal. It has nothing that only one machine has, so nodes share it.
type Finding struct {
	State   State   `json:"state"`
	Subject Subject `json:"subject"`
	Name    string  `json:"name"` // as in the baseline; "" = all of the subject
	Found   string  `json:"found"`
	Wanted  string  `json:"wanted"`
	Note    string  `json:"note"`
	Fixable bool    `json:"fixable"` // applying the baseline changes it
}

// StateOf returns the state of a node with these findings.
func StateOf(findings []Finding) State {
	worst := slices.Index(States, Equal)
	for _, f := range findings {
		worst = min(worst, slices.Index(States, f.State))
	}
	return States[worst]
}

// Conflict is the finding of a node that several baselines select. None of them is compared or applied.
func Conflict(selecting Set) Finding {
	return Finding{State: Unknown, Subject: OfNode, Note: "the baselines " + prose.And(selecting.Names()) + " select it; narrow their selectors"}
}

// Compare returns what is not known to be equal.
func (b *Baseline) Compare(r Reading) (findings []Finding) {
	byName := slices.Clone(r.Components)
	slices.SortStableFunc(byName, func(x, y Installed) int { return strings.Compare(x.Component, y.Component) })
	for _, c := range b.Firmware {
		findings = append(findings, c.compare(byName)...)
	}
	if len(b.BIOS) > 0 && len(r.Settings) == 0 {
		return append(findings, Finding{State: Unknown, Subject: OfSetting, Note: "no BIOS settings have been read"})
	}
	from := len(findings)
	for name, wanted := range b.unmet(r) {
		if f := compareSetting(name, wanted, r); f.State != Equal {
			findings = append(findings, f)
		}
	}
	slices.SortFunc(findings[from:], func(x, y Finding) int { return strings.Compare(x.Name, y.Name) })
	return findings
}

// unmet returns the wanted settings without those that are plainly equal. One walk is much cheaper than a search for each.
func (b *Baseline) unmet(r Reading) map[string]string {
	unmet, found := map[string]string{}, 0
	for i := range r.Settings {
		s := &r.Settings[i]
		wanted, named := b.BIOS[s.Name]
		if !named || i > 0 && r.Settings[i-1].Name == s.Name {
			continue
		}
		found++
		if _, staged := r.Pending[s.Name]; staged || s.Value != wanted || isSecret(*s) {
			unmet[s.Name] = wanted
		}
	}
	if found < len(b.BIOS) {
		return b.BIOS
	}
	return unmet
}

const onlyWhileOn = "; some BMCs need the machine on"

// candidates returns the components whose names begin like those that c means.
func (c Component) candidates(byName []Installed) []Installed {
	stem := strings.TrimSuffix(c.Component, "*")
	from := sort.Search(len(byName), func(i int) bool { return byName[i].Component >= stem })
	end := from
	for end < len(byName) && strings.HasPrefix(byName[end].Component, stem) {
		end++
	}
	return byName[from:end]
}

func (c Component) compare(byName []Installed) (findings []Finding) {
	base := Finding{Subject: OfFirmware, Name: strings.TrimSpace(c.Component + " " + c.Device), Wanted: strings.Join(append([]string{c.Version}, c.AlsoAccept...), " or ")}
	count := 0
	for _, i := range c.candidates(byName) {
		if !c.means(i) {
			continue
		}
		count++
		f := base
		f.State, f.Note = c.judge(i)
		f.Found, f.Fixable = i.Version, c.fixes(i)
		if f.State != Equal && !slices.Contains(findings, f) {
			findings = append(findings, f)
		}
	}
	base.State = Unknown
	switch {
	case count >= max(1, c.Count):
		return findings
	case len(byName) == 0:
		base.Note = "no versions have been read"
	case count == 0:
		base.Note = "the BMC does not list it" + onlyWhileOn
	default:
		base.Note = fmt.Sprintf("the BMC lists only %d of %d", count, c.Count)
	}
	return append(findings, base)
}

func (c Component) judge(i Installed) (_ State, note string) {
	switch {
	case i.Updating:
		return Pending, "an update has not ended"
	case i.Version == "":
		return Unknown, "the BMC shows no version"
	case i.Unconfirmed:
		return Unknown, "the last reading did not show it" + onlyWhileOn
	case c.accepts(i.Version):
		return Equal, ""
	case c.accepts(i.Staged):
		return Pending, i.Staged + " waits for its activation"
	case i.ReadOnly:
		return Different, "the BMC cannot update it"
	case c.URL == "":
		return Different, "the baseline has no image"
	default:
		return Different, ""
	}
}

// fixes reports whether applying the baseline flashes a component.
func (c Component) fixes(i Installed) bool {
	state, _ := c.judge(i)
	flashable := c.URL != "" && !i.ReadOnly
	return c.means(i) && state == Different && flashable
}

func compareSetting(name, wanted string, r Reading) Finding {
	f := Finding{State: Unknown, Subject: OfSetting, Name: name, Wanted: wanted}
	s, found := r.setting(name)
	switch {
	case !found:
		f.Note = "the BIOS has no such setting"
		return f
	case isSecret(s):
		f.Note = "a password cannot be read"
		return f
	}
	same := func(value string) bool {
		return value == wanted || s.Type == "Boolean" && strings.EqualFold(value, wanted)
	}
	next, staged := r.Pending[name]
	if !staged {
		next = s.Value
	}
	f.State, f.Found = Different, prose.Visible(s.Value)
	switch {
	case same(s.Value) && same(next):
		f.State = Equal
	case same(next):
		f.State, f.Note, f.Fixable = Pending, "it changes at the next boot", true
	case isSet(s.ReadOnly):
		f.Note = "it is read-only"
	case s.Type == "Enumeration" && len(s.Allowed) > 0 && !slices.Contains(s.Allowed, wanted):
		f.Note = fmt.Sprintf("the BIOS allows only %.200s", prose.Visible(prose.Or(s.Allowed)))
	case next != s.Value:
		f.Note, f.Fixable = "it becomes "+prose.Visible(next)+" at the next boot", true
	default:
		f.Fixable = true
	}
	return f
}

func isSecret(s node.BIOSSetting) bool {
	return s.Type == "Password" || strings.Contains(s.Value, node.Masked)
}

func isSet(flag *bool) bool { return flag != nil && *flag }
