// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"fmt"
	"runtime/debug"
)

// Damage reports a corrupt file in the data folder. Its text is that for damage which the conductor cannot repair.
type Damage struct {
	File  string // its path
	Found string // what was found and what was expected
}

func (d *Damage) Error() string {
	return fmt.Sprintf("%s is damaged: %s. Keep the folder as it is, and restore the newest backup into another one "+
		"(docs/guides/BACKUP.md). \"ferrite verify\" shows what else is damaged", d.File, d.Found)
}

// Plain returns an error's text without the startup advice.
func Plain(err error) string {
	if d := (*Damage)(nil); errors.As(err, &d) {
		return d.File + " is damaged: " + d.Found
	}
	return err.Error()
}

// BeforeRepair gives damage that a command finds in a stopped conductor's folder the right next step: a start may still repair it.
func BeforeRepair(err error) error {
	if d, is := errors.AsType[*Damage](err); is {
		return unrepaired{d}
	}
	return err
}

// StartToRepair is the next step for a damaged folder whose conductor has not tried to repair it.
const StartToRepair = "start its conductor, which repairs the folder or reports why it cannot (docs/guides/TROUBLESHOOTING.md)"

type unrepaired struct{ damage *Damage }

func (u unrepaired) Error() string { return Plain(u.damage) + "; " + StartToRepair }
func (u unrepaired) Unwrap() error { return u.damage }

// Stranger reports a foreign file whose name looks like one of ours.
type Stranger struct{ File, Like string }

func (s *Stranger) Error() string {
	return fmt.Sprintf("%s is none of the files of this folder, whose names are like %s: move it elsewhere", s.File, s.Like)
}

// ErrNewer says that data was written by a newer ferrite (L1).
var ErrNewer = errors.New("written by a newer ferrite: upgrade this one")

// Damaged returns a *Damage.
func Damaged(file, format string, args ...any) error {
	return &Damage{File: file, Found: fmt.Sprintf(format, args...)}
}

// Sheltered runs fn, which reads a file through a library, and turns a panic or mmap fault on corrupt data into an error.
func Sheltered(file string, fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = errors.Join(Damaged(file, "it cannot be read: %v", p), err)
		}
	}()
	return fn()
}
