// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"fmt"

	"ferrite/httpapi/internal/auth/userfiles"
	"ferrite/httpapi/policy"
)

// files returns what this conductor has read from its files of users and roles (A11).
func (a *accounts) files() []userfiles.File {
	local := a.passwords.basic
	files := []userfiles.File{local.users.describe(), local.roles.describe()}
	if a.company != nil {
		files = append(files, a.company.describeRules())
	}
	return files
}

// describe includes the hashes: a password that was changed after a leak must not live on at one conductor.
func (h *htpasswd) describe() userfiles.File {
	file := userfiles.File{Setting: "htpasswd_file", Path: h.file}
	for user, hash := range h.all() {
		file.Entries = append(file.Entries, user+":"+string(hash))
	}
	return file
}

func (f *rolesFile) describe() userfiles.File {
	roles := policy.Assignments{"*": policy.Admin}
	if f.name != "" {
		roles = f.get()
	}

	file := userfiles.File{Setting: f.setting, Path: f.name}
	for user, role := range roles {
		file.Entries = append(file.Entries, fmt.Sprintf("%s:%d", user, role))
	}
	return file
}

func (c *Company) describeRules() userfiles.File {
	grants := c.grants.get()
	file := userfiles.File{Setting: c.grants.setting, Path: c.grants.name}
	for _, grant := range grants.List {
		alone := policy.Grants{List: []policy.Grant{grant}}
		file.Entries = append(file.Entries, alone.Digest())
	}
	for _, user := range grants.Blocked {
		file.Entries = append(file.Entries, "blocked:"+user)
	}
	return file
}

// missingCreators returns the users whom this conductor lacks, and whose tokens have not ended yet.
func (k *APITokens) missingCreators() (missing []string) {
	users := k.basic.users.all()
	if len(users) == 0 { // a file that cannot be used says nothing
		return nil
	}

	for _, t := range k.List() {
		user := t.Creator.User
		if user != "" && users[user] == nil && t.OrphanedAt.IsZero() {
			missing = append(missing, user)
		}
	}
	return missing
}

// removedEverywhere reports whether a user's tokens must end. This conductor's file alone may be a stale one.
func (k *APITokens) removedEverywhere(user string) bool {
	return k.basic.users.lacks(user) && len(k.userFiles.MayStillHave(user)) == 0
}
