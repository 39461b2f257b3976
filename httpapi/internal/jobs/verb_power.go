// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
)

func powerBody(target string, args map[string]any, _ any) (any, error) {
	if !slices.Contains(ops.AllPowerTargets, node.PowerState(target)) {
		return nil, invalid("Invalid target: wanted one of %s, found %.80q", prose.OneOf(ops.PowerTargets), target)
	}
	_, err := ops.ParseStop(node.PowerState(target), args)
	return node.With(args, "target", target), cmp.Or(
		param.Only(args, ops.PowerArgs...),
		param.Int(args, "timeout", 1, param.MaxSeconds, new(int)),
		param.Bool(args, ops.BrokenUpdateArg, new(bool)),
		err,
	)
}

func sendPower(r nodeRequest, n *node.Node) error {
	target, args, err := r.targeted(ops.PowerArgs)
	if err != nil {
		return err
	}
	if r.spec.RestoresPower() {
		return sendRestore(r, n)
	}
	return r.c.SetPower(r.ctx, n, node.PowerState(target), args)
}

// isBatch reports whether the requests of a job are some of many (G3). A power job for one node stands for Ironic's request, also as
// its dry run, unless it retries what is left of another job.
func isBatch(spec inventory.JobSpec, nodes int, retries bool) bool {
	return spec.Verb != inventory.JobPower || nodes > 1 || retries
}

func (w work) ofPower(n *node.Node) (loss.Loss, error) {
	if w.spec.KeepsOff {
		return w.ofKeepOff(n), nil
	}
	if w.spec.RestoresPower() {
		return w.ofRestore(n), nil
	}

	target := w.power.Target
	l := w.ofCommand(n, w.power)
	if l.Refusal == "" && n.StateRefusesPower() { // the gate answers first
		return loss.Refused(n, fmt.Sprintf("The action %q cannot be performed in state %q.", target, n.ProvisionState)+n.WayToPower(target)), nil
	}
	if err := n.RefusesInBatch(w.power); err != nil && w.batch {
		return loss.Loss{}, err
	}

	if n.PowerState != node.PowerOn && target.Final() == node.PowerOn {
		if err := cmp.Or(n.RefusesStartBy(w.c.Meta, w.power), ops.RefusesStayedOff(n, target, w.spec.FieldTerms())); err != nil {
			return loss.Loss{}, err
		}
	}

	runs := l.StopsSystem || n.PowerState == node.PowerOn
	l.Starts = l.Refusal == "" && target.Final() == node.PowerOn && !runs
	return l, nil
}

// Bounds of the questions that a dry run puts to BMCs.
const (
	maxWriteLooks = 64
	writeLookWait = 5 * time.Second
)

// findWrites asks the BMCs of a small power request for firmware writes, and returns one sign for each target (P12). Only a dry run
// does, because a real power-off may be urgent.
func (w work) findWrites(targets []inventory.JobTarget) []node.WriteSign {
	signs := make([]node.WriteSign, len(targets))
	if !w.spec.DryRun || w.spec.Verb != inventory.JobPower || len(targets) > maxWriteLooks {
		return signs
	}

	ctx, cancel := context.WithTimeout(context.Background(), writeLookWait)
	defer cancel()
	w.c.Leave()

	var wg sync.WaitGroup
	for i, t := range targets {
		if !w.cutsPower(t.UUID) {
			continue
		}
		wg.Go(func() {
			reply, err := w.c.Commands.Do(ctx, t.UUID, node.Meta{Rank: node.RankBulk}, node.GetFirmwareWrite{})
			write, _ := reply.(node.FirmwareWrite)
			if err != nil && ctx.Err() != nil {
				write.Sign = node.WriteUnreadable
			}
			signs[i] = write.Sign
		})
	}
	wg.Wait()
	return signs
}

// cutsPower reports whether a node would accept the caller's request, and lose its power by it.
func (w work) cutsPower(uuid string) bool {
	n := w.find(uuid)
	if n == nil {
		return false
	}
	l, err := w.of(n)
	return err == nil && l.CutsPower()
}
