// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func filesOf(rules map[string]any) Files {
	f := Files{Entries: map[string]Entry{}}
	for name, value := range rules {
		f.Entries[name] = Entry{File: "policy.yaml", Value: value}
	}
	return f
}

func mustNew(t *testing.T, s Settings) *Policy {
	t.Helper()
	p, err := New(s)
	require.NoError(t, err)
	return p
}

func bound(p *Policy, token Token) Principal {
	return p.Bind(Principal{System: token.System, Project: token.ProjectID}.WithRoles(strings.Split(token.Roles, ",")...), &token)
}

var leased = Target{Owner: "owner", Lessee: "lessee"}

func may(p *Policy, persona, action string) bool {
	who, _ := p.Persona(persona)
	return Must(action).Allows(who, leased)
}

// The second file sends nearly every verdict through the expressions.
func TestFilesThatChangeNothingKeepEveryVerdict(t *testing.T) {
	for _, rules := range []map[string]any{{"unused": "@"}, {"service_role": aliases["service_role"]}} {
		p := mustNew(t, Settings{Files: filesOf(rules)})
		for _, role := range []string{"guest", "reader", "member", "manager", "admin", "service"} {
			for _, scope := range []string{"system", "owner", "lessee", "other"} {
				who, _ := p.Persona(role + "@" + scope)
				plain, _ := ParsePersona(role + "@" + scope)
				for i := range Rules {
					r := &Rules[i]
					target := leased
					if r.Lessee == None && resourceOf(r.Name) != "node" {
						target.Lessee = ""
					}
					if v := r.Positions(who); v != nil {
						assert.Equal(t, r.Allows(who, target), v.Allow(target), r.Name)
					}

					widerInIronic := isList(r.Name) && role == "service" || r.Name == "volume:view_target_properties" && scope == "other"
					if !widerInIronic || !r.Overridden(who) {
						assert.Equal(t, r.Allows(plain, target), r.Allows(who, target), "%s: %s@%s with %v", r.Name, role, scope, rules)
					}
				}
			}
		}
	}
}

func TestOverrides(t *testing.T) {
	for _, c := range []struct {
		rule, text       string
		persona          string
		allowed, refused string
	}{
		{"node:set_power_state", "role:admin", "member@lessee", "node:get", "node:set_power_state node:set_boot_mode"},
		{"node:set_power_state", "role:ops", "ops,reader@lessee", "node:set_power_state", "node:release"},
		{"node:list_all", "role:admin", "admin@other", "node:list", "node:get node:get:driver_info port:list notifications:get"},
		{"node:list", "@", "guest@other", "session", "node:list"},
		{"node:get", "role:ops", "ops@other", "node:get node:get:driver_info node:sensors:get session", "node:list backup:get"},
		{"node:get", "role:ops", "admin@system", "node:list cluster:update", "node:get node:get:driver_info backup:get"},
		{"node:get:driver_info", "!", "reader@system", "node:get:driver_info", ""},
		{"node:get:driver_info", "!", "admin@owner", "node:get", "node:get:driver_info node:ramdisk_logs:get"},
		{"node:update", "role:ops", "ops@other", "node:update:owner", "node:update:shard node:update_extra"},
		{"node:update", "rule:is_admin", "member@owner", "node:update:name", "node:update"},
		{"node:update", "rule:baremetal:node:update:name", "member@owner", "node:update:name node:update:owner", ""},
		{"node:get_console", "rule:is_node_lessee", "member@lessee", "node:console:read node:console:write", "node:console:log"},
		{"node:get_console", "rule:is_node_lessee", "admin@system", "", "node:console:read node:console:write node:console:log"},
		{"node:delete", "!", "admin@owner", "node:delete", ""},
		{"node:delete:self_owned_node", "!", "admin@owner", "node:create", "node:delete"},
		{"node:create:self_owned_node", "@", "admin@other", "", "node:create"},
		{"allocation:create", "@", "admin@other", "", "allocation:create"},
		{"runbook:create", "@", "admin@other", "", "runbook:create"},
		{"chassis:get", "@", "admin@owner", "", "chassis:get"},
		{"default", "@", "member@system", "", "default"},
	} {
		p := mustNew(t, Settings{Files: filesOf(map[string]any{prefix + c.rule: c.text, "default": "@"})})
		for action := range strings.FieldsSeq(c.allowed) {
			assert.True(t, may(p, c.persona, action), "%s: %+v", action, c)
		}
		for action := range strings.FieldsSeq(c.refused) {
			assert.False(t, may(p, c.persona, action), "%s: %+v", action, c)
		}
	}
}

func TestSettingsStillRestrictUnderFiles(t *testing.T) {
	files := filesOf(map[string]any{prefix + "node:get_console": "@", prefix + "node:delete:self_owned_node": "@"})
	p := mustNew(t, Settings{Files: files, ConsoleAccess: []string{"member:read"}, ReserveEnrollment: true})

	assert.True(t, may(p, "member@lessee", "node:console:read"))
	assert.False(t, may(p, "member@lessee", "node:console:write"))
	assert.False(t, may(p, "member@owner", "node:console:write"))
	assert.False(t, may(p, "admin@owner", "node:delete"))
}

func TestWhatCannotBeEvaluatedDeniesAndIsNamed(t *testing.T) {
	chain := func(length int, format string) map[string]any {
		rules := map[string]any{"x": "rule:r0", fmt.Sprint("r", length): "@"}
		for i := range length {
			rules[fmt.Sprint("r", i)] = fmt.Sprintf(format, i+1)
		}
		return rules
	}
	for _, c := range []struct {
		rules   map[string]any
		cause   string
		serious bool
	}{
		{map[string]any{"x": "http://ann:hunter2@127.0.0.1/"}, "asks no server", true},
		{map[string]any{"x": "service_roles:service"}, "X-Service-Token", true},
		{map[string]any{"x": "role:admin or"}, "it ends where", true},
		{map[string]any{"x": " "}, "it ends where", true},
		{map[string]any{"x": "(role:admin"}, "closing parenthesis", true},
		{map[string]any{"x": "role: admin"}, `"admin" where`, true},
		{map[string]any{"x": "admin"}, "is no check", true},
		{map[string]any{"x": "project_id:%(node.owner)"}, "where", true},
		{map[string]any{"x": "role:%s"}, "substitution", true},
		{map[string]any{"x": nil}, "neither a text", true},
		{map[string]any{"x": "@ or rule:y", "y": "not rule:x"}, "circle", true},
		{map[string]any{"x": "rule:y", "default": "rule:z"}, "circle", true},
		{map[string]any{"x": strings.Repeat("(", 5000) + "@" + strings.Repeat(")", 5000)}, "levels deep", true},
		{map[string]any{"x": strings.Repeat("@ or ", 5000) + "@"}, "parts or", true},
		{chain(100, "rule:r%d"), "levels deep", true},
		{chain(100, "rule:r%[1]d and rule:r%[1]d"), "parts or", true},
		{map[string]any{"x": "rule:y"}, `"y" is not defined`, false},
		{map[string]any{"x": "is_admin:True"}, "no attribute", false},
	} {
		c.rules[prefix+"node:validate"] = "rule:x"
		c.rules[prefix+"node:inject_nmi"] = "not rule:x"
		files := filesOf(c.rules)
		p := mustNew(t, Settings{Files: files})
		assert.False(t, may(p, "admin@system", "node:validate"), c.cause)
		assert.False(t, may(p, "admin@system", "node:inject_nmi"), c.cause)

		findings := files.Findings()
		i := slices.IndexFunc(findings, func(f Finding) bool { return strings.HasPrefix(f.Text, `policy.yaml: the rule "x" `) })
		require.GreaterOrEqual(t, i, 0, c.cause)
		assert.Contains(t, findings[i].Text, c.cause)
		assert.Equal(t, c.serious, findings[i].Serious, c.cause)
		assert.NotContains(t, fmt.Sprint(findings, p.Changes()), "hunter2")
	}
}

func TestRulesWithoutTheirEffectAreNamed(t *testing.T) {
	for name, want := range map[string]string{
		"show_password":                    "masks these secrets",
		"baremetal:node:set_power":         "no such action",
		"node:get":                         "no such action",
		"baremetal:driver:ipa_lookup":      "api.enable_ramdisk_endpoints",
		"baremetal:cluster:update":         "one of Ferrite's own",
		"baremetal:node:bios:get":          "cannot download a backup",
		"baremetal:node:update":            "baremetal:node:update:owner",
		"baremetal:step:execute:bios.wipe": "[]",
	} {
		files := filesOf(map[string]any{name: "rule:is_admin", "is_admin": "role:ops", "baremetal:node:ipa_heartbeat": "rule:public_api"})
		assert.Contains(t, fmt.Sprint(files.Findings()), want)
	}
}

func TestCallersOfWhomLittleIsKnown(t *testing.T) {
	allows := func(text string, who Principal, token *Token) bool {
		p := mustNew(t, Settings{Files: filesOf(map[string]any{prefix + "node:get": text})})
		return Must("node:get").Allows(p.Bind(who, token), Target{})
	}
	assert.False(t, allows("@", Principal{Role: Admin}, &Token{Roles: "admin"}), "no scope")
	assert.False(t, allows("rule:is_node_owner", SystemAdmin(), &Token{System: true}), "no project and no owner")

	// The creator of a job from before the files has no token.
	assert.True(t, allows("role:member and system_scope:all", SystemAdmin(), nil))
	assert.False(t, allows("not role:trainee", SystemAdmin(), nil))
	assert.False(t, allows("not user_id:u1", SystemAdmin(), nil))
}

func TestDigestCoversOnlyTheRules(t *testing.T) {
	one := filesOf(map[string]any{"a": "@"})
	assert.Equal(t, one.Digest(), Files{Entries: map[string]Entry{"a": {File: "other", Value: "@"}}}.Digest())
	assert.NotEqual(t, one.Digest(), filesOf(map[string]any{"a": "!"}).Digest())
	assert.NotEqual(t, one.Digest(), Files{Entries: one.Entries, OldDefaults: true}.Digest())
	assert.Equal(t, BuiltIn, Files{Paths: []string{"empty"}}.Digest())
}

// A row that is no follower would be taken for one of Ironic's, and so ignore the overrides of what it shows.
func TestEachOwnRuleSaysWhatItFollows(t *testing.T) {
	first := slices.IndexFunc(Rules, func(r Rule) bool { return r.Name == ConsoleRead.Name })
	for i, r := range Rules {
		assert.Equal(t, i >= first, isOwn(r.Name), r.Name)
	}
	assert.Len(t, ironicDefaults(), 122, "the number of Ironic's actions")
}

func TestAChangeSaysWhetherItWidensOrNarrowsAnOwnRule(t *testing.T) {
	const power = prefix + "node:set_power_state"
	p := mustNew(t, Settings{Files: filesOf(map[string]any{power: "role:admin"})})
	shown := map[string]string{}
	for _, c := range p.Changes() {
		shown[c.Name] = c.Rule
	}

	assert.True(t, may(p, "member@system", "bulk:create"))
	assert.Equal(t, "its usual roles, and callers whom the files add to "+power+"; each request of a job must also pass its own rule",
		shown[prefix+"bulk:create"])
	assert.Equal(t, "its usual roles, but no caller who is refused "+power, shown[prefix+"node:release"])
}
