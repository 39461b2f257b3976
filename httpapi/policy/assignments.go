// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"errors"
	"fmt"
	"strings"
)

// basicRoles are the roles of http_basic users, who always have system scope.
var basicRoles = map[string]Role{"reader": Reader, "operator": Member, "admin": Admin}

// Assignments are the roles of http_basic users by name. The name "*" stands for all users that are not listed.
type Assignments map[string]Role

// ParseAssignments reads lines of user:role; it skips empty lines and comments. One bad line fails the whole text, because
// skipping it could give its user the role of "*". Errors quote no values: the text may be a password file named by mistake.
func ParseAssignments(text string) (Assignments, error) {
	all := Assignments{}
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		user, name, ok := strings.Cut(line, ":")
		name, _, _ = strings.Cut(name, "#")
		user = strings.TrimSpace(user)
		role := basicRoles[strings.ToLower(strings.TrimSpace(name))]
		switch {
		case !ok || user == "":
			return nil, fmt.Errorf("line %d has no user and colon: wanted user:role", i+1)
		case role == None:
			return nil, fmt.Errorf("line %d gives %q an unknown role: wanted reader, operator or admin", i+1, user)
		case all[user] != None:
			return nil, fmt.Errorf("line %d lists %q again: wanted one role for each user", i+1, user)
		}
		all[user] = role
	}
	if len(all) == 0 {
		return nil, errors.New("found no user: wanted lines of user:role")
	}
	return all, nil
}

// Of returns the principal of a user. A user that no line covers has no role.
func (a Assignments) Of(user string) Principal {
	role, ok := a[user]
	if !ok {
		role = a["*"]
	}
	return Principal{Role: role, System: true}
}
