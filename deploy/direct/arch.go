// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"ferrite/internal/host/cpuarch"
	"ferrite/node"
)

// ByArch holds the kernels and ramdisks that differ between architectures, as pairs of the form ARCH:URL.
type ByArch struct {
	Kernels        []string `setting:"deploy_kernel_by_arch"`
	Ramdisks       []string `setting:"deploy_ramdisk_by_arch"`
	RescueKernels  []string `setting:"rescue_kernel_by_arch"`
	RescueRamdisks []string `setting:"rescue_ramdisk_by_arch"`
}

// Validate refuses a kernel without its ramdisk, and the reverse: the common one is for another architecture.
func (b ByArch) Validate() error {
	return cmp.Or(validatePairs("deploy", b.Kernels, b.Ramdisks), validatePairs("rescue", b.RescueKernels, b.RescueRamdisks))
}

func validatePairs(prefix string, kernels, ramdisks cpuarch.List) error {
	k, r := prefix+"_kernel_by_arch", prefix+"_ramdisk_by_arch"
	if err := cmp.Or(kernels.Validate(k, "aarch64:http://images.example/kernel"), ramdisks.Validate(r, "aarch64:http://images.example/ramdisk")); err != nil {
		return err
	}
	for _, pair := range slices.Concat(kernels, ramdisks) {
		if arch, _ := cpuarch.Split(pair); kernels.Get(arch) == "" || ramdisks.Get(arch) == "" {
			return fmt.Errorf("only one of %s and %s has a value for %s: wanted both", k, r, arch)
		}
	}
	return nil
}

// names reports whether one of the values is this Glance image.
func (b ByArch) names(id string) bool {
	return slices.ContainsFunc(slices.Concat(b.Kernels, b.Ramdisks, b.RescueKernels, b.RescueRamdisks), func(pair string) bool {
		_, value := cpuarch.Split(pair)
		return node.GlanceID(value) == id
	})
}

// HasRamdisk reports whether the settings name an agent for any architecture.
func (c Config) HasRamdisk() bool {
	return c.Kernel != "" && c.Ramdisk != "" || len(c.ByArch.Kernels) > 0
}

// siteFiles returns the deploy or rescue pair of the settings for a node: that of its architecture, or else the common one. Without either,
// a node of unknown architecture gets a guess, which iPXE's report replaces.
func (c Config) siteFiles(n *node.Node, rescue bool) (kernel, ramdisk string, guessed bool) {
	kernel, ramdisk, kernels, ramdisks := c.Kernel, c.Ramdisk, cpuarch.List(c.ByArch.Kernels), cpuarch.List(c.ByArch.Ramdisks)
	if rescue {
		kernel, ramdisk, kernels, ramdisks = c.RescueKernel, c.RescueRamdisk, c.ByArch.RescueKernels, c.ByArch.RescueRamdisks
	}
	if len(kernels) == 0 {
		return kernel, ramdisk, false
	}
	arch := cpuarch.OfNode(n.Properties)
	switch {
	case kernels.Get(arch) != "":
	case kernel != "" && ramdisk != "" || cpuarch.Known(arch):
		return kernel, ramdisk, false
	case kernels.Get(cpuarch.X86) != "":
		arch, guessed = cpuarch.X86, len(kernels) > 1
	default:
		arch, _ = cpuarch.Split(kernels[0])
		guessed = true
	}
	return kernels.Get(arch), ramdisks.Get(arch), guessed
}

var errNoArch = errors.New("the node has no cpu_arch, by which the kernel and ramdisk of its CD are chosen: set properties.cpu_arch to x86_64 or aarch64")

// checkChoice says why the settings by architecture name no agent for a node, without IO. This makes a ramdisk wrong rather than absent:
// such a node must not go through cleaning untouched.
func (c Config) checkChoice(n *node.Node, rescue bool) error {
	if c.agentISO(n, rescue) != "" {
		return nil
	}
	kernel, ramdisk := c.AgentFiles(n, rescue)
	if (kernel == "" || ramdisk == "") && len(c.ByArch.Kernels) > 0 {
		return fmt.Errorf("no agent can be booted for cpu_arch %[1]s: add %[1]s:URL to the settings deploy_kernel_by_arch and deploy_ramdisk_by_arch, "+
			"or set deploy_kernel and deploy_ramdisk in driver_info", cpuarch.OfNode(n.Properties))
	}
	for _, pair := range []bool{false, rescue} {
		if guess, _, guessed := c.siteFiles(n, pair); guessed && guess == kernel && c.bootsMedia(n) {
			return errNoArch
		}
	}
	return nil
}

// checkAgentArch refuses an agent's kernel or boot loader that was built for another processor. It reads their first bytes.
func (c Config) checkAgentArch(n *node.Node, rescue bool) error {
	if c.agentISO(n, rescue) != "" {
		return nil
	}
	kernel, _ := c.AgentFiles(n, rescue)
	usual, _ := c.AgentFiles(n, false)
	return c.checkArch(n, kernel, false, kernel != usual)
}

func (c Config) checkArch(n *node.Node, kernel string, instance, rescue bool) error {
	if c.Server == nil || c.Drivers.Of(n, "boot").Pretends {
		return nil
	}
	return c.Server.CheckArch(n, kernel, c.bootsMedia(n), instance, rescue)
}
