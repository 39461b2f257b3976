// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"sort"
	"time"
)

// WaveCheck says what a site checks between the waves of a job. Unless it is "", each wave waits until it is continued (J10).
type WaveCheck string

// The checks between waves.
const (
	CheckBefore WaveCheck = "before" // that the next wave may start
	CheckAfter  WaveCheck = "after"  // also that the last wave is back in service, so the job needs no interval
)

// LongestWait is how long a wave waits for its continue before the job is canceled. Draining a batch system can take days.
const LongestWait = 7 * 24 * time.Hour

// NeedsContinue reports whether the next node to start belongs to a wave that has not been continued.
func (j *Job) NeedsContinue() bool {
	next, _, _ := j.WaveOf(j.Started)
	return j.Spec.WaveCheck != "" && !j.Spec.DryRun && next > j.Continued
}

// WaitingWave returns the number of the wave that can be continued now; 0 = there is none.
func (j *Job) WaitingWave() int {
	if !j.NeedsContinue() || j.Startable() == 0 {
		return 0
	}
	return j.Continued + 1
}

// WaitsUntil returns when a job with a waiting wave counts as abandoned.
func (j *Job) WaitsUntil() time.Time {
	return cmp.Or(j.WaveEndedAt, j.CreatedAt).Add(j.Spec.Interval + LongestWait)
}

// Waves returns the number of the job's waves.
func (j *Job) Waves() int {
	last, _, _ := j.WaveOf(max(j.Total-1, 0))
	return last
}

// WaveBegin returns the index of a wave's first target, or Total if there is no such wave.
func (j *Job) WaveBegin(wave int) int {
	return sort.Search(j.Total, func(index int) bool {
		number, _, _ := j.WaveOf(index)
		return number >= wave
	})
}
