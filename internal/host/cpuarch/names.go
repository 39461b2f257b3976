// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cpuarch

import (
	"fmt"
	"strings"
)

// The architectures for which there are default boot programs, as inspection names them.
const (
	X86   = "x86_64"
	ARM64 = "aarch64"
)

// Name returns the usual spelling of an architecture.
func Name(text string) string {
	switch text = strings.ToLower(strings.TrimSpace(text)); text {
	case "amd64", "x86-64":
		return X86
	case "arm64":
		return ARM64
	}
	return text
}

// OfNode returns the architecture in a node's properties; "" = they name none.
func OfNode(properties map[string]any) string {
	text, _ := properties["cpu_arch"].(string)
	return Name(text)
}

// Known reports whether a name says which programs a machine runs. i686 and arm do not: BMCs report them for 64-bit processors.
func Known(name string) bool {
	switch name {
	case X86, ARM64, "ppc64", "ppc64le", "riscv64", "s390x", "loongarch64":
		return true
	}
	return false
}

// Conflict reports whether two architectures are known to differ.
func Conflict(a, b string) bool { return a != b && Known(a) && Known(b) }

// List is the value of a setting like deploy_kernel_by_arch: pairs of the form ARCH:VALUE.
type List []string

// Get returns the value for an architecture, or "".
func (l List) Get(arch string) string {
	for _, pair := range l {
		if name, value := Split(pair); name == arch {
			return value
		}
	}
	return ""
}

// Split returns the two halves of a pair.
func Split(pair string) (arch, value string) {
	arch, value, _ = strings.Cut(pair, ":")
	return Name(arch), strings.TrimSpace(value)
}

// Validate refuses a malformed pair, and two values for one architecture. It quotes no value, because a URL may hold a login.
func (l List) Validate(setting, example string) error {
	for i, pair := range l {
		switch arch, value := Split(pair); {
		case arch == "" || value == "" || strings.HasPrefix(value, "//") || strings.Trim(arch, "abcdefghijklmnopqrstuvwxyz0123456789_-") != "":
			return fmt.Errorf("entry %d of %s is not ARCH:VALUE: wanted pairs like %s", i+1, setting, example)
		case l.Get(arch) != value:
			return fmt.Errorf("%s has two values for %s: wanted one; arm64 is aarch64, and amd64 is x86_64", setting, arch)
		}
	}
	return nil
}
