// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"path"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// This file finds the faults of processors and memory, in the machine's own system and on its baseboards.

// The names of gaps.
const (
	memoryPart     = "memory"
	processorsPart = "processors"
	baseboardPart  = "baseboard parts"
)

// vouchesForMemory reports whether a system says that all its memory is well. The summary knows better than the rollup.
func vouchesForMemory(system object) bool {
	if summary := system.Object("MemorySummary"); isRated(summary) {
		return severityOf(summary) == ""
	}
	return system.Text("Status", "HealthRollup") == "OK"
}

// processorsIn reads the processors and GPUs of a system. gap is their name if they cannot be read.
func (s *faultSurvey) processorsIn(system object, gap string) {
	before := len(s.Faults)
	s.strictly(func() {
		for _, p := range s.listAtOnce(gap, system.Link("Processors")) {
			kind := health.Processor
			if p.Text("ProcessorType") == "GPU" {
				kind = health.GPU
			}
			s.part(p.Link(), kind, p)
		}
	})
	s.summary(system, "ProcessorSummary", health.Processor, before)
}

// memoryIn is processorsIn for memory modules.
func (s *faultSurvey) memoryIn(system object, gap string) {
	before := len(s.Faults)
	s.strictly(func() { s.parts(health.Memory, s.listAtOnce(gap, system.Link("Memory"))) })
	s.summary(system, "MemorySummary", health.Memory, before)
}

// summary notes what a system says about all its parts of one kind. Their own faults begin at the index from.
func (s *faultSurvey) summary(system object, name string, kind health.Kind, from int) {
	o := system.Object(name)
	if !o.Has("Status") {
		return
	}
	f := health.Fault{ID: system.Link() + "#" + name, Kind: kind, Condition: health.Degraded, Text: name + ": " + statusText(o)}
	if severityOf(o) == node.HealthCritical {
		f.Condition = health.Failed
	}
	s.whole(o, f, from)
}

// baseboard reads a further system, whose status the power sync does not see.
func (s *faultSurvey) baseboard(board object) {
	before := len(s.Faults)
	s.memoryIn(board, baseboardPart)
	s.processorsIn(board, baseboardPart)
	f := health.Fault{ID: board.Link(), Kind: health.Machine, Condition: "baseboard reports a fault", Place: path.Base(board.Link()), Text: statusText(board)}
	s.whole(board, f, before)
}

// whole notes a status that stands for several parts. A bad one is the fault f, unless a fault from the index on is as severe.
func (s *faultSurvey) whole(o object, f health.Fault, from int) {
	s.Parts[f.ID], f.Severity = isRated(o), severityOf(o)
	explained := slices.ContainsFunc(s.Faults[from:], func(part health.Fault) bool { return !health.Worse(f.Severity, part.Severity) })
	if f.Severity != "" && !explained {
		s.Faults = append(s.Faults, f)
	}
}
