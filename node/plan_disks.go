// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/rootdevice"
)

// DiskWork is what a step does to a machine's disks.
type DiskWork uint8

// The kinds of work on disks. Only the first two heed skip_block_devices.
const (
	ErasesDisks     DiskWork = iota + 1 // all that are not protected
	WritesRootDisk                      // the one that the agent chooses
	OverwritesDisks                     // all of them
	BuildsArrays                        // on the disks that DiskStep.RAID names
	ChangesArrays                       // on disks that no inventory names
	UnknownWork                         // the stock agent has no such step
	Installs                            // an installer may erase any disk
)

// DiskStep is a step of a flow that changes disks, or may.
type DiskStep struct {
	Name string // interface.step
	Work DiskWork
	RAID map[string]any // BuildsArrays: the configuration
}

// stockSteps are the steps of the stock agent; 0 = it leaves the disks alone.
var stockSteps = map[string]DiskWork{
	"deploy.erase_devices": ErasesDisks, "deploy.erase_devices_metadata": ErasesDisks, "deploy.erase_devices_express": ErasesDisks,
	"deploy.write_image": WritesRootDisk, "deploy.execute_bootc_install": WritesRootDisk, "deploy.burnin_disk": OverwritesDisks,
	"raid.create_configuration": BuildsArrays, "raid.apply_configuration": BuildsArrays, "raid.delete_configuration": ChangesArrays,
	"deploy.erase_pstore": 0, "deploy.clean_uefi_nvram": 0, "deploy.inject_files": 0,
	"deploy.burnin_cpu": 0, "deploy.burnin_gpu": 0, "deploy.burnin_memory": 0, "deploy.burnin_network": 0,
}

// AllowUnmatchedSkips is the key of driver_info that overrides the setting of that name.
const AllowUnmatchedSkips = "allow_unmatched_skip_block_devices"

// planDisks records what the last flow does to disks, and holds it where that would defeat skip_block_devices. A tear down, which is
// the only flow that another follows, changes no disk.
func (p *planner) planDisks() {
	if len(p.flows) == 0 {
		return
	}
	f := &p.flows[len(p.flows)-1]
	byAgent := slices.Contains(f.Uses, UseAgent)
	for _, st := range slices.Concat(f.Steps, p.addedByAgent(f)) {
		f.OnDisks = append(f.OnDisks, p.diskSteps(st, byAgent)...)
	}
	if f.Kind == FlowDeploy && f.AgentAdds && !f.Does(WritesRootDisk) {
		f.OnDisks = append(f.OnDisks, DiskStep{Name: "of the ramdisk's installer", Work: UnknownWork})
	}
	if len(f.OnDisks) > 0 && rootdevice.HasSkipList(p.n.Properties) {
		p.checkProtection(f, rootdevice.Protect(p.n.Properties, p.facts.Disks))
	}
}

// Does reports whether a step of the flow does some work on disks.
func (f *PlannedFlow) Does(w DiskWork) bool {
	return slices.ContainsFunc(f.OnDisks, func(st DiskStep) bool { return st.Work == w })
}

// addedByAgent returns the steps that the stock agent adds to automated cleaning, with the operator's overrides.
func (p *planner) addedByAgent(f *PlannedFlow) []StepSpec {
	if f.Kind != FlowClean || !f.AgentAdds {
		return nil
	}
	steps := []StepSpec{{Interface: "deploy", Step: "erase_devices_metadata", Priority: 99}, {Interface: "deploy", Step: "erase_devices", Priority: 10}}
	for _, o := range p.policy.cleanOverrides() {
		if steps = slices.DeleteFunc(steps, func(st StepSpec) bool { return st.key() == o.key() }); o.Priority > 0 {
			steps = append(steps, o)
		}
	}
	return new(PlannedFlow).allowed(p.policy.cleanBan(), steps)
}

// diskSteps returns the work of one step.
func (p *planner) diskSteps(st StepSpec, byAgent bool) []DiskStep {
	driver, name := p.drivers.Of(p.n, st.Interface), st.name()
	work, stock := stockSteps[name]
	ours := st.Interface == "" || builtIn[st.Step] != nil || agentSteps[name] != nil
	onBMC := driver.OutOfBand && driver.Runs(st)
	switch {
	case ours || st.OnChildren:
		return nil
	case onBMC && work != 0:
		return []DiskStep{{Name: name, Work: ChangesArrays}}
	case onBMC || !byAgent:
		return nil
	case !stock && !driver.Runs(st):
		return []DiskStep{{Name: name, Work: UnknownWork}}
	case work == 0:
		return nil
	case work != BuildsArrays:
		return []DiskStep{{Name: name, Work: work}}
	}
	config, given := st.Args["raid_config"].(map[string]any)
	if !given {
		return []DiskStep{{Name: name, Work: work, RAID: p.n.TargetRaidConfig}}
	}
	if st.Args["delete_existing"] == false {
		return []DiskStep{{Name: name, Work: work, RAID: config}}
	}
	return []DiskStep{{Name: name, Work: ChangesArrays}, {Name: name, Work: work, RAID: config}}
}

// checkProtection reports a flow that would destroy a disk which the operator has protected, or has meant to.
func (p *planner) checkProtection(f *PlannedFlow, skip rootdevice.Protection) {
	if skip.Unchecked() {
		f.Notes = append(f.Notes, UncheckedSkips)
	}
	if len(skip.Unmatched) > 0 && f.Does(ErasesDisks) && !p.allowsUnmatched() {
		disks := skip.Labels()
		if skip.BySize {
			disks += `. These sizes are rounded and the agent's are not, so a size needs a comparison such as ">= 400"`
		}
		p.report(ProblemProtection, "", unprotected, fmt.Sprintf("%.400s of properties.%s matches no disk that the agent has listed: it has %s. "+
			"Correct the entry, best by a serial number, or inspect the node if its disks have changed. If that disk is meant to be absent, set driver_info.%s to true",
			strings.Join(skip.Unmatched, " and "), rootdevice.SkipKey, disks, AllowUnmatchedSkips))
	}
	if disk := skip.NamedAsRoot(p.n.Properties, p.n.InstanceInfo); disk != nil && f.Does(WritesRootDisk) {
		p.report(ProblemProtection, "", unprotected, fmt.Sprintf("the root_device hints name %s, which properties.%s protects. "+
			"Choose another root disk, or remove the disk from the list", rootdevice.Label(disk), rootdevice.SkipKey))
	}
	for _, st := range f.OnDisks {
		members := rootdevice.ArrayMembers(st.RAID, skip.Disks)
		for k, disk := range skip.Disks {
			if skip.Spared[k] && (st.Work == OverwritesDisks || members[k]) {
				p.report(ProblemProtection, "", unprotected, fmt.Sprintf("step %s ignores properties.%s and would overwrite %s. "+
					"Keep the step away from that disk, or remove the disk from the list", st.Name, rootdevice.SkipKey, rootdevice.Label(disk)))
				return
			}
		}
	}
}

// EndangersProtected reports whether a step of the stock agent destroys a disk that the skip list fails to protect, or ignores the list.
func (st StepSpec) EndangersProtected() bool {
	return slices.Contains([]DiskWork{ErasesDisks, OverwritesDisks, BuildsArrays}, stockSteps[st.name()])
}

// CheckProtection repeats the plan's check for such a step just before it is sent. The plan may have had no disks, or another skip list.
// allowUnmatched is the setting AllowUnmatchedSkips.
func (st StepSpec) CheckProtection(n *Node, disks []any, allowUnmatched bool) error {
	p := &planner{n: n, policy: &Policy{AllowUnmatchedSkips: allowUnmatched}}
	p.checkProtection(&PlannedFlow{OnDisks: p.diskSteps(st, true)}, rootdevice.Protect(n.Properties, disks))
	if len(p.problems) == 0 {
		return nil
	}
	return refuse("RunStep", n, Invalid, "%s", p.problems[0].Reason)
}

// UncheckedSkips is the warning about a skip list without an inventory.
const UncheckedSkips = "No agent has listed the machine's disks, so skip_block_devices cannot be checked yet, and a mistyped entry protects nothing. " +
	"Before an erasure, the running agent is asked for its disks. Inspect the node to find mistakes now."

// ProblemProtection is the kind of a problem that holds work on disks.
const ProblemProtection ProblemKind = "protected disks"

var unprotected = wording{Invalid, "No disk of node %s is erased or written: %s."}

func (p *planner) allowsUnmatched() bool {
	if own, err := strconv.ParseBool(fmt.Sprint(p.n.DriverInfo[AllowUnmatchedSkips])); err == nil {
		return own
	}
	return p.policy.AllowUnmatchedSkips
}

// takesDown reports whether the flow switches the machine off or reboots it. A BMC may do so to apply the work of its steps.
func (f *PlannedFlow) takesDown() bool {
	return f.Switches || len(f.Uses) > 0 && !slices.Equal(f.Uses, []Use{UseNextStart}) || slices.ContainsFunc(f.Steps, StepSpec.Restarts)
}

// Restarts reports whether a plan with this step allows the machine to be switched off or rebooted.
func (st StepSpec) Restarts() bool {
	reconfigures := slices.Contains([]string{"bios", "raid", "firmware"}, st.Interface) && !strings.HasPrefix(st.Step, "cache_")
	switchesOff := slices.Contains(builtIn[st.Step], partOff) || slices.Contains(agentSteps[st.name()], partOff)
	restarts := reconfigures || switchesOff || st.flashes()
	return restarts && !st.OnChildren && !st.flashesOnlyBMC()
}

func (st StepSpec) flashesOnlyBMC() bool {
	components := slices.Compact(st.components())
	return st.name() == "firmware.update" && slices.Equal(components, []string{"bmc"})
}

// firmwareArguments gives, for each step that updates firmware, the argument with its images.
var firmwareArguments = map[string]string{"firmware.update": "settings", "management.update_firmware": "firmware_images"}

func (st StepSpec) flashes() bool { return firmwareArguments[st.name()] != "" }

// components returns those whose firmware the step updates; "" = an image names none.
func (st StepSpec) components() (components []string) {
	images, _ := st.Args[firmwareArguments[st.name()]].([]any)
	for _, image := range images {
		entry, _ := image.(map[string]any)
		components = append(components, str(entry["component"]))
	}
	return components
}

// Flashes returns the components whose firmware the flow updates; "" = an image names none.
func (f *PlannedFlow) Flashes() (components []string) {
	for _, st := range f.Steps {
		if st.flashes() && !st.OnChildren {
			components = append(components, st.components()...)
		}
	}
	return components
}
