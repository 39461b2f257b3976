// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// Steps that a boot interface with BootMedia runs. All may be repeated.
const (
	StepMakeISO = "prepare the ISO image"
	StepToken   = "make the agent's token" // a step of its own: the token must be in the log before a BMC reads the CD
	StepInsert  = "insert the CD"
	StepEject   = "eject the CD"
)

func mediaPart(step string) part {
	return part{name: step, step: &StepSpec{Interface: "boot", Step: step}}
}

// viaMedia turns the parts of a network boot into those of a boot from a virtual CD, and ejects the CD when its ramdisk has ended.
func viaMedia(st StepSpec, parts []part) []part {
	off := slices.IndexFunc(parts, func(p part) bool { return p.power == PowerOff })
	boot := slices.IndexFunc(parts, func(p part) bool { return p.boot == networkDevice })
	switch {
	case off < 0:
		return parts
	case boot > off:
		cd := []part{mediaPart(StepToken), mediaPart(StepInsert), {name: "boot from the CD", boot: "cdrom", persist: parts[boot].persist}}
		return slices.Concat(parts[:off], []part{mediaPart(StepMakeISO)}, parts[off:boot], cd, parts[boot+1:])
	case st.Step == stepEnd, st.Step == stepBack, st.is("deploy", "tear_down_agent"):
		return slices.Concat(parts[:off+1], []part{mediaPart(StepEject)}, parts[off+1:])
	}
	return parts
}

// bootsAgentFromCD reports whether the running step boots the agent from a CD. Its first part already needs to know which ramdisk.
func (i *Intent) bootsAgentFromCD() bool {
	return i != nil && i.Media && len(i.Steps) > 0 && slices.ContainsFunc(i.parts(i.Steps[0]), func(p part) bool { return p.waits == WaitAgent })
}

// preparesFirstCD reports whether a flow has done nothing to its machine yet, because the ISO image of its first boot is not ready.
func (i *Intent) preparesFirstCD() bool { return i.bootsAgentFromCD() && i.Part == 0 && !i.Inserted }

// trackCD notes in the intent, before the command is sent, that the drive may hold the flow's CD.
func (i *Intent) trackCD(e Effect) {
	if e.Step.is("boot", StepInsert) || e.Step.is("boot", StepEject) {
		i.Inserted = e.Step.Step == StepInsert
	}
}

// ejectAfterFailure removes the CD of a flow that has ended early.
func (s *step) ejectAfterFailure(powerOff bool) {
	var steps []StepSpec
	if powerOff {
		steps = append(steps, StepSpec{Interface: "power", Step: "power_off"})
	}
	s.begin(Intent{Verb: VerbSteps, Cleanup: true, Steps: append(steps, *mediaPart(StepEject).step)})
}
