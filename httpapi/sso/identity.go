// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"cmp"
	"slices"
	"strconv"
	"time"
)

// Identity is what an issuer has stated about somebody.
type Identity struct {
	Issuer, Subject string
	Expires         time.Time // of the token
	// Unanswered is why the issuer's userinfo could not be used, or nil. The claims that the token does not settle are then unknown.
	Unanswered error

	claims map[string]any
}

// nameClaims may name a user, the best one first.
var nameClaims = []string{"preferred_username", "email", "sub"}

// Name returns a short, printable name from a claim, or from the first of the usual ones.
func (id *Identity) Name(claim string) string {
	for _, claim := range append([]string{claim}, nameClaims...) {
		if values := id.Values(claim); len(values) > 0 && values[0] != "" {
			return shown(values[0])
		}
	}
	return ""
}

// Aliases returns the IDs and the names by which the issuer's other tokens may refer to the same person. An ID is "ISSUER#SUBJECT".
// Okta's access tokens have the subject of a sign-in in uid. Entra ID has another subject for each application, but one oid in a tenant.
// An address counts even if it is not verified, so aliases must give no rights.
func (id *Identity) Aliases(userClaim string) (ids, names []string) {
	text := func(claim string) string {
		value, _ := find(id.claims, claim).(string)
		return shown(value)
	}
	ids = []string{id.Issuer + "#" + id.Subject}
	if uid := text("uid"); uid != "" {
		ids = append(ids, id.Issuer+"#"+uid)
	}
	if oid := text("oid"); oid != "" {
		ids = append(ids, cmp.Or(text("tid"), id.Issuer)+"#"+oid)
	}
	for _, claim := range []string{userClaim, "preferred_username", "email", "upn", "unique_name"} {
		if name := text(claim); name != "" {
			names = append(names, name)
		}
	}
	return ids, names
}

// Settles reports whether the issuer has sent a claim, and for an address also whether it is verified.
func (id *Identity) Settles(claim string) bool {
	return find(id.claims, claim) != nil && (claim != "email" || id.Settles("email_verified"))
}

// Unverified reports whether a claim is an address that the issuer has sent, but does not vouch for.
func (id *Identity) Unverified(claim string) bool {
	return claim == "email" && id.claims[claim] != nil && id.Values(claim) == nil
}

// Values returns a claim's value, or the items of its list, as text. A dot leads into an object, as in realm_access.roles, unless it is
// part of a name, as in kubernetes.io.namespace. An address that the issuer has not verified does not count: its user may have chosen it.
func (id *Identity) Values(claim string) []string {
	if claim == "email" && !slices.Contains(id.Values("email_verified"), "true") {
		return nil
	}
	value := find(id.claims, claim)
	items, isList := value.([]any)
	if !isList {
		items = []any{value}
	}
	var texts []string
	for _, item := range items {
		switch v := item.(type) {
		case string:
			texts = append(texts, v)
		case bool:
			texts = append(texts, strconv.FormatBool(v))
		case float64:
			texts = append(texts, strconv.FormatFloat(v, 'f', -1, 64))
		}
	}
	return texts
}

// Withheld reports whether the issuer has left a claim out because it is too long, as Entra ID does with more than 200 groups.
func (id *Identity) Withheld(claim string) bool {
	return find(id.claims, "_claim_names."+claim) != nil || claim == "groups" && id.claims["hasgroups"] != nil
}

func find(object map[string]any, path string) any {
	if value, ok := object[path]; ok {
		return value
	}
	for i := range len(path) {
		if path[i] != '.' {
			continue
		}
		if inner, ok := object[path[:i]].(map[string]any); ok {
			return find(inner, path[i+1:])
		}
	}
	return nil
}
