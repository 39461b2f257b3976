// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// InstallerServer serves installers.
type InstallerServer interface {
	CheckInstaller(n *node.Node, cd bool) error
	PrepareInstaller(ctx context.Context, n *node.Node, wait time.Duration) error
	InstallerMedia(n *node.Node, bmcHost string) (cd, drive string, err error)
}

var errNoInstallerServer = errors.New("an installer needs conductors that serve it: set boot_listen on each")

// installerFiles lists the files of a node's installer. The conductor must read those of a CD itself.
func (c Config) installerFiles(n *node.Node) (files []node.File) {
	in, _ := n.Installation()
	reader := node.ByMachine
	if c.bootsMedia(n) {
		reader = node.ByConductor
	}
	for _, f := range [][2]string{{"the installer's kernel", in.Kernel}, {"the installer's initrd", in.Initrd}, {"the installer's ISO image", in.ISO}} {
		if f[1] != "" {
			files = append(files, node.File{Key: f[0], Value: f[1], Reader: reader})
		}
	}
	if loader := str(n.DriverInfo, "bootloader"); loader != "" && in.ISO == "" && c.bootsMedia(n) {
		files = append(files, node.File{Key: "bootloader", Value: loader, OfNode: true, Reader: reader})
	}
	return files
}

// checkInstaller refuses an installer that could not be booted.
func (c Config) checkInstaller(n *node.Node) error {
	in, _ := n.Installation()
	switch {
	case c.Server == nil:
		return errNoInstallerServer
	case in.ISO != "":
		if err := c.Cache.Reachable(in.ISO); err != nil {
			return fmt.Errorf("the conductor must serve the installer's ISO image, and cannot read it: %w", err)
		}
		return nil
	}
	if err := cmp.Or(c.Server.CheckInstaller(n, c.bootsMedia(n)), c.checkArch(n, in.Kernel, true, false)); err != nil || !c.bootsMedia(n) {
		return err
	}
	return c.Server.CheckISO(n, in.Kernel, in.Initrd)
}

// installerMedia runs the parts of an installer's boot from a virtual CD.
type installerMedia struct{ mediaBoot }

// run runs a part that precedes the boot.
func (m installerMedia) run(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	switch c.Step.Step {
	case node.StepMakeISO:
		if err := m.checkDrives(ctx, c.Node); err != nil {
			return bmc.StepResult{}, err
		}
		return m.prepareCD(ctx, c.Node, lockedWait)
	case node.StepInsert:
		return bmc.StepResult{}, m.insertAll(ctx, c.Node, c.Permit)
	default: // there is no agent that needs a token
		return bmc.StepResult{}, nil
	}
}

func (m installerMedia) prepareCD(ctx context.Context, n *node.Node, wait time.Duration) (bmc.StepResult, error) {
	if m.cfg.Server == nil {
		return bmc.StepResult{}, errNoInstallerServer
	}
	return fileResult(m.cfg.Server.PrepareInstaller(ctx, n, wait))
}

var errNoAnswerDrive = errors.New("the BMC has no virtual USB drive beside its CD drive, which the answer file needs: give the installer's kernel and initrd, " +
	"or build the answers into the ISO image and use --until-power-off")

// checkDrives refuses a BMC that cannot hold the installer, before the machine is switched off.
func (m installerMedia) checkDrives(ctx context.Context, n *node.Node) error {
	if m.share(n) != nil {
		return errors.New("the BMC reads its CD from a share, where the conductors can neither see an installer boot nor end it: " +
			"set driver_info.vmedia_transport_protocol to HTTP or HTTPS")
	}
	if drive, ok := m.drive.(bootChecker); ok {
		if err := drive.CheckBoot(ctx, n); err != nil {
			return err
		}
	}
	if in, _ := n.Installation(); in.AnswerName == "" {
		return nil
	}
	slots, err := m.slots(ctx, n)
	if err == nil && (len(slots) < 2 || !slices.ContainsFunc(slots, takesUSB)) {
		return errNoAnswerDrive
	}
	return err
}

func takesUSB(slot node.MediaSlot) bool { return slices.Contains(slot.Types, "USBStick") }

func (m installerMedia) slots(ctx context.Context, n *node.Node) ([]node.MediaSlot, error) {
	drive, ok := m.drive.(mediaLister)
	if !ok {
		return nil, errNoAnswerDrive
	}
	return drive.MediaSlots(ctx, n)
}

// insertAll attaches the CD, and then the drive with the answer file.
func (m installerMedia) insertAll(ctx context.Context, n *node.Node, p bmc.Permit) error {
	if m.cfg.Server == nil {
		return errNoInstallerServer
	}
	cd, answers, err := m.cfg.Server.InstallerMedia(n, m.bmcHost(n))
	if err == nil && answers != "" {
		err = m.eject(ctx, n, p)
	}
	if err == nil {
		err = m.drive.AttachMedia(ctx, n, node.MediaCD, cd, p)
	}
	if err != nil || answers == "" {
		return err
	}
	slots, err := m.slots(ctx, n)
	if err != nil {
		return err
	}
	drive, ok := m.drive.(removableDrive)
	if !ok || !slices.ContainsFunc(slots, func(slot node.MediaSlot) bool { return takesUSB(slot) && !slot.Inserted }) {
		return errNoAnswerDrive
	}
	return drive.AttachRemovable(ctx, n, answers, p)
}
