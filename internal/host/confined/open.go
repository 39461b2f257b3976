// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package confined

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// Open opens a regular file, named by its absolute path, below one of the folders.
func Open(path string, folders []string) (*os.File, os.FileInfo, error) {
	for _, folder := range folders {
		folder, err := filepath.Abs(folder)
		if err != nil {
			return nil, nil, err
		}
		if rest, err := filepath.Rel(folder, path); err == nil && filepath.IsLocal(rest) {
			return openIn(folder, rest)
		}
	}
	return nil, nil, fmt.Errorf("%s is in none of the folders that may be served: %q", path, folders)
}

func openIn(folder, name string) (*os.File, os.FileInfo, error) {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = root.Close() }()
	f, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a named pipe would block
	if err != nil {
		return nil, nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is no file", filepath.Join(folder, name))
	}
	if err != nil {
		f.Close()
		return nil, nil, err
	}
	return f, info, nil
}
