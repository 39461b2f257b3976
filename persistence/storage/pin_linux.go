// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pin replaces the end of a mapped file, from an offset on, with a copy in memory that check has accepted. Readers of the mapping notice
// nothing, and damage to the file can no longer reach them there.
func pin(mapping []byte, from int, check func(copied []byte) error) error {
	start := from &^ (os.Getpagesize() - 1)
	size := uintptr(len(mapping) - start)
	at, err := unix.MmapPtr(-1, 0, nil, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	if err != nil {
		return check(mapping[from:]) // the memory is short, so the part stays in the file
	}
	moved := false
	defer func() {
		if !moved {
			_ = unix.MunmapPtr(at, size)
		}
	}()
	copied := unsafe.Slice((*byte)(at), size)
	copy(copied, mapping[start:])
	if err := check(copied[from-start:]); err != nil {
		return err
	}
	_, err = unix.MremapPtr(at, size, unsafe.Pointer(&mapping[start]), size, unix.MREMAP_MAYMOVE|unix.MREMAP_FIXED)
	moved = err == nil
	return nil
}
