// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/diskfs/go-diskfs/backend/file"
	"github.com/diskfs/go-diskfs/filesystem/fat12"
)

// RemovableSize is that of a floppy disk, which fits a virtual USB drive too.
const RemovableSize = 1440 << 10

// removableLabel is the label by which the agent finds the volume.
const removableLabel = "ir-vfd-dev"

// BuildRemovable writes a FAT image with the agent's parameters in parameters.txt.
func BuildRemovable(out string, p Params) error {
	words, err := p.words()
	if err != nil {
		return err
	}
	words = slices.DeleteFunc(words, func(w string) bool { return !strings.Contains(w, "=") }) // the agent reads only key=value
	f, err := os.Create(out)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := f.Truncate(RemovableSize); err != nil {
		return err
	}
	fat, err := fat12.Create(file.New(f, false), RemovableSize, 0, 512, removableLabel, true)
	if err != nil {
		return err
	}
	to, err := fat.OpenFile("/parameters.txt", os.O_CREATE|os.O_RDWR)
	if err != nil {
		return err
	}
	_, err = to.Write([]byte(strings.Join(words, "\n") + "\n"))
	return cmp.Or(err, to.Close(), f.Close())
}
