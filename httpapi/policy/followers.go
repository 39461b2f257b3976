// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"slices"
	"strings"

	"ferrite/httpapi/policy/internal/oslo"
)

// follower ties one of Ferrite's own actions to those of Ironic's that show or do the same, so that it leads around no override.
type follower struct {
	gains []string // a caller who gets one of these from the files gets the action too
	needs []string // a caller who is refused one of these by the files is refused the action too
}

var (
	seeNodes    = []string{"node:list", "node:get"}
	changeNodes = []string{
		"node:set_power_state", "node:set_provision_state", "node:set_maintenance", "node:clear_maintenance", "node:delete",
		"node:update", "node:update_extra", "node:update_instance_info",
	}
	seeHardware = slices.Concat(seeNodes, []string{"node:bios:get", "node:firmware:get", "node:inventory:get"})
	seeRecords  = slices.Concat(seeHardware, fieldRules, []string{
		"node:history:get", "port:list", "portgroup:list", "volume:list", "volume:view_target_properties", "allocation:list",
		"runbook:list", "chassis:get", "deploy_template:get", "inspection_rule:get",
	})
)

// like returns the follower of one action about a node, which needs some more.
func like(action string, more ...string) follower {
	return follower{gains: []string{action}, needs: slices.Concat([]string{"node:get", action}, more)}
}

// followers has all of Ferrite's own actions.
var followers = map[string]follower{
	"node:console:read":     like("node:get_console"),
	"node:console:write":    like("node:get_console"),
	"node:sensors:get":      like("node:inventory:get"),
	"node:obstacles:get":    like("node:get_states"),
	"node:problems:get":     like("node:history:get", "node:get:last_error"),
	"node:event_log:get":    like("node:history:get"),
	"node:erasures:get":     {gains: []string{"node:history:get"}, needs: seeNodes}, // its route asks more of all but the former lessee
	"node:console:log":      {needs: []string{"node:get_console"}},                  // a recording has the output of former tenants
	"node:ramdisk_logs:get": {needs: slices.Concat(fieldRules, []string{"node:history:get", "node:inventory:get"})},
	"node:problems:update":  {needs: []string{"node:history:get", "node:set_maintenance"}},
	"node:event_log:clear":  {needs: []string{"node:history:get", "node:set_maintenance"}},
	"node:hardware:refresh": {needs: []string{"node:inventory:get", "node:set_provision_state"}},
	"node:release":          {needs: []string{"node:set_provision_state", "node:set_power_state"}},
	"node:set_bmc_password": {needs: []string{"node:update:driver_info"}},
	"node:vif:record":       {needs: []string{"node:vif:attach", "node:vif:detach"}},

	"node:enroll":        {needs: slices.Concat(seeNodes, []string{"node:create", "node:get:driver_info", "port:list"})},
	"baseline:get":       {needs: seeHardware},
	"baseline:apply":     {needs: seeHardware},
	"notifications:get":  {needs: seeRecords},
	"backup:get":         {needs: seeRecords},
	"cluster:get":        {needs: []string{"conductor:get"}},
	"cluster:get_nodes":  {needs: slices.Concat(seeNodes, fieldRules)},
	"doubt:get":          {needs: []string{"node:list"}},
	"teardown_limit:get": {needs: []string{"node:list"}},

	// Each request of a job passes its own rule.
	"bulk:get":    {gains: []string{"node:list"}, needs: []string{"node:list"}},
	"bulk:create": {gains: changeNodes, needs: []string{"node:list"}},
	"bulk:cancel": {gains: changeNodes, needs: []string{"node:list"}},

	"session":        {gains: seeNodes},
	"policy:explain": {gains: seeNodes},
	"policy:get":     {gains: []string{"conductor:get"}},
	"image:get":      {gains: []string{"node:set_provision_state"}},

	// Ironic has nothing like these.
	"node:console:write_through_shell": {},

	"image:create": {}, "image:delete": {}, "baseline:create": {}, "baseline:delete": {},
	"cluster:update": {}, "folder:compact": {}, "doubt:lift": {}, "teardown_limit:lift": {}, "secrets:manage": {},
	"token:create": {}, "token:get": {}, "token:delete": {}, "token:manage_all": {}, "token:confirm": {},
	"person:get": {}, "person:block": {}, "policy:explain_user": {}, "default": {},
}

func isOwn(action string) bool {
	_, found := followers[action]
	return found
}

// follow returns the override of one of Ferrite's own actions.
func (p *Policy) follow(r *Rule) override {
	gains := rulesNamed(followers[r.Name].gains)
	needs := rulesNamed(followers[r.Name].needs)
	aboutNode := resourceOf(r.Name) == "node" && r.Name != "node:enroll"
	aboutJob := strings.HasPrefix(r.Name, "bulk:")

	var o override
	for _, followed := range slices.Concat(gains, needs) {
		o.dependOn(p.overrides[followed].from...)
	}

	o.allows = func(q question) bool {
		if aboutJob && !q.inScope() {
			return false
		}

		asked := q
		if !aboutNode {
			asked = q.aboutScope()
		}

		byRow := p.row(r).grants(&q)
		gained := func(other *Rule) bool { return other.verdict(&asked) && !other.grants(&asked) }
		lacks := func(other *Rule) bool { return (!byRow || p.overridden(other)) && !other.verdict(&asked) }
		granted := byRow || slices.ContainsFunc(gains, gained) && !p.withholds(r, q.who)
		return granted && !slices.ContainsFunc(needs, lacks)
	}
	return o
}

// aboutScope returns the question about what a route without a node shows: all resources to the system scope, and some to a project.
func (q *question) aboutScope() question {
	if q.who.System {
		return question{who: q.who, reach: oslo.Every}
	}
	return question{who: q.who, reach: oslo.Some}
}

// withholds reports whether console_access keeps an action from the caller's role. A site's own roles count as members.
func (p *Policy) withholds(r *Rule, who Principal) bool {
	who.System = true
	if !who.Service {
		who.Role = max(who.Role, Member)
	}
	return p.rows[r] != nil && !p.rows[r].grants(&question{who: who})
}

func rulesNamed(names []string) (rules []*Rule) {
	for _, name := range names {
		rules = append(rules, Must(name))
	}
	return rules
}
