// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package oslo

import (
	"cmp"
	"strings"
)

// none is how Python prints a missing value, and so what rules compare it with.
const none = "None"

// Token is what rules can ask about a caller. It is comparable, and jobs store it.
type Token struct {
	Roles           string `json:",omitzero"` // separated by commas, as keystonemiddleware passes them on
	System          bool   `json:",omitzero"`
	ProjectID       string `json:",omitzero"`
	ProjectName     string `json:",omitzero"`
	ProjectDomainID string `json:",omitzero"`
	UserID          string `json:",omitzero"`
	UserDomainID    string `json:",omitzero"`
	AdminProject    bool   `json:",omitzero"`
	ServiceProject  string `json:",omitzero"` // the name of the project whose services are elevated; "" = none in its domain

	Public  bool `json:"-"` // the route needs no credentials
	Partial bool `json:"-"` // only the scope and some of the roles are known
}

// attribute returns a value by its name in rules; "" = the caller lacks even the name.
func (t *Token) attribute(name string) (value string, exists bool) {
	switch name {
	case "project_id":
		return cmp.Or(t.ProjectID, none), true
	case "project_name":
		return cmp.Or(t.ProjectName, none), true
	case "project_domain_id":
		return cmp.Or(t.ProjectDomainID, none), true
	case "user_id":
		return cmp.Or(t.UserID, none), true
	case "user_domain_id":
		return cmp.Or(t.UserDomainID, none), true
	case "domain_id": // a domain's token is refused before any rule
		return none, true
	case "system_scope":
		return choose(t.System, "all", none), true
	case "system":
		return choose(t.System, "all", ""), true
	case "is_admin_project":
		return choose(t.AdminProject, "True", "False"), true
	case "is_public_api":
		return choose(t.Public, "True", "False"), true
	default:
		return "", false
	}
}

// knows reports whether the value of an attribute is certain.
func (t *Token) knows(name string) bool {
	return !t.Partial || name == "project_id" || strings.HasPrefix(name, "system")
}

func (t *Token) hasRole(name string, anyCase bool) bool {
	for role := range strings.SplitSeq(t.Roles, ",") {
		if role == name || anyCase && strings.EqualFold(role, name) {
			return role != ""
		}
	}
	return false
}

func choose(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}
