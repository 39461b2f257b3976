// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"fmt"
	"log/slog"
)

// Remark describes a problem with one line of an otherwise valid file.
type Remark struct {
	Line int
	User string // of a users' file; "" = the line has none
	Why  string
}

// String formats a remark to follow the file's name.
func (r Remark) String() string {
	if r.User == "" {
		return fmt.Sprintf("line %d: %s", r.Line, r.Why)
	}
	return fmt.Sprintf("line %d, user %q: %s", r.Line, r.User, r.Why)
}

// most bounds what is logged of one file: a wrong one may have any number of lines.
const most = 50

// Tell logs the remarks on the file of a setting.
func Tell(log *slog.Logger, setting, file string, remarks []Remark) {
	for i, r := range remarks {
		if i == most {
			log.Warn("more lines of a file are not as wanted: \"ferrite config check\" names all", "setting", setting, "file", file, "lines", len(remarks)-most)
			return
		}
		args := []any{"setting", setting, "file", file, "line", r.Line}
		if r.User != "" {
			args = append(args, "user", r.User)
		}
		log.Warn("a line of a file is not as wanted", append(args, "why", r.Why)...)
	}
}
