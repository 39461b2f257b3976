// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Unfinished is the marker file that exists while a folder is being restored.
func (d Folder) Unfinished() string { return filepath.Join(string(d), "RESTORING") }

// Recovering is the marker file that exists while a folder is being recovered.
func (d Folder) Recovering() string { return filepath.Join(string(d), "RECOVERING") }

// CheckWhole refuses a folder whose restore or recovery did not finish.
func (d Folder) CheckWhole() error { return errors.Join(d.CheckRestored(), d.recovered()) }

// CheckRestored refuses a folder whose restore did not finish.
func (d Folder) CheckRestored() error {
	if _, err := os.Lstat(d.Unfinished()); err == nil {
		return fmt.Errorf("the restore into %s did not finish: run \"ferrite restore\" again", d)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// recovered refuses a folder whose recovery did not finish.
func (d Folder) recovered() error {
	if _, err := os.Lstat(d.Recovering()); err == nil {
		return fmt.Errorf("the recovery of %s did not finish: run \"ferrite cluster recover\" again", d)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// CheckVacant refuses a non-empty folder. It ignores the file system's own entries and leftovers of a killed restore.
func (d Folder) CheckVacant() error {
	if err := d.CheckFormat(); err != nil {
		return err
	}
	entries, err := os.ReadDir(string(d))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if d.CheckRestored() != nil {
		return nil //nolint:nilerr // the rest of a killed restore
	}
	for _, e := range entries {
		if e.Name() != "lost+found" {
			return fmt.Errorf("%s is not empty: it holds %s; a restore never overwrites, name a folder that is empty or not there", d, e.Name())
		}
	}
	return nil
}

// Occupy makes the folder and marks it, clears what a killed restore left, and writes its format. made says that there was no folder.
func (d Folder) Occupy() (made bool, err error) {
	if _, err := os.Lstat(string(d)); errors.Is(err, fs.ErrNotExist) {
		made = true
	}
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return made, err
	}
	if err := WriteFile(d.Unfinished(), []byte("ferrite restore\n")); err != nil {
		return made, err
	}
	if err := d.clear(filepath.Base(d.Unfinished())); err != nil {
		return made, err
	}
	return made, d.EnsureFormat()
}

// Vacate undoes Occupy and all later writes.
func (d Folder) Vacate(made bool) error {
	if made {
		return os.RemoveAll(string(d))
	}
	return errors.Join(d.clear(filepath.Base(d.Unfinished())), d.clear())
}

// clear removes the files of a restore, except those in keep.
func (d Folder) clear(keep ...string) error {
	entries, err := os.ReadDir(string(d))
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Name() == "lost+found" || len(keep) > 0 && e.Name() == keep[0] {
			continue
		}
		if err := os.RemoveAll(filepath.Join(string(d), e.Name())); err != nil {
			return err
		}
	}
	return nil
}
