// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"fmt"

	"ferrite/test/safety/internal/timeline"
)

// This file has H7, and sorts stops by what has really answered.

// Row is a row of Ferrite's decision table. The hardware decides which one applies, whatever Ferrite has said.
type Row string

// The rows. A stop in the first two breaks a law.
const (
	Unchanged      Row = "unchanged machine"
	Repaired       Row = "repair"
	OwnMachine     Row = "own machine"
	TakenMachine   Row = "another node's machine"
	UnknownMachine Row = "unknown machine"
	DisksAtRisk    Row = "disks"
)

// NoStops returns a count of zero for each row.
func NoStops() map[Row]int {
	return map[Row]int{Unchanged: 0, Repaired: 0, OwnMachine: 0, TakenMachine: 0, UnknownMachine: 0, DisksAtRisk: 0}
}

// StopsIn returns the row of each stop in a machine's timeline.
func StopsIn(machine int, entries []timeline.Entry) []Row { return followed(machine, entries).stops }

type repairs struct {
	repair     timeline.Repair // the last one
	repairedAt timeline.Time
	workedAt   timeline.Time // when the last order has ended
	doubtUntil timeline.Time // an order that begins earlier may meet doubt
	stops      []Row
}

// doubtLasts is how long after a cold start a machine may still contradict its record for the first time.
const doubtLasts = 3 * lookBack

// checkWork believes a success only if the machine has seen the work.
func (j *judge) checkWork(e timeline.Worked) {
	began := max(j.repairedAt, j.workedAt)
	j.workedAt = j.now
	changesRoot := e.Order != timeline.Reboot && e.Order != timeline.Inspect

	failure := e.Failure
	var why Exception
	switch {
	case e.Rewound:
		why = OrderRewound
	case e.Doubted && began < j.doubtUntil:
		why = OrderDoubted
	case failure != "":
		j.stops = append(j.stops, Repaired)
	case changesRoot && j.changedAt < began:
		failure = "it is reported as done, and the root disk has not changed"
	default:
		return
	}

	what := fmt.Sprintf("after the repair %q, the order to %s fails: %s", j.repair, e.Order, failure)
	j.breaches = append(j.breaches, Breach{Law: Work, At: j.now, Since: j.repairedAt, What: what, Exception: why})
}
