// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

// LeavesDisks reports whether a deploy interface only goes through the states, and neither writes nor erases a disk.
func LeavesDisks(deployInterface string) bool {
	return deployInterface == "fake" || deployInterface == "noop"
}
