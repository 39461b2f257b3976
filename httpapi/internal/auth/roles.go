// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"fmt"
	"log/slog"
	"os"
	"sync"

	"ferrite/internal/textfile"
	"ferrite/policy"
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

// rolesFile holds the roles of http_basic users and reads them again when the file changes.
type rolesFile struct {
	name string // "" = every user is an admin
	log  *slog.Logger

	mu    sync.Mutex  // guards the fields below
	read  os.FileInfo // the file that roles came from
	roles policy.Assignments
}

// of returns a user's principal. While the file is missing or malformed, nobody has a role.
func (f *rolesFile) of(user string) policy.Principal {
	if f.name == "" {
		return policy.SystemAdmin()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	worked := f.roles != nil
	if err := f.refresh(); err != nil && worked {
		f.log.Warn("roles_file cannot be used: nobody has a role", "error", err)
	}
	return f.roles.Of(user)
}

func (f *rolesFile) refresh() error {
	info, err := os.Stat(f.name)
	if err != nil {
		f.roles = nil
		return err
	}
	if f.roles == nil || !os.SameFile(info, f.read) || !info.ModTime().Equal(f.read.ModTime()) || info.Size() != f.read.Size() {
		f.read = info
		f.roles, err = ReadRoles(f.name)
	}
	return err
}
