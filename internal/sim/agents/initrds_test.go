// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"strings"
	"testing"
)

func TestAMachineNeedsEveryInitrd(t *testing.T) {
	r := newRig(t, 1, nil)
	r.api.set(func() { r.api.script = "kernel /kernel\ninitrd /ramdisk\ninitrd --name more /missing\nboot\n" })
	r.fleet.BMC(0).SetPower(true)
	r.until(0, "a word about it", func(l Ledger) bool { return strings.Contains(l.Note, "loading the initrd number 2") })
}
