// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"
)

// maxRescuePassword bounds the work of hashing, which grows with the square of the length.
const maxRescuePassword = 256

// inspection plans an inspection. One by the BMC has no steps.
func (p *planner) inspection() {
	f, byAgent := p.begin(FlowInspect), p.drivers.Of(p.n, "inspect").Agent
	p.useParts(f, byAgent)
	p.needsDriver("inspect")
	if !byAgent {
		return
	}
	p.report(ProblemPower, "power", badInspectInfo, p.facts.PowerInvalid)
	p.report(ProblemBoot, "inspect", badInspectInfo, p.checks.Use(p.n, UseInspection))
	p.use(f, UseInspection)
	f.Steps = []StepSpec{{Step: stepBoot}}
	if p.policy.PreCreatePorts && p.facts.Portless && p.drivers.Of(p.n, "management").Runs(listCards) {
		f.Steps = slices.Insert(f.Steps, 0, StepSpec{Step: "power_off", Args: map[string]any{forPorts: true}})
	}
	if p.policy.InspectPowerOff {
		f.Steps = append(f.Steps, StepSpec{Step: stepEnd})
	} else {
		f.Steps = append(f.Steps, p.drivers.hookStep(p.n, RamdiskStays, stepStay)...)
	}
}

// rescue plans the boot of the rescue system.
func (p *planner) rescue(m SetProvision) {
	f, byAgent := p.begin(FlowRescue), p.drivers.Of(p.n, "rescue").Agent
	p.useParts(f, byAgent)
	p.needsDriver("rescue")
	if strings.TrimSpace(m.RescuePassword) == "" {
		p.report(ProblemPassword, "", plainly, `A non-empty "rescue_password" is required when setting target provision state to rescue`)
	}
	if !byAgent {
		p.useInstanceAgain(f, false)
		return
	}
	if size := len(m.RescuePassword); size > maxRescuePassword {
		p.report(ProblemPassword, "", plainly, fmt.Sprintf(`"rescue_password" has %d bytes: wanted at most %d.`, size, maxRescuePassword))
	}
	p.report(ProblemPower, "power", badRescueInfo, p.facts.PowerInvalid)
	p.report(ProblemBoot, "rescue", badRescueInfo, p.checks.Use(p.n, UseRescue))
	if !p.drivers.Of(p.n, "boot").Pretends {
		p.needsPort(badDeployInfo)
	}
	p.useInstanceAgain(f, true)
	p.use(f, UseRescue)
	f.Steps = []StepSpec{{Step: stepBoot}, {Interface: "rescue", Step: "rescue", Args: map[string]any{RescuePassword: m.RescuePassword}}}
	f.Steps = append(f.Steps, p.drivers.hookStep(p.n, RamdiskStays, stepStay)...)
}

// unrescue plans the return to the instance. It is the only way back, so no file of the instance can refuse it.
func (p *planner) unrescue() {
	f := p.begin(FlowUnrescue)
	p.useParts(f, false)
	p.needsDriver("rescue")
	if p.drivers.Of(p.n, "rescue").Agent {
		p.report(ProblemBoot, "rescue", badRescueInfo, errorText(p.drivers.CheckBootMode(p.n)))
		f.Steps = []StepSpec{{Step: stepBack}}
	}
}
