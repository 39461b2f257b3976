// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package recognize reads from an agent's report which machine it runs on, and has that judged (D1).
//
// An agent finds its node by a network card, which may have been moved. Compare therefore also reads its serial number, the address of
// its BMC and its disks. The verdict comes from the same rules as that on a BMC's answer.
//
// Compare does no IO, and is safe for concurrent use. Its error says what differs, and which command accepts the machine.
package recognize
