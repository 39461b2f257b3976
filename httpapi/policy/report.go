// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"ferrite/httpapi/policy/internal/oslo"
)

// Finding is something in a policy file that does not work as it is written.
type Finding struct {
	Text    string `json:"text"`
	Serious bool   `json:"serious"` // it fails "ferrite config check"
}

// Findings reviews the rules of the files.
func (f Files) Findings() (all []Finding) {
	p := &Policy{settings: Settings{Files: f}}
	p.applyFiles()

	used := map[string]bool{OperatorRule: true}
	for action := range ironicDefaults() {
		used[prefix+action] = true
	}
	for _, e := range f.Entries {
		for _, name := range e.parse().References() {
			used[name] = true
		}
	}

	for _, name := range slices.Sorted(maps.Keys(f.Entries)) {
		for _, found := range p.defined[name].review(used[name]) {
			found.Text = fmt.Sprintf("%s: the rule %.80q %s", f.Entries[name].File, name, found.Text)
			all = append(all, found)
		}
	}
	return slices.Concat(all, f.reviewHeirs(), p.reviewBackups())
}

// reviewHeirs names the actions on which releases of oslo.policy disagree: older ones pass on every override of a former name.
func (f Files) reviewHeirs() []Finding {
	var heirs []string
	for _, action := range slices.Sorted(maps.Keys(formerName)) {
		_, hasOwn := f.Entries[prefix+action]
		if !hasOwn && f.Entries[prefix+formerName[action]].isOldDefault(action) {
			heirs = append(heirs, prefix+action)
		}
	}
	if heirs == nil {
		return nil
	}
	return []Finding{{Text: "the policy files only repeat the old default for the former names of these rules, which therefore keep " +
		"their defaults; to change them, give each a line: " + strings.Join(heirs, ", ")}}
}

// review returns the findings about one rule, as predicates.
func (d *definition) review(used bool) (all []Finding) {
	for _, flaw := range d.expr.Flaws() {
		text := "has a part that cannot be evaluated, and that part allows nobody: " + flaw.Cause + "; correct or remove it"
		all = append(all, Finding{Text: text, Serious: !flaw.Inert})
	}

	action := strings.TrimPrefix(d.name, prefix)
	showsSecrets := d.name == "show_password" || d.name == "show_instance_secrets"
	looksLikeAction := strings.Contains(d.name, ":") && !strings.HasPrefix(d.name, prefix+stepPrefix)
	agent := &oslo.Question{Token: Token{Public: true, AdminProject: true}}

	switch {
	case showsSecrets && d.text != "!":
		return append(all, Finding{Text: "has no effect: Ferrite masks these secrets for every caller"})
	case slices.Contains(agentActions, action) && !d.expr.Holds(agent):
		text := "is not enforced: agents are known by their own tokens; to close their routes, set api.enable_ramdisk_endpoints to false"
		return append(all, Finding{Text: text, Serious: true})
	case action != d.name && isOwn(action):
		text := "is not enforced: it is one of Ferrite's own; override the rules that it follows (docs/reference/policy.md)"
		return append(all, Finding{Text: text, Serious: true})
	case looksLikeAction && !used:
		return append(all, Finding{Text: "has no effect: Ironic has no such action; correct its name, or remove it"})
	default:
		return all
	}
}

// reviewBackups warns before a site's regular backups begin to fail.
func (p *Policy) reviewBackups() []Finding {
	admin, _ := p.Persona("admin@system")
	for _, r := range rulesNamed(followers["backup:get"].needs) {
		if !r.AllowsAll(admin) {
			return []Finding{{Text: "the policy files refuse " + prefix + r.Name + " to a system admin without further roles, who then " +
				"cannot download a backup either: give the account that makes backups the roles that read all records"}}
		}
	}
	return nil
}

// Change is a rule that differs from the table.
type Change struct {
	Name   string `json:"name"`
	Rule   string `json:"rule"`
	Source string `json:"source"`
}

// remoteCheck matches a check whose URL may hold a secret.
var remoteCheck = regexp.MustCompile(`\b(https?):\S+`)

// Changes returns the rules that the files define or affect, and then the rows that settings have changed.
func (p *Policy) Changes() []Change {
	all := []Change{}
	for _, name := range slices.Sorted(maps.Keys(p.defined)) {
		if d := p.defined[name]; d.source != "" {
			all = append(all, Change{Name: name, Rule: remoteCheck.ReplaceAllString(d.text, "$1:..."), Source: d.source})
		}
	}

	for i := range Rules {
		r := &Rules[i]
		if isOwn(r.Name) && p.overridden(r) {
			all = append(all, Change{Name: prefix + r.Name, Rule: p.followed(r), Source: "Ferrite"})
		}
		if row := p.rows[r]; row != nil {
			all = append(all, Change{Name: prefix + r.Name, Rule: row.leastRoles(), Source: "the settings"})
		}
	}
	return all
}

// followed says how the files change one of Ferrite's own rules. Some of Ironic's rules can only widen it, and some only narrow it.
func (p *Policy) followed(r *Rule) string {
	changed := func(actions []string) string {
		var o override
		for _, other := range rulesNamed(actions) {
			o.dependOn(p.overrides[other].from...)
		}
		return o.names()
	}

	text := "its usual roles"
	if names := changed(followers[r.Name].gains); names != "" {
		text += ", and callers whom the files add to " + names
	}
	if names := changed(followers[r.Name].needs); names != "" {
		text += ", but no caller who is refused " + names
	}
	if r.Name == "bulk:create" {
		text += "; each request of a job must also pass its own rule"
	}
	return text
}

func (o override) names() string {
	var names []string
	for _, d := range o.from {
		names = append(names, d.name)
	}
	return strings.Join(names, ", ")
}

// Needs says what the rule asks of p.
func (r *Rule) Needs(p Principal) string {
	if !r.Overridden(p) {
		return p.policy.row(r).leastRoles()
	}

	o := p.policy.overrides[r]
	text := "a role that the site's policy accepts for " + o.names()
	switch {
	case isOwn(r.Name) && followers[r.Name].gains == nil:
		return r.leastRoles() + ", and also " + text
	case o.from[0].systemOnly:
		return text + ", in the system scope"
	default:
		return text
	}
}

// Advice names the roles that a refused person can ask for. Unlike Needs, it leaves out the role of services.
func (r *Rule) Advice(p Principal) string {
	if r.Overridden(p) {
		return r.Needs(p)
	}
	return p.policy.row(r).rolesOfPeople()
}
