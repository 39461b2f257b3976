// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"
	"strings"
)

// JobBaseline is the verb of a job that applies a baseline. It is stored as a firmware job.
const JobBaseline = "baseline"

// baselineTerm begins a line before the field terms of such a job, which goes on with NAME/ALL/TOGETHER. Stored jobs and release 0.4.0
// have no other sign of a baseline, so the text must stay as it is.
const baselineTerm = "baseline_job_needs_newer_conductor="

// Trial counts the first targets of a baseline job, which must all succeed before any other starts (J8).
type Trial struct {
	All      int
	Together int // one of each model, which may share a wave; each of the others may get their images, so it has a wave of its own
}

// SetBaseline marks a job as one that applies a baseline.
func (s *JobSpec) SetBaseline(name string, t Trial) {
	shown, terms, _ := strings.Cut(s.Selector, "\n")
	s.Selector = fmt.Sprintf("%s\n%s%s/%d/%d\n%s", shown, baselineTerm, name, t.All, t.Together, withoutBaseline(terms))
}

// Baseline returns what SetBaseline has stored; the name is "" for any other job.
func (s *JobSpec) Baseline() (name string, t Trial) {
	_, terms, _ := strings.Cut(s.Selector, "\n")
	line, _, _ := strings.Cut(terms, "\n")
	value, ok := strings.CutPrefix(line, baselineTerm)
	if !ok {
		return "", t
	}
	name, numbers, _ := strings.Cut(value, "/")
	_, _ = fmt.Sscanf(numbers, "%d/%d", &t.All, &t.Together) // SetBaseline has written them
	return name, t
}

func withoutBaseline(terms string) string {
	if strings.HasPrefix(terms, baselineTerm) {
		_, terms, _ = strings.Cut(terms, "\n")
	}
	return terms
}

// FirstFailed reports whether one of the first targets of a baseline job has not succeeded. No other starts before all of them have.
func (j *Job) FirstFailed() bool {
	_, trial := j.Spec.Baseline()
	return !j.Spec.DryRun && j.Succeeded < trial.All && j.Failed+j.Unconfirmed > 0
}

// WaveOf returns the number of a target's wave, from 1, and the indexes that begin this wave and the next. The first targets of a
// baseline job share no wave with the others.
func (j *Job) WaveOf(index int) (number, begin, end int) {
	_, trial := j.Spec.Baseline()
	size := j.Spec.WaveSize
	if size <= 0 {
		size = j.Total + 1
	}
	shared := (trial.Together + size - 1) / size // the waves of the first machine of each model
	switch {
	case index < trial.Together:
		begin = index - index%size
		return index/size + 1, begin, min(begin+size, trial.Together)
	case index < trial.All:
		return shared + index - trial.Together + 1, index, index + 1
	default:
		begin = index - (index-trial.All)%size
		return shared + trial.All - trial.Together + (index-trial.All)/size + 1, begin, begin + size
	}
}
