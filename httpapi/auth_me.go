// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"fmt"
	"net/http"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/nodefields"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node/inventory/wire"
)

func sessionRoutes() []route {
	caller := openapi.Object("user!", "string", "role!", "string", "system!", "boolean", "auth!", "string", "conductor!", "string",
		"rules!", "array of string", "project", "string", "warning", "string", "place", "object", "sync_power_state_interval", "any")
	return []route{{
		method: get, path: "/x/me", rule: policy.Must("session"), handle: strict(showCaller), local: true,
		doc: openapi.OK("Show the caller's name, role and rights", caller).Takes("Ferrite-UI"),
	}, {
		method: post, path: "/x/login", rule: policy.Must("session"), handle: logIn, local: true,
		doc: openapi.Call("Trade Basic credentials for a session cookie", http.StatusOK, nil, caller, auth.ScopeArguments...).Takes("Ferrite-UI"),
	}, {
		method: post, path: "/x/logout", rule: policy.Must("session"), handle: logOut, local: true,
		doc: openapi.NoContent("End the session, and remove its cookie", nil),
	}}
}

// showCaller is GET /v1/x/me. The rules are those that the caller passes for some resource.
func showCaller(r *request) error {
	rules := []string{}
	for i, rule := range policy.Rules {
		if policy.Rules[i].AllowsSome(r.who) {
			rules = append(rules, rule.Name)
		}
	}
	role := r.who.Role.String()
	if r.who.System || !r.via.IsZero() { // only a project of Keystone has members
		role = r.who.Role.Label()
	}
	cfg := &r.s.cfg
	me := map[string]any{"user": r.user, "role": role, "system": r.who.System, "auth": r.s.auth.Name, "conductor": cfg.Members.Self(), "rules": rules}
	if r.who.Project != "" {
		me["project"] = r.who.Project
	}
	if warning := r.s.auth.Company.Warning(r.via, blockPersons.AllowsAll(r.who)); warning != "" {
		me["warning"] = warning
	}
	if len(cfg.Place) > 0 {
		me["place"] = map[string]string{"site": cfg.Place[0], "rack": cfg.Place[1], "unit": cfg.Place[2]}
	}
	if cfg.SyncInterval != nil {
		me["sync_power_state_interval"] = cfg.SyncInterval().Seconds()
	}
	r.header("Cache-Control", "no-store")
	return r.document(me)
}

// CheckPlace refuses at startup any fields that would make the dashboard's first request fail.
func CheckPlace(fields []string) error {
	if _, err := wire.Columns(fields, nodefields.View{}.Column, fields...); err != nil || len(fields) != 0 && len(fields) != 3 {
		return fmt.Errorf("ui_place: wanted three fields of a node, like extra.site,extra.rack,extra.unit, found %q", fields)
	}
	return nil
}
