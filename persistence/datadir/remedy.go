// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"syscall"
)

// CannotOpen explains why a part of the data folder cannot be opened. It distinguishes a resource shortage from corruption.
func CannotOpen(what, dir string, err error) error {
	var damage *Damage
	var other *Stranger
	if errors.As(err, &damage) || errors.As(err, &other) {
		return err // needs no further context
	}
	advice := cmp.Or(Remedy(err), "it may be damaged: restore a backup, or keep a copy and ask")
	return fmt.Errorf("the %s in %s cannot be opened (%s): %w", what, dir, advice, err)
}

// Remedy returns advice for an OS error; "" = none.
func Remedy(err error) string {
	for _, l := range lacks {
		if errors.Is(err, l.errno) || strings.Contains(err.Error(), l.errno.Error()) { // badger keeps only text
			return l.advice
		}
	}
	return ""
}

// lacks are the OS errors that do not mean corruption, with their remedies.
var lacks = []struct {
	errno  syscall.Errno
	advice string
}{
	{syscall.ENOSPC, "its disk is full: make room"},
	{syscall.EDQUOT, "its disk is full: make room"},
	{syscall.EMFILE, "the process may not open enough files: raise the limit (ulimit -n, LimitNOFILE)"},
	{syscall.ENFILE, "the process may not open enough files: raise the limit (ulimit -n, LimitNOFILE)"},
	{syscall.EACCES, "permission denied: check owner and mode"},
	{syscall.EPERM, "permission denied: check owner, mode and attributes (lsattr)"},
	{syscall.EROFS, "its disk is mounted read-only: choose another --data-dir"},
	{syscall.EIO, "its disk fails: check the system's log"},
}
