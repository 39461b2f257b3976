// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

// Change is a machine's disks at two times. Either list may be nil.
type Change struct {
	Earlier []map[string]any // of its inventory, by which plans are made
	Present []map[string]any // as its running agent lists them
}

// Before returns the earlier device of a present disk; nil = it is new, or cannot be recognized.
func (c Change) Before(disk map[string]any) map[string]any {
	return Find(Identity(disk, c.Present), c.Earlier)
}
