// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"os"
	"path/filepath"
	"slices"
	"sync"

	"ferrite/client"
)

// Journal is a folder with a file for each allocation that Terraform's state may lack. A killed Terraform loses
// its running instances, and those that it has finished since it last saved. The journal tells these from somebody
// else's instances with the same names.
type Journal struct {
	folder   string
	left     sync.Map // the names from killed runs that this one has not taken, by UUID
	reported sync.Map // the UUIDs that Terraform knows
	marks    *marks   // nil = the folder is all
}

// OpenJournal reads what killed runs have left.
func OpenJournal(folder string) *Journal {
	j := &Journal{folder: folder}
	files, _ := os.ReadDir(folder) // without them, nothing is taken over
	for _, file := range files {
		name, _ := os.ReadFile(filepath.Join(folder, file.Name())) // it is only shown
		j.left.Store(file.Name(), string(name))
	}
	return j
}

// Left returns the sorted names of the instances that killed runs have left.
func (j *Journal) Left() (names []string) {
	for _, name := range j.left.Range {
		names = append(names, name.(string))
	}
	slices.Sort(names)
	return names
}

// HasLeft reports whether a killed run has left an instance with a name.
func (j *Journal) HasLeft(name string) bool { return slices.Contains(j.Left(), name) }

// take reports whether a killed run has left an allocation. It does so once, because two instances may share a name.
func (j *Journal) take(uuid string) bool {
	_, left := j.left.LoadAndDelete(uuid)
	return left
}

func (j *Journal) add(x *client.Allocation) error {
	if j.marks != nil {
		j.marks.add(x)
	}

	if err := os.MkdirAll(j.folder, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(j.folder, x.UUID), []byte(x.Name), 0o644)
}

// Reported notes that Terraform knows an allocation.
func (j *Journal) Reported(uuid string) { j.reported.Store(uuid, nil) }

// Close removes what was reported. It runs when Terraform ends the provider in good order.
func (j *Journal) Close() {
	for uuid := range j.reported.Range {
		_ = os.Remove(filepath.Join(j.folder, uuid.(string))) // most have no file
	}
	if j.marks != nil {
		j.marks.clear(&j.reported)
	}
}
