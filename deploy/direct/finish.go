// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/deploy/instance"
	"ferrite/internal/host/wallclock"
	"ferrite/node"
)

const (
	bootLoaderTimeout = 10 * time.Minute // as in Ironic
	poweredOffAfter   = 2 * time.Second  // of silence, from an agent that may have been told to power off

	noDiskID = "0x00000000" // the agent's "root uuid" for a whole disk with a GPT
)

// lastCommand returns the agent's newest command, or a zero one.
func lastCommand(ctx context.Context, a *agent.Agent) (agent.Command, error) {
	said, err := a.Commands(ctx)
	if err != nil || len(said.Commands) == 0 {
		return agent.Command{}, err
	}
	return said.Commands[len(said.Commands)-1], nil
}

// bootLoader makes the machine start from what was written: UEFI firmware needs an entry, a partition image or software RAID a boot loader.
// The node waits for the command unlocked, as for any in-band step. After a takeover it adopts the command of the previous owner.
func (r *runner) bootLoader(ctx context.Context, a *agent.Agent, c bmc.StepCall) (bmc.StepResult, error) {
	if err := r.checkBootLoader(c.Node); err != nil { // a deploy step may have made the array
		return bmc.StepResult{}, err
	}
	result, err := r.installBootLoader(ctx, a, c)
	if instance.HasPartitionImage(c.Node) { // a new agent would not know which partitions were written
		return result, err
	}
	return result, gone(err, err)
}

// checkBootLoader refuses an installation that needs the image's grub-install, unless the operator allows that. Agents that honour
// the option would refuse it only after the image is written, with UEFI too; older ones ignore the option.
func (r *runner) checkBootLoader(n *node.Node) error {
	if r.cfg.BIOSBootLoader || !instance.HasPartitionImage(n) && (!softwareRAID(n) || n.DeployBootMode(r.cfg.DefaultBootMode) == "uefi") {
		return nil
	}
	return errors.New("partition images, and software RAID in legacy BIOS mode, may run the image's grub-install as root in the ramdisk: " +
		"use a whole-disk image, on software RAID with UEFI, or set agent.enable_bios_bootloader_install if you trust all images")
}

func (r *runner) installBootLoader(ctx context.Context, a *agent.Agent, c bmc.StepCall) (bmc.StepResult, error) {
	mode := c.Node.DeployBootMode(r.cfg.DefaultBootMode)
	if mode != "uefi" && !instance.HasPartitionImage(c.Node) && !softwareRAID(c.Node) {
		return bmc.StepResult{}, nil
	}
	if c.Again {
		if last, _ := lastCommand(ctx, a); last.Name == "install_bootloader" { // without an answer, repeating it is harmless
			return r.explained(ctx, a, c.Node, last)
		}
	}
	said, err := tell(ctx, a, "standby.get_partition_uuids", map[string]any{})
	if err := cmp.Or(err, said.Err()); err != nil {
		return bmc.StepResult{}, err
	}
	var ids map[string]any
	if err := json.Unmarshal(said.Result, &ids); err != nil {
		return bmc.StepResult{}, fmt.Errorf("the agent says nothing of the partitions: %w", err)
	}
	root := ids["root uuid"]
	if given := str(c.Node.InstanceInfo, "image_rootfs_uuid"); given != "" && softwareRAID(c.Node) {
		root = given
	}
	if root == nil && instance.HasPartitionImage(c.Node) { // the agent would install nothing and report success
		return bmc.StepResult{}, errors.New("the agent has restarted since write_image and does not know the root partition: deploy again, without a reboot between priorities 80 and 60")
	}
	switch unknown := root == nil || root == noDiskID; {
	case unknown && mode != "uefi": // likewise
		return bmc.StepResult{}, errors.New("GRUB cannot be installed on the software RAID: set image_rootfs_uuid in instance_info to the UUID of the image's root file system")
	case !unknown && !r.cfg.BIOSBootLoader: // given a root, an older agent falls back on the image's grub-install
		root = nil
	}
	said, err = command(ctx, a, c, "image.install_bootloader", map[string]any{
		"root_uuid": root, "efi_system_part_uuid": ids["efi system partition uuid"], "prep_boot_part_uuid": ids["PReP Boot partition uuid"],
		"target_boot_mode": mode,
	})
	if err != nil {
		return bmc.StepResult{}, err
	}
	return r.explained(ctx, a, c.Node, said)
}

// bootLoaderOverdue bounds install_bootloader, which can hang in the firmware while the agent's heartbeats go on.
func bootLoaderOverdue(n *node.Node, c agent.Command) error {
	installs := c.Name == "install_bootloader" && !c.Ended()
	if !installs || n.Paused == nil || wallclock.Since(n.Paused.Phased) < bootLoaderTimeout {
		return nil
	}
	return fmt.Errorf("install_bootloader has not ended after %s: check the machine's console", bootLoaderTimeout)
}

// powerOff has the agent shut the ramdisk down cleanly. A silent agent may be shutting down already: the power state decides.
func (r *runner) powerOff(ctx context.Context, a *agent.Agent, c bmc.StepCall) (bmc.StepResult, error) {
	name := "standby.power_off"
	outOfBand, _ := strconv.ParseBool(fmt.Sprint(c.Node.DriverInfo["deploy_forces_oob_reboot"]))
	if c.Node.Intent.StaysOn || outOfBand { // the BMC resets the machine or switches it off next
		name = "standby.sync"
	} else if c.Again {
		soon, cancel := context.WithTimeout(ctx, poweredOffAfter)
		defer cancel()
		if last, err := lastCommand(soon, a); last.Name == "power_off" || agent.Is(err, agent.Gone) {
			return bmc.StepResult{}, ctx.Err()
		}
	}
	said, err := command(ctx, a, c, name, map[string]any{})
	if err == nil && failsSoon(ctx, a, said) { // it has not flushed the disks, and the BMC will cut the power
		_, err = command(ctx, a, c, "standby.sync", map[string]any{})
	}
	if agent.Is(err, agent.Gone) {
		err = nil
	}
	return bmc.StepResult{}, err
}

// failsSoon reports whether a command fails within a moment. power_off does so in a ramdisk without hwclock.
func failsSoon(ctx context.Context, a *agent.Agent, c agent.Command) bool {
	if !c.Ended() {
		soon, cancel := context.WithTimeout(ctx, poweredOffAfter)
		defer cancel()
		c, _ = a.Wait(soon, c.ID) // a machine that goes off gives no answer
	}
	return c.Status == agent.FailedStatus
}
