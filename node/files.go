// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// StepImage downloads and verifies the instance's image on the conductor. The deploy driver runs it.
const StepImage = "fetch the image"

// WaitFile is the wait for a step that PreparesFile. It has no deadline, because the download fails by itself when it stalls.
const WaitFile Wait = "the conductor to fetch a file"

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
