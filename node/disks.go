// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Disks is what is known of a machine's disks, in a packed form. The zero value says that no agent has listed them.
type Disks string
