// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"ferrite/node"
	"ferrite/node/enroll/intake"
)

// FoundRunning is the notice before the first erasure of a machine that ran at its verification.
const FoundRunning NoticeKind = "found_running"

func (l *Loss) noteFoundRunning(n *node.Node) {
	if l.DestroysData && n.FoundRunning() {
		l.Notices = append(l.Notices, Notice{Kind: FoundRunning, Text: intake.FoundRunning, Asks: true})
	}
}
