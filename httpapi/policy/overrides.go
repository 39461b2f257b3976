// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"slices"
	"strings"
)

// override takes the place of a row that policy files have changed.
type override struct {
	allows func(question) bool
	from   []*definition // the changed rules that it asks
}

// Overridden reports whether policy files have changed the rule for p.
func (r *Rule) Overridden(p Principal) bool { return p.UnderFiles() && p.policy.overridden(r) }

func (p *Policy) overridden(r *Rule) bool { return p.overrides[r].allows != nil }

// fieldRules are those that node:get:filter_threshold skips.
var fieldRules = []string{"node:get:driver_info", "node:get:driver_internal_info", "node:get:last_error", "node:get:reservation"}

func (p *Policy) applyFiles() {
	p.defined = p.settings.Files.define()
	p.overrides = map[*Rule]override{}
	p.steps = map[string]*Rule{}

	for i := range Rules { // Ferrite's own come after those that they follow
		p.override(&Rules[i])
	}
	for name, d := range p.defined {
		p.asksUser = p.asksUser || strings.Contains(d.text, "user_id")
		if step, found := strings.CutPrefix(name, prefix+stepPrefix); found {
			p.steps[step] = &Rule{Name: stepPrefix + step}
			p.override(p.steps[step])
		}
	}
}

// override replaces a row if the files have changed any rule that it depends on.
func (p *Policy) override(r *Rule) {
	var o override
	if isOwn(r.Name) {
		o = p.follow(r)
	} else {
		o.allows = p.combine(r.Name, func(action string) *definition {
			d := p.defined[prefix+action]
			o.dependOn(d)
			return d
		})
	}

	if len(o.from) > 0 {
		p.overrides[r] = o
	}
}

func (o *override) dependOn(rules ...*definition) {
	for _, d := range rules {
		if d.source != "" && !slices.Contains(o.from, d) {
			o.from = append(o.from, d)
		}
	}
}

// combine returns the verdict on an action, for which Ironic's handlers may ask several rules.
func (p *Policy) combine(action string, rule func(action string) *definition) func(question) bool {
	main := rule(action)
	ownNodes := !p.settings.ReserveEnrollment

	switch {
	case isList(action):
		all := rule(action + "_all")
		return func(q question) bool {
			belongs := q.owns() || q.leases()
			return q.passes(all) || belongs && q.passes(main)
		}
	case slices.Contains(fieldRules, action):
		threshold := rule("node:get:filter_threshold")
		return func(q question) bool { return q.passes(threshold) || q.passes(main) }
	case action == "node:create" && ownNodes:
		own := rule("node:create:self_owned_node")
		return func(q question) bool { return q.passes(main) || q.inScope() && q.passes(own) }
	case action == "node:delete" && ownNodes:
		own := rule("node:delete:self_owned_node")
		return func(q question) bool { return q.passes(main) || q.passes(own) }
	case action == "runbook:create":
		return func(q question) bool { return q.inScope() && q.passes(main) }
	case action == "allocation:create":
		restricted := rule("allocation:create_restricted")
		return func(q question) bool {
			if q.inScope() {
				return q.passes(main) || q.passes(restricted)
			}
			return q.passes(main) && q.passes(restricted)
		}
	default:
		return func(q question) bool { return q.passes(main) }
	}
}

// inScope reports whether the resource is the caller's project's, or the caller has the system scope.
func (q *question) inScope() bool { return q.who.System || q.owns() }

// OwnsNewNodes reports whether p's project must be the owner of the nodes that p creates.
func (p Principal) OwnsNewNodes() bool {
	if p.System || !p.UnderFiles() {
		return !p.System
	}
	return !p.policy.settings.ReserveEnrollment && p.passes("node:create:self_owned_node")
}

// OwnsNewAllocations reports whether p's project becomes the owner of an allocation that names none. With the old defaults, that of an
// admin has no owner, and so may get any node.
func (p Principal) OwnsNewAllocations() bool {
	hasOldDefaults := p.UnderFiles() && p.policy.settings.Files.OldDefaults
	return !hasOldDefaults || !p.passes("allocation:create_pre_rbac") || !Must("allocation:create").AllowsAll(p)
}

func (p Principal) passes(action string) bool {
	return (&question{who: p}).passes(p.policy.defined[prefix+action])
}
