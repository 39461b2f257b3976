// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"
	"strconv"
	"strings"
)

// JobBaseline is the verb of a job that applies a baseline. It is stored as a firmware job.
const JobBaseline = "baseline"

// baselineTerm begins a line before the field terms of such a job, which goes on with NAME/FIRST. An older conductor keeps the selector
// when it rewrites the job, and refuses each node because it cannot parse this term.
const baselineTerm = "baseline_job_needs_newer_conductor="

// SetBaseline marks a job as one that applies a baseline. Its first targets must all succeed before any other starts (J8).
func (s *JobSpec) SetBaseline(name string, first int) {
	shown, terms, _ := strings.Cut(s.Selector, "\n")
	s.Selector = fmt.Sprintf("%s\n%s%s/%d\n%s", shown, baselineTerm, name, first, withoutBaseline(terms))
}

// Baseline returns what SetBaseline has stored; the name is "" for any other job.
func (s *JobSpec) Baseline() (name string, first int) {
	_, terms, _ := strings.Cut(s.Selector, "\n")
	line, _, _ := strings.Cut(terms, "\n")
	value, ok := strings.CutPrefix(line, baselineTerm)
	if !ok {
		return "", 0
	}
	name, number, _ := strings.Cut(value, "/")
	first, _ = strconv.Atoi(number) // SetBaseline has written it
	return name, first
}

func withoutBaseline(terms string) string {
	if strings.HasPrefix(terms, baselineTerm) {
		_, terms, _ = strings.Cut(terms, "\n")
	}
	return terms
}

// FirstFailed reports whether one of the first targets of a baseline job has not succeeded. No other starts before all of them have.
func (j *Job) FirstFailed() bool {
	_, first := j.Spec.Baseline()
	return !j.Spec.DryRun && j.Succeeded < first && j.Failed+j.Unconfirmed > 0
}

// WaveOf returns the number of a target's wave, from 1, and the indexes that begin this wave and the next. The first targets of a
// baseline job share no wave with the others.
func (j *Job) WaveOf(index int) (number, begin, end int) {
	_, first := j.Spec.Baseline()
	size := j.Spec.WaveSize
	if size <= 0 {
		size = j.Total + 1
	}
	if index < first {
		begin = index - index%size
		return index/size + 1, begin, min(begin+size, first)
	}
	begin = index - (index-first)%size
	return (first+size-1)/size + (index-first)/size + 1, begin, begin + size
}
