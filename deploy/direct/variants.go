// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/gate"
)

// The other deploy interfaces clean and service as "direct" does, and install differently.
var (
	// RamdiskSkills: the instance is a kernel and a ramdisk, and no disk is written.
	RamdiskSkills = node.Skills{Kinds: Skills.Kinds, Agent: true, Steps: Skills.Steps, Netboot: true, Suits: wantsRamdisk}
	// BootcSkills: the agent installs a bootable container.
	BootcSkills = node.Skills{
		Kinds: Skills.Kinds, Agent: true, Steps: append([]node.StepRow{{Interface: "deploy", Step: bootcStep, Acts: gate.Erases}}, Skills.Steps...), Suits: wantsBootc,
		Install: []node.StepSpec{
			{Interface: "deploy", Step: bootcStep, Priority: 80, Agent: true, Kept: true}, {Interface: "deploy", Step: "set_boot_to_disk", Priority: 60},
		},
	}
	// CustomSkills: steps of the site's own ramdisk install the machine.
	CustomSkills = node.Skills{
		Kinds: Skills.Kinds, Agent: true, Steps: Skills.Steps, Install: []node.StepSpec{{Interface: "deploy", Step: "prepare_instance_boot", Priority: 60}},
	}
	// AutodetectSkills: one of the others installs the machine, chosen by instance_info.
	AutodetectSkills = node.Skills{Kinds: Skills.Kinds, Agent: true, Steps: Skills.Steps, Detects: true}
)

// wantsRamdisk reports whether an instance asks to run from memory. Kernel and ramdisk alone do not say so, since a partition image has
// them too. Only a clear no counts as one, because the alternative overwrites the disk.
func wantsRamdisk(instance map[string]any) bool {
	v := instance["ironic_ramdisk_deploy"]
	return v != nil && !slices.Contains([]string{"", "false", "f", "no", "n", "off", "0"}, strings.ToLower(strings.TrimSpace(fmt.Sprint(v))))
}

// wantsBootc reports whether an instance's image is in a container registry.
func wantsBootc(instance map[string]any) bool {
	return strings.HasPrefix(strings.ToLower(str(instance, "image_source")), "oci://")
}

// Describe declares the interfaces that work through the agent. They share their connections.
func Describe(cfg *Config) bmc.Descriptor {
	var r *runner
	direct := func() *bmc.Driver { return deployDriver(r) }
	return bmc.Descriptor{
		Start: func(bmc.Host) error { r = newRunner(*cfg); return nil },
		Interfaces: []bmc.Interface{
			{Name: "agent", Skills: &AgentSkills, New: func() *bmc.Driver { return &bmc.Driver{Steps: inBand{r}, Agent: inBand{r}, Uses: r} }},
			{Name: "direct", Skills: &Skills, Late: true, New: direct},
			{Name: "autodetect", Skills: &AutodetectSkills, Late: true, New: direct},
			{Name: "ramdisk", Skills: &RamdiskSkills, Late: true, New: func() *bmc.Driver { return deployDriver(ramdiskDeploy{r}) }},
			{Name: "bootc", Skills: &BootcSkills, OptIn: true, New: func() *bmc.Driver { return deployDriver(bootcDeploy{customDeploy{r}}) }},
			{Name: "custom-agent", Skills: &CustomSkills, OptIn: true, New: func() *bmc.Driver { return deployDriver(customDeploy{r}) }},
		},
	}
}

type ramdiskDeploy struct{ *runner }

// ValidateImage requires the kernel and ramdisk of the instance.
func (d ramdiskDeploy) ValidateImage(n *node.Node) error {
	if err := d.cfg.Drivers.CheckBootMode(n); err != nil {
		return err
	}
	if iso := d.cfg.instanceISO(n); iso != "" && d.cfg.bootsMedia(n) {
		return checkISO("boot_iso", d.cfg.unlessInGlance(iso))
	} else if iso != "" { // iPXE reads no share
		return checkFile("boot_iso", d.cfg.unlessInGlance(iso))
	}
	for _, key := range []string{"kernel", "ramdisk"} {
		if d.cfg.inGlance(str(n.InstanceInfo, key)) {
			continue
		}
		if u, err := url.Parse(str(n.InstanceInfo, key)); err != nil || !slices.Contains([]string{"http", "https", "file"}, u.Scheme) {
			return fmt.Errorf("instance_info has no usable %s: wanted http, https or file URLs in kernel and ramdisk, or in boot_iso", key)
		}
	}
	return cmp.Or(d.cfg.checkFiles(n, "", "", str(n.InstanceInfo, "kernel"), str(n.InstanceInfo, "ramdisk")), d.cfg.checkParams(n, "instance"))
}

type customDeploy struct{ *runner }

// ValidateImage checks no image: only the site's steps know what they need.
func (d customDeploy) ValidateImage(n *node.Node) error { return d.validateInstall(n) }

// CachesImage is false: the steps fetch what they install.
func (customDeploy) CachesImage(*node.Node) bool { return false }

// RunStep leaves the boot loader to the steps that wrote the disk.
func (d customDeploy) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if c.Step.Step == "prepare_instance_boot" {
		return bmc.StepResult{}, nil
	}
	return d.runner.RunStep(ctx, c)
}
