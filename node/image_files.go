// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
)

// File is something that a flow fetches from another server.
type File struct {
	Use    Use
	Key    string // the key or setting that names it
	Value  string // a URL or an ID, as it is given; it may hold a secret
	OfNode bool   // the node's own driver_info or instance_info has the key, and not only the conductors' settings
	Reader Reader
}

// Reader says who fetches a File from its server.
type Reader int

// The readers of files.
const (
	ByMachine   Reader = iota // its firmware or its agent, directly or through the boot server
	ByBMC                     // directly or through the boot server
	ByConductor               // which converts the file or builds a CD from it
)

// StepImage verifies the instance's image on the conductor, and caches one that the conductors serve. The deploy driver runs it.
const StepImage = "fetch the image"

// WaitFile is the wait for a step that PreparesFile. It has no deadline, because the download fails by itself when it stalls.
const WaitFile Wait = "the conductor to fetch a file"

// PreparesFile reports whether the step only has the conductor fetch a file.
func (st StepSpec) PreparesFile() bool { return st.Is("", StepImage) || st.Is("boot", StepMakeISO) }

// WritesImage reports whether the step writes the instance's image to the disk.
func (st StepSpec) WritesImage() bool { return st.Interface == "deploy" && st.Step == "write_image" }

// ImageAgain repeats StepImage for a checked or resolved image before a step: after the agent's boot, and after steps that precede the writing. A
// conductor that has taken the flow over meanwhile then waits for Glance with the node paused.
func (n *Node) ImageAgain(steps []StepSpec, before func(StepSpec) bool) []StepSpec {
	at := slices.IndexFunc(steps, before)
	_, checked := n.CheckedImage()
	asked := checked || n.ResolvedImage() != nil
	if !asked || at <= 0 || steps[at-1].Step == StepPlan {
		return steps
	}
	return slices.Insert(steps, at, StepSpec{Step: StepImage})
}

// ImageSource is the key of instance_info that names the disk image.
const ImageSource = "image_source"
