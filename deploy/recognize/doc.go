// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package recognize decides whether an agent runs on the machine of its node (D1).
//
// An agent finds its node by a network card, which may have been moved. Compare therefore also reads its serial number, the address of
// its BMC and its disks. Each is compared with the earlier answer of an agent, because a BMC may spell the same machine differently. A
// value that is missing, a placeholder, or shared with other nodes proves nothing.
//
// Compare does no IO, and is safe for concurrent use. Its error says what differs, and which command accepts the machine.
package recognize
