// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// StepCheckBoot is the step in which a management driver reads boot mode and secure boot back after the boot that has applied them.
// Its argument ForInstance says that this boot starts the instance, and not an agent.
const (
	StepCheckBoot = "check_boot_settings"
	ForInstance   = "instance"
)

// withBootCheck appends that check to the parts of a step that boots an agent or the instance. It is a last part and no step, because
// an older conductor that takes the flow over fails at an unknown step, but passes over a part that it lacks.
func withBootCheck(st StepSpec, parts []part) []part {
	if len(parts) == 0 {
		return parts
	}
	last := parts[len(parts)-1]
	instance := last.power == PowerOn && (st.Interface == "deploy" || st.Step == stepBack) && builtIn[st.Step] == nil
	if !instance && last.waits != WaitAgent {
		return parts
	}
	check := &StepSpec{Interface: "management", Step: StepCheckBoot, Args: map[string]any{ForInstance: instance}, Kept: true}
	return append(slices.Clone(parts), part{name: "check boot mode and secure boot", step: check})
}

func endsWithBootCheck(parts []part) bool {
	return slices.ContainsFunc(parts, func(p part) bool { return p.step != nil && p.step.Step == StepCheckBoot })
}
