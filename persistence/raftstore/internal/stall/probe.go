// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stall

import (
	"errors"
	"os"
	"path/filepath"
)

// Probe is a file of one block on the watched disk. It has no name, so it is in no copy of the folder, and no crash leaves it behind.
type Probe struct{ file *os.File }

// OpenProbe creates a probe on the disk of a folder.
func OpenProbe(dir string) (*Probe, error) {
	f, err := createUnnamed(dir)
	if err != nil { // not every file system can do that
		name := filepath.Join(dir, "probe.tmp")
		if f, err = os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o600); err != nil {
			return nil, err
		}
		if err := os.Remove(name); err != nil {
			return nil, errors.Join(err, f.Close())
		}
	}
	return &Probe{f}, nil
}

var block [4096]byte

// Sync writes the block and waits for the disk.
func (p *Probe) Sync() error {
	if _, err := p.file.WriteAt(block[:], 0); err != nil {
		return err
	}
	return p.file.Sync()
}

// AwaitThaw returns at once, unless the file system is frozen. A write through a memory map would then wait in a page fault, where the Go
// runtime cannot interrupt it, and the next garbage collection would stop the whole process. An empty write waits in a system call instead.
func (p *Probe) AwaitThaw() { _, _ = p.file.Write(nil) }

// Close deletes the file. It does not wait for a Sync that hangs.
func (p *Probe) Close() error { return p.file.Close() }
