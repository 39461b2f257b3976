// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"strings"
	"unique"

	"ferrite/httpapi/policy/internal/oslo"
)

// Token is what the rules of policy files can ask about a caller from Keystone.
type Token = oslo.Token

// Settings are all that a site can change about the table.
type Settings struct {
	ConsoleAccess     []string
	ReserveEnrollment bool // projects do not create or delete their own nodes
	Files             Files
}

// Policy is the table with a site's changes. It applies to the principals that it has bound.
type Policy struct {
	settings Settings
	digest   string          // of its files
	rows     map[*Rule]*Rule // those that settings have changed

	// These are empty without policy files.
	defined   map[string]*definition
	overrides map[*Rule]override
	steps     map[string]*Rule // by INTERFACE.STEP
	asksUser  bool             // a rule may look at the user's ID
}

// New returns a site's policy. Flaws in the rules of its files are no error: they deny, and Findings names them.
func New(s Settings) (*Policy, error) {
	rows, err := consoleRows(s.ConsoleAccess)
	if err != nil {
		return nil, err
	}

	p := &Policy{settings: s, digest: s.Files.Digest(), rows: rows}
	if s.ReserveEnrollment {
		p.reserveEnrollment()
	}
	if !s.Files.Empty() {
		p.applyFiles()
	}
	return p, nil
}

func (p *Policy) reserveEnrollment() {
	for _, base := range []*Rule{Must("node:create"), Must("node:delete")} {
		rule := *base
		rule.Owner = None
		rule.Service = min(rule.Service, SystemService)
		p.rows[base] = &rule
	}
}

// HasFiles reports whether verdicts depend on the callers' tokens.
func (p *Policy) HasFiles() bool { return p != nil && p.defined != nil }

// Files returns the files that the policy was made from.
func (p *Policy) Files() Files { return p.settings.Files }

// Governs reports whether a principal was bound under the same rules of policy files.
func (p *Policy) Governs(who Principal) bool {
	if !who.UnderFiles() {
		return !p.HasFiles()
	}
	return who.policy.digest == p.digest
}

// Bind puts a principal under the policy. Without its token, a rule denies if it asks for more than the principal shows.
func (p *Policy) Bind(who Principal, token *Token) Principal {
	if p.HasFiles() {
		who.token = unique.Make(p.relevant(who, token))
	} else if len(p.rows) == 0 {
		return who
	}
	who.policy = p
	return who
}

func (p *Policy) relevant(who Principal, token *Token) Token {
	if token == nil {
		return Token{Roles: who.roleList(), System: who.System, ProjectID: who.Project, Partial: true}
	}

	kept := *token
	if !p.asksUser { // users with the same roles then share caches and watches
		kept.UserID = ""
	}
	return kept
}

// Persona is ParsePersona for a bound principal. With policy files, the role may be any, or several with commas between them.
func (p *Policy) Persona(text string) (Principal, bool) {
	who, ok := ParsePersona(text)
	if !p.HasFiles() {
		return p.Bind(who, nil), ok
	}

	roles, scope, _ := strings.Cut(text, "@")
	who = who.WithRoles(strings.Split(roles, ",")...)
	token := Token{Roles: roles + "," + who.roleList(), System: who.System, ProjectID: who.Project, AdminProject: true}
	return p.Bind(who, &token), roles != "" && scope != ""
}

// roleList returns the value of Token.Roles, with the roles that Keystone implies by default.
func (p Principal) roleList() string {
	list := strings.Join(roleNames[Reader:p.Role+1], ",")
	if p.Service {
		list += ",service"
	}
	return list
}

// UnderFiles reports whether policy files apply to p.
func (p Principal) UnderFiles() bool { return p.policy.HasFiles() }

// Key is equal for principals that get the same verdicts from one conductor, also across its reloads.
func (p Principal) Key() string {
	key := fmt.Sprintf("%d %t %t %q %q", p.Role, p.Service, p.System, p.Project, p.Home)
	if p.UnderFiles() {
		key += fmt.Sprintf("%s %#v", p.policy.digest, p.token.Value())
	}
	return key
}

// StepRule returns the rule that policy files have for a step; nil = there is none.
func (p Principal) StepRule(iface, step string) *Rule {
	if !p.UnderFiles() {
		return nil
	}
	return p.policy.steps[iface+"."+step]
}
