// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"strings"

	"ferrite/client"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

const sameUsers = "the same users, passwords and roles on all conductors"

// userFiles names each conductor's files of users and roles, and reports those that differ.
func (e *examination) userFiles() {
	var list struct{ Files []client.UserFile }
	if e.up {
		_, _ = e.api.json(e.ctx, "/v1/x/user-files", &list) // readings reports a missing login
	}
	e.add(userFileFindings(list.Files)...)

	if len(list.Files) == 0 && e.metrics.Count("conductor_user_file_differs") > 0 {
		e.add(areaCompany.Warn("users", "users or roles differ between conductors", sameUsers,
			"run this command with a login, to see the file of each conductor"))
	}
}

func userFileFindings(files []client.UserFile) (findings []doctor.Finding) {
	for _, file := range files {
		alone := len(file.Copies)+len(file.Unknown) < 2
		if alone || len(file.Copies) == 0 {
			continue
		}

		found := describeCopies(file)
		switch {
		case file.Differs:
			findings = append(findings, areaCompany.Warn(file.Setting, "it differs between conductors: "+found, sameUsers,
				"copy the right file to each of these paths, and add the setting where it is not set (docs/guides/AUTH.md)"))
		case file.Copies[0].Entries == 0:
			findings = append(findings, areaCompany.Warn(file.Setting, found, "a file that can be read",
				"see the cause in the conductor's log, and correct the file"))
		default:
			findings = append(findings, areaCompany.OK(file.Setting, "no difference: %s", found))
		}
	}
	return findings
}

// describeCopies gathers the conductors that have the same content at the same path.
func describeCopies(file client.UserFile) string {
	var texts []string
	conductors := map[string][]string{}
	for _, c := range file.Copies {
		text := describeCopy(c, file.Differs)
		if conductors[text] == nil {
			texts = append(texts, text)
		}
		conductors[text] = append(conductors[text], c.Conductor)
	}

	var parts []string
	for _, text := range texts {
		parts = append(parts, text+" on "+hostrange.Fold(conductors[text]))
	}
	if len(file.Unknown) > 0 {
		parts = append(parts, "not known for "+hostrange.Fold(file.Unknown))
	}
	return prose.Printable(strings.Join(parts, "; "))
}

func describeCopy(c client.UserFileCopy, differs bool) string {
	switch {
	case c.Path == "":
		return "not set, so every user is an admin"
	case c.Entries == 0:
		return c.Path + " cannot be used"
	case differs:
		return fmt.Sprintf("%s (variant %d, %s)", c.Path, c.Variant, prose.Count(c.Entries, "line"))
	default:
		return c.Path
	}
}
