// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"ferrite/httpapi/policy"
	"ferrite/internal/text/textfile"
	"ferrite/node/inventory/wire"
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

// admit returns the caller for a user whose credentials are right. While the file cannot be used, it refuses the user with the cause.
func (f *rolesFile) admit(user string) (Caller, error) {
	c := Caller{Principal: f.of(user, time.Now()), User: user}
	if c.Principal.Role != policy.None {
		return c, nil
	}
	if cause := f.failure(); cause != "" {
		return c, &wire.Refusal{Status: http.StatusForbidden, Text: "Nobody has a role until this conductor's roles_file is corrected: " + cause + "."}
	}
	return c, nil
}

// of returns a user's principal for a request that arrived at a time.
func (f *rolesFile) of(user string, arrived time.Time) policy.Principal {
	if f.name == "" {
		return policy.SystemAdmin()
	}
	return f.since(arrived).Of(user)
}
