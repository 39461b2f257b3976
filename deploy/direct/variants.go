// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"

	"ferrite/bmc"
	"ferrite/node"
)

// The other deploy interfaces clean and service as "direct" does, and install differently.
var (
	// RamdiskSkills: the instance is a kernel and a ramdisk, and no disk is written.
	RamdiskSkills = node.Skills{Kinds: Skills.Kinds, Agent: true, Steps: Skills.Steps, Netboot: true}
	// BootcSkills: the agent installs a bootable container.
	BootcSkills = node.Skills{
		Kinds: Skills.Kinds, Agent: true, Steps: append([]node.StepRow{{Interface: "deploy", Step: bootcStep}}, Skills.Steps...),
		Install: []node.StepSpec{
			{Interface: "deploy", Step: bootcStep, Priority: 80, Agent: true, Kept: true}, {Interface: "deploy", Step: "set_boot_to_disk", Priority: 60},
		},
	}
	// CustomSkills: steps of the site's own ramdisk install the machine.
	CustomSkills = node.Skills{
		Kinds: Skills.Kinds, Agent: true, Steps: Skills.Steps, Install: []node.StepSpec{{Interface: "deploy", Step: "prepare_instance_boot", Priority: 60}},
	}
)

// Drivers makes the drivers of all interfaces that work through the agent, by interface name. They share their connections.
func Drivers(cfg Config) map[string]*bmc.Driver {
	d := New(cfg)
	r := d.Steps.(*runner)
	return map[string]*bmc.Driver{
		"direct":       d,
		"agent":        {Name: "agent", Skills: &AgentSkills, Steps: inBand{r}},
		"ramdisk":      {Name: "ramdisk", Skills: &RamdiskSkills, Steps: ramdiskDeploy{r}},
		"bootc":        {Name: "bootc", Skills: &BootcSkills, Steps: bootcDeploy{customDeploy{r}}},
		"custom-agent": {Name: "custom-agent", Skills: &CustomSkills, Steps: customDeploy{r}},
	}
}

type ramdiskDeploy struct{ *runner }

// ValidateImage requires the kernel and ramdisk of the instance.
func (d ramdiskDeploy) ValidateImage(n *node.Node) error {
	if d.cfg.instanceISO(n) != "" {
		return nil
	}
	for _, key := range []string{"kernel", "ramdisk"} {
		if u, err := url.Parse(str(n.InstanceInfo, key)); err != nil || !slices.Contains([]string{"http", "https", "file"}, u.Scheme) {
			return fmt.Errorf("instance_info has no usable %s: wanted http, https or file URLs in kernel and ramdisk, or boot_iso with virtual media", key)
		}
	}
	return d.cfg.checkParams(n, "instance")
}

// CheckSources asks for the instance's files in a deployment, and for the agent's otherwise.
func (d ramdiskDeploy) CheckSources(ctx context.Context, n *node.Node, deploys bool) error {
	if deploys && d.cfg.bootsMedia(n) {
		return d.checkMedia(ctx, n, d.cfg.instanceISO(n), str(n.InstanceInfo, "kernel"), str(n.InstanceInfo, "ramdisk"))
	}
	if !deploys || len(d.cfg.MACs(n.UUID)) == 0 { // which reports a missing port, too
		return d.runner.CheckSources(ctx, n, false)
	}
	return cmp.Or(d.sources.check(ctx, "kernel", str(n.InstanceInfo, "kernel")), d.sources.check(ctx, "ramdisk", str(n.InstanceInfo, "ramdisk")))
}

type customDeploy struct{ *runner }

// ValidateImage accepts everything: only the site's steps know what they need.
func (customDeploy) ValidateImage(*node.Node) error { return nil }

// CachesImage is false: the steps fetch what they install.
func (customDeploy) CachesImage(*node.Node) bool { return false }

// CheckSources asks for the agent's files only.
func (d customDeploy) CheckSources(ctx context.Context, n *node.Node, _ bool) error {
	return d.runner.CheckSources(ctx, n, false)
}

// RunStep leaves the boot loader to the steps that wrote the disk.
func (d customDeploy) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if c.Step.Step == "prepare_instance_boot" {
		return bmc.StepResult{}, nil
	}
	return d.runner.RunStep(ctx, c)
}
