// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"syscall"
)

// logLevel finds the level at the start of a JSON or text log line, so that a message cannot imitate it.
var logLevel = regexp.MustCompile(`^(?:\{"time":"[^"]*","level":"|[\d:]{8} )(DEBUG|WARN|ERROR)|^(ferrite): `)

// priorities are the prefixes of sd-daemon(3). A line without one is "info".
var priorities = map[string]string{"DEBUG": "<7>", "WARN": "<4>", "ERROR": "<3>", "ferrite": "<3>"}

// journal prefixes each log line, and the error that ends the program, with its priority. journald removes the prefix.
type journal struct{ w io.Writer }

// WithPriorities returns w, wrapped if systemd has connected it to the journal.
func WithPriorities(w io.Writer) io.Writer {
	file, ok := w.(*os.File)
	if !ok {
		return w
	}
	info, err := file.Stat()
	if err != nil {
		return w
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); !ok || os.Getenv("JOURNAL_STREAM") != fmt.Sprintf("%d:%d", stat.Dev, stat.Ino) {
		return w
	}
	return journal{w}
}

// Write takes one whole line.
func (j journal) Write(line []byte) (int, error) {
	found := logLevel.FindSubmatch(line)
	if found == nil {
		return j.w.Write(line)
	}
	prefix := priorities[string(found[1])+string(found[2])]
	n, err := j.w.Write(append([]byte(prefix), line...))
	return max(0, n-len(prefix)), err
}
