// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy/internal/oslo"
	"ferrite/internal/testkit/slow"
)

var seed = flag.Uint64("seed", 1, "of the rules and callers that are compared with oslo.policy")

const python = "/usr/bin/python3"

// trialSite and trialQuestion are the input of testdata/verdicts.py.
type trialSite struct {
	Rules                 map[string]any
	OldDefaults, AnyScope bool
	Questions             []trialQuestion

	flawed bool
}

type trialQuestion struct {
	Rule           string
	Caller, Target map[string]any

	token  Token
	target Target
}

// Sound rules get the same verdicts. Flawed ones never allow more.
func TestVerdictsAreThoseOfOsloPolicy(t *testing.T) {
	slow.Test(t, "runs Python")
	if exec.CommandContext(t.Context(), python, "-c", "import oslo_policy").Run() != nil {
		t.Skip("needs python3-oslo.policy")
	}

	g := generator{rand.New(rand.NewPCG(*seed, 0))}
	var sites []trialSite
	for i := range 90 {
		sites = append(sites, g.site(i%3 == 0))
	}

	equal := map[bool]int{}
	for i, verdicts := range askOslo(t, sites) {
		site := sites[i]
		p := site.policy(t)
		for j, x := range site.Questions {
			who := bound(p, x.token)
			rule := p.defined[x.Rule]
			got := (&question{who: who, target: x.target}).passes(rule)
			if got {
				require.True(t, (&question{who: who, reach: oslo.Some}).passes(rule), "some: %+v\n%q", x, site.Rules)
			} else {
				require.False(t, (&question{who: who, reach: oslo.Every}).passes(rule), "every: %+v\n%q", x, site.Rules)
			}

			mayBeStricter := site.flawed || x.token.System && x.target.Owner == ""
			if mayBeStricter && !got || site.flawed && verdicts[j] == nil {
				continue
			}
			require.Equal(t, &got, verdicts[j], "%+v\n%q", x, site.Rules)
			equal[got]++
		}
	}
	t.Log("equal verdicts:", equal)
	assert.Greater(t, min(equal[true], equal[false]), 3000)
}

func (s trialSite) policy(t *testing.T) *Policy {
	t.Helper()
	files := filesOf(s.Rules)
	files.OldDefaults, files.AnyScope = s.OldDefaults, s.AnyScope
	return mustNew(t, Settings{Files: files})
}

func askOslo(t *testing.T, sites []trialSite) (verdicts [][]*bool) {
	t.Helper()
	type registered struct {
		Name, Text, Former, Old string
		Scopes                  []string
	}
	var defaults []registered
	for name, text := range aliases {
		defaults = append(defaults, registered{Name: name, Text: text})
	}
	for action, text := range ironicDefaults() {
		r := registered{Name: prefix + action, Text: text, Former: prefix + cmp.Or(formerName[action], action), Old: oldDefault[action]}
		if needsSystemScope(action) {
			r.Scopes = []string{"system"}
		}
		defaults = append(defaults, r)
	}

	input, err := json.Marshal(map[string]any{"Defaults": defaults, "Sites": sites})
	require.NoError(t, err)
	c := exec.CommandContext(t.Context(), python, "-W", "ignore", "testdata/verdicts.py")
	c.Stdin = bytes.NewReader(input)
	c.Stderr = t.Output()
	output, err := c.Output()
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(output, &verdicts))
	return verdicts
}

type generator struct{ *rand.Rand }

func (g generator) pick(texts ...string) string { return texts[g.IntN(len(texts))] }

var (
	soundChecks = strings.Fields(`@ ! role:admin role:Member role:reader role:service role:ops roles:Ops roles:ops role:%(project_name)s
		system_scope:all system:all system_scope:None project_id:p1 project_id:None project_name:demo project_domain_id:default domain_id:None
		user_id:u1 user_id:%(user_id)s user_domain_id:other is_admin_project:True is_public_api:True is_public_api:False project_id:%(nothing)s
		project_id:%(node.owner)s project_id:%(node.lessee)s project_id:%(allocation.owner)s 'p1':%(node.owner)s None:%(node.owner)s
		"x-p2":x-%(node.lessee)s '5%':5%% 1:1 project_name:%(config.service_project_name)s rule:is_node_lessee rule:is_observer`)
	flawedChecks = strings.Fields(`admin rule:nowhere rule:second is_admin:True service_roles:service role:%d 'text' and not ( )`)
)

func (g generator) site(flawed bool) trialSite {
	s := trialSite{Rules: map[string]any{}, OldDefaults: g.IntN(2) == 0, AnyScope: g.IntN(2) == 0, flawed: flawed}
	checks := slices.Clone(soundChecks)
	if flawed {
		checks = append(checks, flawedChecks...)
	}

	names := []string{"first", g.pick("admin_api", "service_role", "default"), "second"}
	for _, action := range []string{g.pick("node:get", "node:update", "volume:get"), "node:set_power_state", "allocation:get", "chassis:get"} {
		names = append(names, prefix+action)
	}
	for _, name := range names {
		s.Rules[name] = g.rule(checks, 3)
		if g.IntN(8) == 0 {
			s.Rules[name] = [][]string{{g.pick(checks...), g.pick(checks...)}, {}, {g.pick(checks...)}}[g.IntN(4):]
		}
		checks = append(checks, "rule:"+name)
	}
	if s.Rules["default"] != nil {
		s.Rules[prefix+"chassis:get"] = "not rule:nowhere"
	}

	for _, action := range slices.Sorted(maps.Keys(ironicDefaults())) {
		s.Questions = append(s.Questions, g.question(prefix+action), g.question(g.pick(names...)))
	}
	return s
}

func (g generator) rule(checks []string, depth int) string {
	switch choice := g.IntN(7); {
	case depth == 0 || choice == 0:
		return g.pick(checks...)
	case choice == 1:
		return g.pick("not ", "NOT  ") + g.rule(checks, depth-1)
	case choice == 2:
		return g.pick("(", "( ") + g.rule(checks, depth) + g.pick(")", " )")
	default:
		return g.rule(checks, depth-1) + g.pick(" and ", " or ", "\tAnd ", " OR\n") + g.rule(checks, depth-1)
	}
}

func (g generator) question(rule string) trialQuestion {
	token := Token{
		Roles: g.pick("admin,manager,member,reader", "manager,member,reader", "member,reader", "reader", "service", "guest") +
			g.pick("", "", ",Ops", ",baremetal_admin", ",observer", ",demo"),
		UserID: g.pick("u1", "u2"), UserDomainID: g.pick("default", "other"), System: g.IntN(3) == 0, AdminProject: g.IntN(2) == 0,
	}
	if !token.System {
		token.ProjectID = g.pick("p1", "p2")
		token.ProjectName = g.pick("demo", "service")
		token.ProjectDomainID = g.pick("default", "other")
		token.ServiceProject = g.pick("", "service")
	}
	return newTrialQuestion(rule, token, Target{Owner: g.pick("", "p1", "p2"), Lessee: g.pick("", "p1", "p2")})
}

// newTrialQuestion gives the caller and the target the form that they have in Ironic.
func newTrialQuestion(rule string, token Token, target Target) trialQuestion {
	orNull := func(text string) any {
		if text == "" {
			return nil
		}
		return text
	}
	x := trialQuestion{Rule: rule, token: token, target: target, Target: map[string]any{}, Caller: map[string]any{
		"roles": strings.Split(token.Roles, ","), "user_id": token.UserID, "user_domain_id": token.UserDomainID,
		"project_id": orNull(token.ProjectID), "project_name": orNull(token.ProjectName), "project_domain_id": orNull(token.ProjectDomainID),
		"system_scope": nil, "domain_id": nil, "is_admin_project": token.AdminProject, "is_public_api": false,
	}}
	if token.System {
		x.Caller["system_scope"] = "all"
	}
	if token.ServiceProject != "" {
		x.Target["config.service_project_name"] = token.ServiceProject
	}

	kind := resourceOf(strings.TrimPrefix(rule, prefix))
	if kind != "" {
		x.Target[kind+".owner"] = orNull(target.Owner)
	}
	if kind == "node" && target.Lessee != "" {
		x.Target["node.lessee"] = target.Lessee
	}
	return x
}
