// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"time"
)

// StepImage downloads and verifies the instance's image on the conductor. The deploy driver runs it.
const StepImage = "fetch the image"

// WaitFile is the wait for a step that PreparesFile. It has no deadline, because the download fails by itself when it stalls.
const WaitFile Wait = "the conductor to fetch a file"

// longestLockedWait bounds the wait for a file in a state that cannot pause. The node stays reserved, and nobody can abort the wait.
const longestLockedWait = 30 * time.Minute

// awaitsFileLocked polls for a pending file within the open operation, if the node's state has no wait state: a ramdisk instance needs its
// ISO image also after a rescue or an aborted service. It reports whether the wait goes on, and turns m into a failure at the deadline.
func (s *step) awaitsFileLocked(i *Intent, m *Done) bool {
	p, _ := i.part()
	if _, pauses := Next(s.n.ProvisionState, "wait"); pauses || m.Task == "" || m.Err != "" || p.step == nil || !p.step.PreparesFile() {
		return false
	}
	if s.env.Now.Sub(i.Since) >= longestLockedWait {
		m.Task, m.Err = "", fmt.Sprintf("the file is not ready after %s", longestLockedWait)
		return false
	}
	e := s.nextStep(i)
	e.Kind = FollowStep
	s.next(e)
	return true
}

// PreparesFile reports whether the step only fills the conductor's cache.
func (st StepSpec) PreparesFile() bool { return st.is("", StepImage) || st.is("boot", StepMakeISO) }

// WritesImage reports whether the step writes the instance's image to the disk.
func (st StepSpec) WritesImage() bool { return st.Interface == "deploy" && st.Step == "write_image" }

// imageFirst puts StepImage before all other steps, so that a bad image fails a deployment while the machine is untouched.
func (s *step) imageFirst(steps []StepSpec) []StepSpec {
	if !s.env.Facts.CachesImage || !slices.ContainsFunc(steps, StepSpec.WritesImage) {
		return steps
	}
	return slices.Insert(steps, 0, StepSpec{Step: StepImage})
}
