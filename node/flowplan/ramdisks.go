// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
)

// MaxRescuePassword bounds the work of hashing, which grows with the square of the length.
const MaxRescuePassword = 256

// inspection plans an inspection. One by the BMC has no steps.
func (p *planner) inspection() {
	f, byAgent := p.begin(node.FlowInspect), p.drivers.Of(p.n, "inspect").Agent
	p.useParts(f, byAgent)
	p.needsDriver("inspect")
	if !byAgent {
		return
	}
	p.report(ProblemPower, "power", badInspectInfo, p.facts.PowerInvalid)
	p.report(ProblemBoot, "inspect", badInspectInfo, p.checks.Use(p.n, node.UseInspection))
	p.use(f, node.UseInspection)
	f.Steps = []node.StepSpec{{Step: node.StepBoot}}
	if p.policy.PreCreatePorts && p.facts.Portless && p.drivers.Of(p.n, "management").Runs(node.ListCardsStep) {
		f.Steps = slices.Insert(f.Steps, 0, node.StepSpec{Step: "power_off", Args: map[string]any{node.ForPortsArg: true}})
	}
	if p.policy.InspectPowerOff {
		f.Steps = append(f.Steps, node.StepSpec{Step: node.StepEnd})
	} else {
		f.Steps = append(f.Steps, p.drivers.HookStep(p.n, node.RamdiskStays, node.StepStay)...)
	}
}

// rescue plans the boot of the rescue system.
func (p *planner) rescue(m node.SetProvision) {
	f, byAgent := p.begin(node.FlowRescue), p.drivers.Of(p.n, "rescue").Agent
	p.useParts(f, byAgent)
	p.needsDriver("rescue")
	if strings.TrimSpace(m.RescuePassword) == "" {
		p.report(ProblemPassword, "", plainly, `A non-empty "rescue_password" is required when setting target provision state to rescue`)
	}
	if !byAgent {
		p.useInstanceAgain(f, false)
		return
	}
	if size := len(m.RescuePassword); size > MaxRescuePassword {
		p.report(ProblemPassword, "", plainly, fmt.Sprintf(`"rescue_password" has %d bytes: wanted at most %d.`, size, MaxRescuePassword))
	}
	p.report(ProblemPower, "power", badRescueInfo, p.facts.PowerInvalid)
	p.report(ProblemBoot, "rescue", badRescueInfo, p.checks.Use(p.n, node.UseRescue))
	if !p.drivers.Of(p.n, "boot").Pretends {
		p.needsPort(badDeployInfo)
	}
	p.useInstanceAgain(f, true)
	p.use(f, node.UseRescue)
	f.Steps = []node.StepSpec{{Step: node.StepBoot}, {Interface: "rescue", Step: "rescue", Args: map[string]any{node.RescuePassword: m.RescuePassword}}}
	f.Steps = append(f.Steps, p.drivers.HookStep(p.n, node.RamdiskStays, node.StepStay)...)
}

// unrescue plans the return to the instance. It is the only way back, so no file of the instance can refuse it.
func (p *planner) unrescue() {
	f := p.begin(node.FlowUnrescue)
	p.useParts(f, false)
	p.needsDriver("rescue")
	if p.drivers.Of(p.n, "rescue").Agent {
		p.report(ProblemBoot, "rescue", badRescueInfo, errorText(p.drivers.CheckBootMode(p.n)))
		f.Steps = []node.StepSpec{{Step: node.StepBack}}
	}
}
