// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"time"

	"ferrite/deploy/agent"
	"ferrite/node/rootdevice"
)

// signaturesWait bounds the wait for an agent's logs. It runs lshw for them.
const signaturesWait = 3 * time.Minute

// signatures asks an agent what is on the disks of a listing (D3). Only its logs show that. They can take longer than a
// permit lasts, and a new permit starts the step again, so the answer is kept for a moment.
func (r *runner) signatures(ctx context.Context, a *agent.Agent, source sightingSource) rootdevice.Signatures {
	if kept, found := r.looked.Load(source); found {
		signatures, _ := kept.(rootdevice.Signatures)
		return signatures
	}

	ctx, cancel := context.WithTimeout(ctx, signaturesWait)
	defer cancel()
	archive, err := collectLogs(ctx, a, time.Now().Add(busyMost))

	var signatures rootdevice.Signatures
	if errors.Is(err, errLogsLate) || agent.Is(err, agent.Gone) || agent.Is(err, agent.Busy) {
		signatures = rootdevice.Signatures{} // it may be able to show them, so no disk is taken on trust
	}
	for name, file := range logFiles(archive) {
		if name == "lsblk-full" {
			signatures = rootdevice.ReadSignatures(file)
		}
	}

	r.looked.Store(source, signatures)
	time.AfterFunc(signaturesWait, func() { r.looked.Delete(source) })
	return signatures
}
