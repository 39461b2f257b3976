// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rootdevice reads root device hints and the list of disks to skip as ironic-python-agent does, so that the conductor can refuse
// what the agent would refuse, and can name the disk that the agent will write.
//
// Check validates the fields of a node. Choose picks a disk from an inventory. Protect resolves the skip list against one.
// Pair recognizes the disks of one boot in another. ReadSignatures tells empty disks from used ones.
// Parse reads one object of hints. All take values as encoding/json decodes them, do no IO and are safe for concurrent use.
// Errors name the field, the value and what was wanted.
package rootdevice
