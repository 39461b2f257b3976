// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package archtest makes the first bytes of boot programs for tests.
package archtest

import "strings"

// The starts of kernels and of EFI programs.
var (
	X86Kernel   = strings.Repeat("\x00", 0x1fe) + "\x55\xaa\xeb\x66HdrS"
	ARM64Kernel = strings.Repeat("\x00", 0x38) + "ARM\x64"
	X86Loader   = efiProgram("\x64\x86")
	ARM64Loader = efiProgram("\x64\xaa")
)

func efiProgram(machine string) string {
	return "MZ" + strings.Repeat("\x00", 0x3a) + "\x40\x00\x00\x00PE\x00\x00" + machine + strings.Repeat("\x00", 64)
}
