// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A peer is a contender that is not Ferrite. Its failure costs its own row at most.

const (
	mostHalvings = 3   // of a peer's fan-out, before it is left out
	longestCause = 200 // characters
)

// errLeftOut is the result of a peer's turn once it has been left out.
var errLeftOut = errors.New("it is left out")

// peers reports what happens to the peers of one run.
type peers struct {
	ctx    context.Context
	report *Report
	Progress
}

// tell puts a failure and its consequence into one line, which is shown now and stays in the report.
func (p peers) tell(name string, err error, consequence string) {
	if p.ctx.Err() != nil { // the user has ended the bench
		return
	}
	cause, _, _ := strings.Cut(err.Error(), "\n")
	line := fmt.Sprintf("%s failed (%.*s), and %s.", name, longestCause, cause, consequence)
	p.say("%s", line)
	p.report.Notes = append(p.report.Notes, line)
}

// leaveOut gives up on a peer. The rounds that it has finished stay in the report.
func (p peers) leaveOut(row *Row, err error) {
	if len(row.rounds[figCPU])+len(row.rounds[figLineCPU]) > 0 {
		p.tell(row.Name, err, "only its earlier rounds count")
		return
	}
	p.tell(row.Name, err, "is left out")
	row.rounds, p.report.Results = nil, slices.DeleteFunc(p.report.Results, func(x *Row) bool { return x == row })
}

// peer is a program that asks several BMCs at a time.
type peer struct {
	row    *Row
	every  int                     // see contender
	fanOut int                     // BMCs at a time
	note   func(fanOut int) string // of its row; nil = it stays as it is
	round  func(fanOut int) (sample, error)
}

// enter makes a peer a contender. A turn that fails is repeated with half the fan-out, which then stays. A row has the rounds of one
// fan-out, because the cost of a reading depends on it.
func (p peers) enter(x peer) contender {
	halvings, leftOut := 0, false
	return contender{x.row, x.every, func() (sample, error) {
		for wider := x.fanOut; !leftOut; {
			s, err := x.round(x.fanOut)
			switch {
			case p.ctx.Err() != nil:
				return s, p.ctx.Err()
			case err == nil:
				x.finished(x.fanOut != wider)
				return s, nil
			case halvings == mostHalvings || x.fanOut == 1:
				leftOut = true
				p.leaveOut(x.row, err)
			default:
				halvings, x.fanOut = halvings+1, x.fanOut/2
				p.tell(x.row.Name, err, fmt.Sprintf("is repeated with %d BMCs at a time", x.fanOut))
			}
		}
		return sample{}, errLeftOut
	}}
}

// finished prepares the row for the figures of a turn.
func (x peer) finished(narrowed bool) {
	if narrowed {
		delete(x.row.rounds, figCPU)
		delete(x.row.rounds, figRate)
	}
	if x.note != nil {
		x.row.Note = x.note(x.fanOut)
	}
}

// inWorker is a peer that a worker runs; at returns its contender for a number of concurrent readings.
func (p peers) inWorker(row *Row, window int64, at func(window int64) contender) contender {
	return p.enter(peer{row: row, every: 1, fanOut: int(window), round: func(fanOut int) (sample, error) { return at(int64(fanOut)).round() }})
}
