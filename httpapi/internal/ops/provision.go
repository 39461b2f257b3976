// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"errors"
	"fmt"

	"ferrite/httpapi/internal/limits"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

var errImagePending = errcode.Mark(errcode.ImagePending,
	notBegun("The conductor is still reading the image to check its checksum, and nothing was done. Repeat the request now."))

// Provision asks the servers about the files of an authorized provision request, and hands it to the owner of n.
func (c Caller) Provision(ctx context.Context, n *node.Node, m node.SetProvision) error {
	asked := m.Changed(n)
	c.Tell(toldOfImage(asked, m)...)
	if _, err := c.CheckChecksum(asked, m); err != nil {
		return err
	}

	checking, cancel := context.WithTimeout(ctx, c.CommandWait)
	defer cancel()
	changes := m.Changes
	m.Changes = nil // the checks make changes of their own to that node
	m, err := c.Preflight.Check(checking, c.ForServers(), asked, m)
	m.Changes = changes
	if err != nil {
		return c.refuseChecked(ctx, n, m, err)
	}
	if m.ImagePending && !c.AsksOnce {
		return errImagePending
	}

	size := driveSize(m.Configdrive)
	switch {
	case size < persistence.MinLarge:
		return c.Command(ctx, n, m)
	case c.Meta.DryRun:
		m.Configdrive = node.Large{Size: size}
		return c.Command(ctx, n, m)
	default:
		return c.startWithLargeDrive(ctx, n, m, size)
	}
}

// CheckChecksum refuses a rebuild with a checksum that the node's named image no longer has, even if only the machines reach the file.
// The refusal comes with a warning, which is all that a plan shows: its reader may be about to change the image.
func (s *Site) CheckChecksum(n *node.Node, m node.SetProvision) (warning string, _ error) {
	rebuilds := m.Verb == node.VerbRebuild && n.Allows(m)
	if !rebuilds || s.Hardware.Drivers().Of(n, "deploy").Netboot || !s.Images.IsOutdated(n.InstanceInfo) {
		return "", nil
	}

	name := node.Text(n.InstanceInfo["image_name"])
	warning = fmt.Sprintf("It has a former checksum of image %s, so a rebuild is refused without --image.", name)
	return warning, invalid(`Image %s has been replaced, and the node has its old checksum, so the rebuild would stop the system and then fail. `+
		`To install the present image, run "ferrite node rebuild %[2]s --image %[1]s".`, name, n.UUID)
}

// startWithLargeDrive sends the config drive through the log first. The owner gets its reference (L7).
func (c Caller) startWithLargeDrive(ctx context.Context, n *node.Node, m node.SetProvision, size int) error {
	if err := c.rehearse(ctx, n, m); err != nil {
		c.Tell(node.HandlingOf(m).Told...)
		return err
	}

	storing, cancel := context.WithTimeout(ctx, c.CommandWait+limits.TransferTime(size))
	defer cancel()
	ref, release, err := c.Store.Stash(storing, m.Configdrive)
	if errors.Is(err, persistence.ErrTooBig) {
		return c.refuseOrFail(ctx, n, m, invalid("The config drive cannot be stored: %s.", err))
	}
	if err != nil { // also an unknown outcome: the node has not been touched
		return notBegun("The config drive could not be stored, and the deployment has not begun: %s. Try again.", err)
	}
	defer release()

	m.Configdrive = ref
	return c.Command(ctx, n, m)
}

// rehearse has the owner check a request without its drive, so that a request which it refuses writes nothing to the log.
func (c Caller) rehearse(ctx context.Context, n *node.Node, m node.SetProvision) error {
	c.Meta.Waits = !c.Meta.DryRun
	c.Meta.DryRun = true
	c.Meta.Ticket = node.Ticket{}
	m.Configdrive = node.Large{}

	release, err := c.ReserveForCommand(n, m)
	if err != nil {
		return err
	}
	defer release()

	_, err = c.Send(ctx, n.UUID, m)
	return err
}

// refuseChecked answers a request whose files or config drive have failed their check. The drive comes last in the order of checks, so
// the owner's own refusal takes precedence.
func (c Caller) refuseChecked(ctx context.Context, n *node.Node, m node.SetProvision, err error) error {
	drive, ofDrive := errors.AsType[node.DriveError](err)
	switch {
	case !ofDrive:
		return c.refuseOrFail(ctx, n, m, err)
	case drive.Busy:
		return notBegun("The deployment of node %s has not begun: %s.", n.UUID, err)
	}

	if err := c.rehearse(ctx, n, m); err != nil {
		return err
	}
	return c.refuseOrFail(ctx, n, m, flowplan.FileRefusal(n, err.Error()))
}

// refuseOrFail answers a request whose files have failed a check. With preflight_failure fail, the owner turns a 400 into a failed flow.
func (c Caller) refuseOrFail(ctx context.Context, n *node.Node, m node.SetProvision, refusal error) error {
	if kindOf(refusal) != node.Invalid || !m.FailFlow {
		return refusal
	}

	m.Failure = refusal.Error()
	m.Configdrive, m.Images, m.Changes = nil, nil, nil
	return c.Command(ctx, n, m)
}

// driveSize returns about how many bytes a drive's content has; 0 = there is none, or a URL.
func driveSize(drive any) int {
	switch d := drive.(type) {
	case string:
		if !wire.IsDriveURL(d) {
			return len(d)
		}
	case map[string]any:
		if size := persistence.Weight(d); size > 2*limits.MaxBesideDrive { // it is not worth a copy
			return size
		}
		return len(wire.AppendValue(nil, d))
	}
	return 0
}

// notBegun refuses a deployment that may be sent again, because the node has not been touched.
func notBegun(format string, args ...any) error {
	return &node.Error{Op: "request", Kind: node.Unavailable, Outcome: node.NotDone, Text: fmt.Sprintf(format, args...)}
}
