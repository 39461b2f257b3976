// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// A firmware update switches its machine off and on in two steps, so that its driver can wait or send an image between them (ADR 82).
// Both count as a reboot for the BMC if one of the driver's follow-ups comes next.
var (
	ShutdownStep = StepSpec{Interface: "power", Step: "power_off", Args: map[string]any{ForBMCArg: true}}
	StartStep    = StepSpec{Interface: "power", Step: "power_on", Args: map[string]any{ForBMCArg: true}}
)

// LastTryArg is the argument of such a step that is repeated after a failure. Another failure ends the flow.
const LastTryArg = "last_try"

// ShutDownFirstKey is the key by which an image of an update says whether the machine is shut down before the image is sent.
const ShutDownFirstKey = "shut_down_first"

// Stopped is what a ShutdownStep has ended.
type Stopped string

// What it can end; "" = nothing.
const (
	StoppedSystem Stopped = "system"
	StoppedAgent  Stopped = "agent"
)

// ShutsDownForUpdate reports whether the step is a ShutdownStep.
func (st StepSpec) ShutsDownForUpdate() bool { return st.isForBMC(ShutdownStep) }

// StartsForUpdate reports whether the step is a StartStep.
func (st StepSpec) StartsForUpdate() bool { return st.isForBMC(StartStep) }

func (st StepSpec) isForBMC(like StepSpec) bool {
	return st.Is(like.Interface, like.Step) && st.Args[ForBMCArg] == true
}
