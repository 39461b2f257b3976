// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"cmp"

	"ferrite/httpapi/policy/internal/oslo"
)

// Allows reports whether p may perform the action on t.
func (r *Rule) Allows(p Principal, t Target) bool { return r.verdict(&question{who: p, target: t}) }

// AllowsSome reports whether there may be a resource on which p can perform the action. Each resource still needs Allows.
func (r *Rule) AllowsSome(p Principal) bool { return r.verdict(&question{who: p, reach: oslo.Some}) }

// AllowsAll reports whether p may perform the action on every resource, whoever owns or leases it.
func (r *Rule) AllowsAll(p Principal) bool { return r.verdict(&question{who: p, reach: oslo.Every}) }

// Positions are the three verdicts that a row has for a caller. A long list gets them once.
type Positions struct {
	project                   string
	always, asOwner, asLessee bool
}

// Positions returns the verdicts for p; nil = policy files may tell more cases apart.
func (r *Rule) Positions(p Principal) *Positions {
	if r.Overridden(p) {
		return nil
	}

	project := cmp.Or(p.Project, p.Home.Project)
	return &Positions{project, r.AllowsAll(p), r.Allows(p, Target{Owner: project}), r.Allows(p, Target{Lessee: project})}
}

// Allow picks the verdict for a resource.
func (v *Positions) Allow(t Target) bool {
	owns := v.asOwner && t.Owner == v.project
	leases := v.asLessee && t.Lessee == v.project
	return v.always || owns || leases
}

// verdict is where every decision about access is made (A1).
func (r *Rule) verdict(q *question) bool {
	if r.verdictInScope(q) {
		return true
	}
	return q.who.elevated() && r.verdictInScope(&question{who: q.who.atHome(), reach: q.reach, target: q.target})
}

func (r *Rule) verdictInScope(q *question) bool {
	p := q.who.policy
	switch {
	case !q.who.System && q.who.Project == "": // no rule may take it for the owner of what has none
		return false
	case p == nil:
		return r.grants(q)
	}

	if o, found := p.overrides[r]; found {
		return o.allows(*q)
	}
	return p.row(r).grants(q)
}

// grants applies the columns of a row.
func (r *Rule) grants(q *question) bool {
	p := &q.who
	has := func(least Role) bool { return least != None && p.Role >= least }
	if p.System {
		return has(r.System) || p.Service && r.Service >= SystemService
	}

	asOwner := has(r.Owner) || p.Service && r.Service >= OwnerService
	return asOwner && q.owns() || has(r.Lessee) && q.leases()
}

// row returns a row as the settings have left it.
func (p *Policy) row(r *Rule) *Rule {
	if p == nil {
		return r
	}
	return cmp.Or(p.rows[r], r)
}

// question is a caller, and the resources that it wants to act on.
type question struct {
	who    Principal
	reach  oslo.Reach
	target Target // zero unless the reach is oslo.One
}

func (q *question) owns() bool   { return q.isProject(q.target.Owner) }
func (q *question) leases() bool { return q.isProject(q.target.Lessee) }

func (q *question) isProject(id string) bool {
	return q.who.Project != "" && (q.who.Project == id || q.reach == oslo.Some)
}

// passes evaluates one of Ironic's rules.
func (q *question) passes(d *definition) bool {
	if d.systemOnly && !q.who.System {
		return false
	}
	return d.expr.Holds(&oslo.Question{
		Token: q.who.token.Value(), Kind: d.resource, Reach: q.reach, Owner: q.target.Owner, Lessee: q.target.Lessee,
	})
}
