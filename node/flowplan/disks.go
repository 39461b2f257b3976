// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

// DiskStep is a step of a flow that changes disks, or may.
type DiskStep struct {
	Name string // interface.step
	Work node.DiskWork
	RAID map[string]any // BuildsArrays: the configuration
}

// planDisks records what the last flow does to disks, and holds it where that would defeat skip_block_devices. A tear down, which is
// the only flow that another follows, changes no disk.
func (p *planner) planDisks() {
	if len(p.flows) == 0 {
		return
	}
	f := &p.flows[len(p.flows)-1]
	byAgent := slices.Contains(f.Uses, node.UseAgent)
	for _, st := range slices.Concat(f.Steps, p.addedByAgent(f)) {
		f.OnDisks = append(f.OnDisks, p.diskSteps(st, byAgent)...)
	}
	if f.Kind == node.FlowDeploy && f.AgentAdds && !f.Does(node.WritesRootDisk) {
		f.OnDisks = append(f.OnDisks, DiskStep{Name: "of the ramdisk's installer", Work: node.UnknownWork})
	}
	if f.Kind == node.FlowDeploy && !byAgent {
		p.checkMissedAhead()
	}
	if len(f.OnDisks) > 0 {
		p.checkSpelling()
	}
	if len(f.OnDisks) > 0 && rootdevice.HasSkipList(p.n.Properties) {
		forecast := ForecastDisks(p.n, p.facts.Disks)
		p.checkProtection(f, forecast.Skip)
		p.checkRootAhead(f, forecast)
	}
}

// checkRootAhead refuses an image that the skip list will stop, before a system is switched off for it. A missing disk
// refuses nothing here, because it may have been replaced since.
func (p *planner) checkRootAhead(f *Flow, forecast *DiskForecast) {
	if f.OnDisks[0].Work != node.WritesRootDisk { // an earlier step changes the disks
		return
	}
	root := forecast.Root()
	switch {
	case root.stop.Stop == stake.RootProtected:
		reason := fmt.Sprintf(rootStops[stake.RootProtected], root.stop.Disk.Label())
		p.report(ProblemProtection, "", unprotected, reason+". Remove it from the list, or choose another. "+nameTheRoot)
	case root.Guessed && f.UnmatchedSkips && p.n.ProvisionState == node.Active:
		p.report(ProblemProtection, "", unprotected, unmatchedEntry(forecast.Skip)+". "+nameTheRoot+correctTheEntry)
	}
}

// Does reports whether a step of the flow does some work on disks.
func (f *Flow) Does(w node.DiskWork) bool {
	return slices.ContainsFunc(f.OnDisks, func(st DiskStep) bool { return st.Work == w })
}

// addedByAgent returns the steps that the stock agent adds to automated cleaning, with the operator's overrides.
func (p *planner) addedByAgent(f *Flow) []node.StepSpec {
	if f.Kind != node.FlowClean || !f.AgentAdds {
		return nil
	}
	steps := []node.StepSpec{{Interface: "deploy", Step: "erase_devices_metadata", Priority: 99}, {Interface: "deploy", Step: "erase_devices", Priority: 10}}
	for _, o := range p.policy.CleanOverrides() {
		steps = slices.DeleteFunc(steps, func(st node.StepSpec) bool { return st.Key() == o.Key() })
		if o.Priority > 0 {
			steps = append(steps, o)
		}
	}
	return new(Flow).allowed(CleanBan(p.policy), steps)
}

// diskSteps returns the work of one step.
func (p *planner) diskSteps(st node.StepSpec, byAgent bool) []DiskStep {
	driver, name := p.drivers.Of(p.n, st.Interface), st.Name()
	work, stock := node.StockSteps[name]
	ours := st.Interface == "" || node.BuiltInSteps[st.Step] != nil || node.AgentSteps[name] != nil
	onBMC := driver.OutOfBand && driver.Runs(st)
	unknown := !stock && !driver.Runs(st) && !slices.Contains(p.policy.HarmlessSteps, name)
	switch {
	case ours || st.OnChildren:
		return nil
	case onBMC && work != 0:
		return []DiskStep{{Name: name, Work: node.ChangesArrays}}
	case onBMC || !byAgent:
		return nil
	case unknown:
		return []DiskStep{{Name: name, Work: node.UnknownWork}}
	case work == 0:
		return nil
	case work != node.BuildsArrays:
		return []DiskStep{{Name: name, Work: work}}
	}
	config, given := st.Args["raid_config"].(map[string]any)
	if !given {
		return []DiskStep{{Name: name, Work: work, RAID: p.n.TargetRaidConfig}}
	}
	if st.Args["delete_existing"] == false {
		return []DiskStep{{Name: name, Work: work, RAID: config}}
	}
	return []DiskStep{{Name: name, Work: node.ChangesArrays}, {Name: name, Work: work, RAID: config}}
}

// checkProtection reports a flow that would destroy a disk which the operator has protected, or has meant to.
func (p *planner) checkProtection(f *Flow, skip rootdevice.Protection) {
	if skip.Unchecked() {
		f.Notes = append(f.Notes, node.UncheckedSkips)
	}
	if skip.Unchecked() && skip.ByName && f.Does(node.ErasesDisks) {
		p.report(ProblemSkipList, "", unprotected, "properties."+rootdevice.SkipKey+" has a device name, which may mean any disk "+
			"while no agent has listed them. Name the disk by its serial number, or inspect the node")
	}
	f.UnmatchedSkips = len(skip.Unmatched) > 0 && !p.allowsUnmatched()
	if f.UnmatchedSkips && f.Does(node.ErasesDisks) {
		disks := skip.Labels()
		if skip.BySize {
			disks += `. These sizes are rounded and the agent's are not, so a size needs a comparison such as ">= 400"`
		}
		p.report(ProblemProtection, "", unprotected, fmt.Sprintf("%.400s of properties.%s matches no disk that the agent has listed: it has %s. "+
			"Correct the entry, best by a serial number, or inspect the node if its disks have changed. %s",
			strings.Join(skip.Unmatched, " and "), rootdevice.SkipKey, disks, allowTheEntry))
	}
	if disk := skip.NamedAsRoot(p.n.Properties, p.n.InstanceInfo); disk != nil && f.Does(node.WritesRootDisk) {
		p.report(ProblemProtection, "", unprotected, fmt.Sprintf("the root_device hints name %s, which properties.%s protects. "+
			"Choose another root disk, or remove the disk from the list", rootdevice.Label(disk), rootdevice.SkipKey))
	}
	for _, st := range f.OnDisks {
		members := rootdevice.ArrayMembers(st.RAID, skip.Disks)
		for k, disk := range skip.Disks {
			if skip.Spared[k] && (st.Work == node.OverwritesDisks || members[k]) {
				p.report(ProblemProtection, "", unprotected, fmt.Sprintf("step %s ignores properties.%s and would overwrite %s. "+
					"Keep the step away from that disk, or remove the disk from the list", st.Name, rootdevice.SkipKey, rootdevice.Label(disk)))
				return
			}
		}
	}
}

// ProblemProtection is the kind of a problem that holds work on disks.
const ProblemProtection ProblemKind = "protected disks"

var unprotected = wording{node.Invalid, "No disk of node %s is erased or written: %s."}

func (p *planner) allowsUnmatched() bool {
	if own, err := strconv.ParseBool(fmt.Sprint(p.n.DriverInfo[node.AllowUnmatchedSkips])); err == nil {
		return own
	}
	return p.policy.AllowUnmatchedSkips
}

// takesDown reports whether the flow switches the machine off or reboots it. A BMC may do so to apply the work of its steps.
func (f *Flow) takesDown() bool {
	return f.Switches || len(f.Uses) > 0 && !slices.Equal(f.Uses, []node.Use{node.UseNextStart}) || slices.ContainsFunc(f.Steps, node.StepSpec.Restarts)
}

// Flashes returns the components whose firmware the flow updates; "" = an image names none.
func (f *Flow) Flashes() (components []string) {
	for _, st := range f.Steps {
		if st.Flashes() && !st.OnChildren {
			components = append(components, st.Components()...)
		}
	}
	return components
}
