// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// runbooks are found by their names, too.
var runbooks = &resource[inventory.Runbook]{
	path: "runbooks", param: "{runbook}", rulePrefix: "runbook", ident: "runbook_ident", since: 92, old: notAllowed,
	table: wire.Runbooks, rules: inventory.RunbookRules,
	check: func(r *request, _ map[string]any, x *inventory.Runbook) error {
		if r.minor() < 112 { // nodes are chosen by the name
			return wire.CheckTrait(x.Name)
		}
		if !wire.IsName(x.Name) || wire.IsUUID(x.Name) {
			return invalid("Schema error for runbook: name: wanted 1 to 255 of A-Z a-z 0-9 - . _ ~ and no UUID, found '%s'", x.Name)
		}
		return nil
	},
	settle: settleRunbookOwner,
	args:   []string{"project"},
	keep: func(r *request, l *listing[inventory.Runbook]) error {
		if project, _ := r.arg("project"); project != "" {
			l.keep = append(l.keep, func(x *inventory.Runbook) bool { return x.Public || x.PlacedOwner == project })
		}
		return nil
	},
	find: byName[inventory.Runbook]("runbook/"),
}

// settleRunbookOwner guards a change of the owner, and clears the owner of a runbook that becomes public.
func settleRunbookOwner(r *request, old, want *inventory.Runbook) ([]string, error) {
	switch {
	case want.PlacedOwner != old.PlacedOwner:
		err := r.require(policy.Must("runbook:update:owner"), policy.Target{Owner: old.PlacedOwner})
		if err == nil && want.Public && want.PlacedOwner != "" {
			err = invalid("Runbook %s cannot be public and have an owner: set public to false, or leave owner out.", old.Name)
		}
		return nil, err
	case want.Public && !old.Public:
		want.PlacedOwner = ""
		return []string{"owner"}, nil
	default:
		return nil, nil
	}
}

func runbookTraitRoutes() []route {
	return []route{{
		method: get, path: "/runbooks/{runbook}/traits", since: 112, rule: policy.Must("runbook:get"), handle: listRunbookTraits,
		doc: openapi.OK("List traits", openapi.Object("traits!", "array of string")),
	}, {
		method: put, path: "/runbooks/{runbook}/traits", since: 112, rule: policy.Must("runbook:update"), handle: setRunbookTraits, target: runbooks.target,
		doc: openapi.NoContent("Replace all traits", openapi.Object("traits!", "array of string")),
	}, {
		method: del, path: "/runbooks/{runbook}/traits", since: 112, rule: policy.Must("runbook:update"), handle: clearRunbookTraits, target: runbooks.target,
		doc: openapi.NoContent("Remove all traits", nil),
	}, {
		method: put, path: "/runbooks/{runbook}/traits/{trait}", since: 112, rule: policy.Must("runbook:update"), handle: addRunbookTrait, target: runbooks.target,
		doc: openapi.NoContent("Add a trait", nil),
	}, {
		method: del, path: "/runbooks/{runbook}/traits/{trait}", since: 112, rule: policy.Must("runbook:update"), handle: removeRunbookTrait, target: runbooks.target,
		doc: openapi.NoContent("Remove a trait", nil),
	}}
}

func listRunbookTraits(r *request) error {
	x, err := runbooks.one(r, r.param(0))
	if err != nil {
		return err
	}
	r.validator.tag = versionTag(uint64(x.Rev))
	r.json(http.StatusOK, append(wire.AppendStrings(append(r.buffer(), `{"traits":`...), x.Traits), '}'))
	return nil
}

func setRunbookTraits(r *request) error {
	traits, err := r.traits()
	if err != nil {
		return err
	}
	return r.runbookTraits(func([]string) []string { return traits })
}

func clearRunbookTraits(r *request) error {
	return r.runbookTraits(func([]string) []string { return nil })
}

func addRunbookTrait(r *request) error {
	if err := r.checkNewTrait(); err != nil {
		return err
	}
	err := r.runbookTraits(func(now []string) []string {
		now = append(slices.Clone(now), r.param(1))
		slices.Sort(now)
		return slices.Compact(now)
	})
	if err == nil {
		r.location("/v1/runbooks/" + r.param(0) + "/traits/" + r.param(1))
	}
	return err
}

func removeRunbookTrait(r *request) error {
	return r.runbookTraits(func(now []string) []string {
		return slices.DeleteFunc(slices.Clone(now), func(t string) bool { return t == r.param(1) })
	})
}

// runbookTraits changes the traits of the runbook in the path.
func (r *request) runbookTraits(change func(now []string) []string) error {
	_, err := ops.Patched(r.caller(), string(r.ctx.Path()), func() (*inventory.Runbook, error) {
		x, err := runbooks.one(r, r.param(0))
		if err != nil {
			return nil, err
		}
		want := *x
		want.Traits = change(x.Traits)
		if err := wire.CheckTraitCount(len(want.Traits)); err != nil {
			return nil, err
		}
		return runbooks.carry(r, r.route.rule, x, inventory.Update[inventory.Runbook]{Want: &want, Changed: []string{"traits"}})
	})
	if err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}
