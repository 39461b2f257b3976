// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package storage

// pin only checks the end of a mapped file: this system cannot replace a part of a mapping in one step.
func pin(mapping []byte, from int, check func(copied []byte) error) error {
	return check(mapping[from:])
}
