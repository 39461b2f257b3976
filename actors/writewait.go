// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// longestWriteLook bounds a look at a BMC's tasks. A slow BMC takes a second for each of them.
const longestWriteLook = 2 * time.Minute

// turnLife is how long a look may take before its start needs another turn (P10).
const turnLife = 5 * time.Second

// lookBeforeStart is GetFirmwareWrite without the node's children, which have no power yet.
type lookBeforeStart struct{ node.GetFirmwareWrite }

// looksBeforeCut reports whether a decision is dropped, because the BMC is first asked for a firmware write (P12). The message comes
// again with the answer. The node is not locked meanwhile, and a lost answer is made up for by the next reading or review.
func (f *Fleet) looksBeforeCut(n *node.Node, m node.Msg, d node.Decision) bool {
	var look node.Msg = node.GetFirmwareWrite{}
	starts := forcesOn(d)
	if starts {
		look = lookBeforeStart{}
	}
	if !d.UnaskedCut || len(f.mayShowWrite(n, look)) == 0 {
		return false
	}

	f.reads.DoChan(n.UUID+" before a cut", func() (any, error) {
		began := time.Now()
		reply, err := f.readSensors(f.ctx, n, node.Meta{}, look)
		write, _ := reply.(node.FirmwareWrite)
		if err != nil {
			write.Sign = node.WriteUnreadable
		}

		if starts && time.Since(began) > turnLife {
			_ = f.sweep.AwaitRepeat(f.ctx, n) // it fails only with f.ctx
		}
		if f.ctx.Err() == nil && f.cfg.Wanted(n) {
			f.post(n.UUID, nil, &outcome{msg: node.LookedBeforeCut{Msg: m, Rev: n.Rev, Write: write}, sample: true})
		}
		return write, nil
	})
	return true
}

// writeSource is a node whose BMC can show a firmware write.
type writeSource struct {
	node   *node.Node
	finder bmc.WriteFinder
}

// mayShowWrite returns such nodes among n and the children that lose their power with it.
func (f *Fleet) mayShowWrite(n *node.Node, look node.Msg) (all []writeSource) {
	_, starts := look.(lookBeforeStart)
	for _, other := range slices.Concat([]*node.Node{n}, f.Family.Records(n)) {
		d := f.driver(other, "power")
		matters := other == n || other.Fed() && !starts
		if matters && d != nil && d.Writes != nil {
			all = append(all, writeSource{other, d.Writes})
		}
	}
	return all
}

// findWrite returns what a node's BMC shows, or else the running write of a child.
func (f *Fleet) findWrite(ctx context.Context, n *node.Node, look node.Msg) (write node.FirmwareWrite) {
	ctx, cancel := context.WithTimeout(ctx, longestWriteLook)
	defer cancel()

	for _, source := range f.mayShowWrite(n, look) {
		shown := source.finder.FindWrite(ctx, source.node)
		if source.node == n {
			write = shown
		} else {
			shown = node.FirmwareWrite{Sign: shown.Sign, Task: "in a child node"} // it may be another project's (A2)
		}
		if shown.Sign == node.WriteRunning {
			return shown
		}
	}
	return write
}
