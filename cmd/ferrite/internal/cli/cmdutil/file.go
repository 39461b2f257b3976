// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/pflag"

	"ferrite/persistence/datadir"
)

// AllowOverwrite adds the word with which a command replaces a file.
func AllowOverwrite(f *pflag.FlagSet, accepted *bool, file string) {
	Allow(f, accepted, Risk{Word: "overwrite", Usage: "replace " + file + " if it exists"})
}

// RefuseExisting returns an error if a file exists and the user has not passed --allow overwrite.
func RefuseExisting(file string, force bool) error {
	_, err := os.Lstat(file)
	if err == nil && !force {
		return fmt.Errorf("%s already exists: name another file, or add --allow overwrite to replace it", file)
	} else if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// WriteFile creates a file with mode 0600. The file appears only when write has succeeded and the data is on disk.
func WriteFile(file string, write func(*os.File) error) error {
	tmp, err := os.CreateTemp(filepath.Dir(file), "."+filepath.Base(file)+".part-")
	if err != nil {
		return err
	}
	if err = write(tmp); err == nil {
		err = tmp.Sync()
	}
	if err = cmp.Or(err, tmp.Close()); err == nil {
		err = os.Rename(tmp.Name(), file)
	}
	if err != nil {
		_ = os.Remove(tmp.Name())
		return err
	}
	return datadir.SyncDir(filepath.Dir(file))
}
