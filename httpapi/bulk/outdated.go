// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"errors"
	"fmt"

	"ferrite/node"
	"ferrite/persistence"
)

// outdated says why a running job must not go on, because its record may be older than what it has done (J3, L6); "" = it may.
func (r *Runner) outdated(id string) string {
	job, _ := r.Jobs.store.Get(jobKey(id))
	recovery, _ := r.Jobs.store.Get(persistence.RecoveryKey)
	switch {
	case job.Rev < recovery.Rev:
		return "recovered from one conductor's log: nodes shown as skipped may have been changed before the recovery"
	case r.Trust != nil && job.Created < r.Trust().Doubted:
		return "the data folder may be older than the machines: nodes shown as skipped may have been changed since"
	default:
		return ""
	}
}

// cancelOutdated cancels such a job. It protects the pending targets first, so that the next runner finishes that after a crash.
func (r *Runner) cancelOutdated(ctx context.Context, j stored, reason string) error {
	for first := 0; first < j.Total && r.Protect != nil; first += pageSize {
		targets, err := r.Jobs.page(j.UUID, first)
		if err != nil {
			return err
		}
		for i, target := range targets {
			if j.Pending(first + i) {
				if err := r.protect(ctx, j, target.UUID); err != nil {
					return fmt.Errorf("protecting node %s: %w", target.UUID, err)
				}
			}
		}
	}
	_, err := r.Jobs.Cancel(ctx, j.UUID, reason)
	return err
}

// protect puts one target into maintenance. A node with a flow is left to the rules, which compare it with its machine.
func (r *Runner) protect(ctx context.Context, j stored, uuid string) error {
	n, found := r.Jobs.store.Node(uuid)
	if !found {
		return nil
	}
	leftToTheRules := n.Suspect || n.InFlow()
	if leftToTheRules || !j.Endangers(n) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	err := r.Protect(ctx, uuid, j.ProtectionReason())
	if e, ok := errors.AsType[*node.Error](err); ok && e.Kind != node.Unavailable && e.Kind != node.Locked {
		return nil // no request of a retry would reach that node either
	}
	return err
}
