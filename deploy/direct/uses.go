// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"ferrite/node"
)

// Files returns the files of what a flow boots or installs.
func (c Config) Files(n *node.Node, u node.Use) []node.File {
	switch {
	case u == node.UseImage:
		return c.imageFiles(n)
	case u == node.UseInstaller:
		return c.installerFiles(n)
	case c.Drivers.Of(n, "boot").Pretends: // the operator starts what the machine runs
		return nil
	case u == node.UseAgent || u == node.UseInspection || u == node.UseRescue:
		return c.agentFiles(n, u == node.UseRescue)
	}
	return c.bootedFiles(n, n.InstanceInfo, "boot_iso", c.instanceISO(n), "", str(n.InstanceInfo, "kernel"), str(n.InstanceInfo, "ramdisk"))
}

func (c Config) agentFiles(n *node.Node, rescue bool) []node.File {
	iso, prefix := c.agentISO(n, rescue), c.agentPrefix(n, rescue)
	kernel, ramdisk := c.AgentFiles(n, rescue)
	_, isoKey := node.AgentISO(n.DriverInfo, prefix+"iso")
	return c.bootedFiles(n, n.DriverInfo, isoKey, iso, prefix, kernel, ramdisk)
}

// agentPrefix begins the keys that name an agent's files. A rescue without files of its own boots the deploy ramdisk.
func (c Config) agentPrefix(n *node.Node, rescue bool) string {
	site, _, _ := c.siteFiles(n, true)
	iso, _ := node.AgentISO(n.DriverInfo, "rescue_iso")
	ownISO := c.bootsMedia(n) && iso != ""
	if rescue && (ownISO || cmp.Or(str(n.DriverInfo, "rescue_kernel"), str(n.DriverInfo, "rescue_ramdisk"), site) != "") {
		return "rescue_"
	}
	return "deploy_"
}

// bootedFiles lists a ready-made ISO image, or else a kernel and a ramdisk with the boot loader of their CD. field is where the node
// would name them, and prefix begins the keys of the last two.
func (c Config) bootedFiles(n *node.Node, field map[string]any, isoKey, iso, prefix, kernel, ramdisk string) (files []node.File) {
	add := func(field map[string]any, key, value string, reader node.Reader) {
		if value != "" {
			files = append(files, node.File{Key: key, Value: value, OfNode: str(field, key) == value, Reader: reader})
		}
	}
	reader := node.ByMachine
	switch media := c.bootsMedia(n); {
	case iso != "" && media:
		add(field, isoKey, iso, node.ByBMC)
		return files
	case iso != "":
		add(field, isoKey, iso, node.ByMachine)
		return files
	case media:
		reader = node.ByConductor
		add(n.DriverInfo, "bootloader", str(n.DriverInfo, "bootloader"), reader)
	}
	add(field, prefix+"kernel", kernel, reader)
	add(field, prefix+"ramdisk", ramdisk, reader)
	return files
}

// imageFiles lists what write_image fetches. The steps of other installers fetch what only they know of.
func (c Config) imageFiles(n *node.Node) (files []node.File) {
	if c.Drivers.Of(n, "deploy").Install != nil {
		return nil
	}
	add := func(key, value string, reader node.Reader) {
		if value != "" {
			files = append(files, node.File{Key: key, Value: value, OfNode: true, Reader: reader})
		}
	}
	source, reader := str(n.InstanceInfo, node.ImageSource), node.ByMachine
	if _, cached := c.cachedImage(n); cached || !isWebURL(source) {
		reader = node.ByConductor
	}
	add(node.ImageSource, source, reader)
	if _, sum := checksum(n.InstanceInfo); strings.Contains(sum, "/") {
		add("checksum file", sum, reader)
	}
	if drive := str(n.InstanceInfo, "configdrive"); strings.HasPrefix(drive, "http") { // fetched only after the disk is written
		add("configdrive", drive, node.ByMachine)
	}
	return files
}

// Files implements bmc.UseChecker.
func (r *runner) Files(n *node.Node, u node.Use) []node.File { return r.cfg.Files(n, u) }

// CheckUse implements bmc.UseChecker.
func (r *runner) CheckUse(ctx context.Context, n *node.Node, u node.Use) error {
	switch u {
	case node.UseImage:
		return r.checkImage(ctx, n)
	case node.UseInstaller:
		return r.cfg.checkInstaller(n)
	case node.UseAgent:
		return r.cfg.checkAgent(n, u.Interface())
	case node.UseInspection, node.UseRescue:
		if (inBand{r}).ValidateAgent(n, u.Interface()) == nil { // with fake boot a node need not name one
			return r.cfg.checkAgent(n, u.Interface())
		}
	default:
	}
	return nil
}

// checkAgent refuses the boot of the agent of an interface kind.
func (c Config) checkAgent(n *node.Node, kind string) error {
	rescue := kind == "rescue"
	if err := c.checkAgentBoot(n, kind); err != nil {
		return err
	}
	if err := c.checkAgentArch(n, rescue); err != nil || !c.bootsMedia(n) {
		return err
	}
	kernel, ramdisk := c.AgentFiles(n, rescue)
	return c.checkMedia(n, c.agentISO(n, rescue), kernel, ramdisk)
}

// checkImage refuses an image or a config drive that the agent could not write.
func (r *runner) checkImage(ctx context.Context, n *node.Node) error {
	if _, cached := r.cfg.cachedImage(n); cached {
		if err := r.checkCache(n); err != nil {
			return err
		}
	} else if _, err := r.sources.examined(ctx, n, r.cfg.Formats); err != nil {
		return fmt.Errorf("%w; nothing was done to the machine", err)
	}
	if err := r.checkContent(n, r.examineImage(ctx, n), nil); err != nil {
		return fmt.Errorf("%w; nothing was done to the machine", err)
	}
	return r.checkDrive(ctx, n, true)
}

// CheckUse checks no image. The config drive must be readable, but its form is the steps' business.
func (d customDeploy) CheckUse(ctx context.Context, n *node.Node, u node.Use) error {
	if u == node.UseImage {
		return d.checkDrive(ctx, n, false)
	}
	return d.runner.CheckUse(ctx, n, u)
}

// CheckUse checks the config drive, which the agent is to write.
func (d bootcDeploy) CheckUse(ctx context.Context, n *node.Node, u node.Use) error {
	if u == node.UseImage {
		return d.checkDrive(ctx, n, true)
	}
	return d.runner.CheckUse(ctx, n, u)
}

// CheckUse checks the files of an instance that runs from memory. Such an instance is not taken down for a service or rescue if the
// node names none. With virtual media, the CD in the drive may stand in for them: see noteDisplaced.
func (d ramdiskDeploy) CheckUse(ctx context.Context, n *node.Node, u node.Use) error {
	switch servedHere := d.cfg.Server != nil && !d.cfg.bootsMedia(n) && !d.cfg.Drivers.Of(n, "boot").Pretends; {
	case u == node.UseInstance:
		return d.cfg.checkInstance(n)
	case u != node.UseReturn:
		return d.runner.CheckUse(ctx, n, u)
	case d.cfg.namesInstance(n):
		return cmp.Or(d.ValidateImage(n), d.cfg.checkInstance(n))
	case servedHere:
		return errUnnamedInstance
	}
	return nil
}

func (c Config) checkInstance(n *node.Node) error {
	iso, kernel := c.instanceISO(n), str(n.InstanceInfo, "kernel")
	if iso == "" {
		if err := c.checkArch(n, kernel, true, false); err != nil {
			return err
		}
	}
	if !c.bootsMedia(n) {
		return nil
	}
	return c.checkMedia(n, iso, kernel, str(n.InstanceInfo, "ramdisk"))
}
