// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"fmt"
	"log/slog"
	"time"

	"ferrite/httpapi/policy"
	"ferrite/internal/textfile"
)

// ReadRoles reads a file of user:role lines.
func ReadRoles(file string) (policy.Assignments, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}
	roles, err := policy.ParseAssignments(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return roles, nil
}

// rolesFile holds the roles of http_basic users. Without a name, every user is an admin.
type rolesFile struct {
	followedFile[policy.Assignments]
}

func newRolesFile(name string, log *slog.Logger) *rolesFile {
	return &rolesFile{followedFile[policy.Assignments]{setting: "roles_file", name: name, parse: ReadRoles, log: log}}
}

// of returns a user's principal for a request that arrived at a time.
func (f *rolesFile) of(user string, arrived time.Time) policy.Principal {
	if f.name == "" {
		return policy.SystemAdmin()
	}
	return f.since(arrived).Of(user)
}
