// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"fmt"

	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/internal/text/cell"
	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

var setMaintenance = policy.Must("node:set_maintenance")

// CompareSerial has a node's BMC read, as after a change of its address. It accepts the machine there if that has the given serial
// number, and holds the node if it has another or cannot be read.
func (c Caller) CompareSerial(ctx context.Context, n *node.Node, serial string) (wire.SerialVerdict, error) {
	if err := c.Require(setMaintenance, TargetOf(n)); err != nil {
		return wire.SerialVerdict{}, err
	}
	plate, err := c.readNamedMachine(ctx, n, serial)

	verdict := wire.SerialVerdict{SerialCheck: wire.SerialNotCompared}
	var doubt, next string
	switch {
	case err != nil && isPassing(err):
		return verdict, err
	case err != nil:
		doubt = fmt.Sprintf("its BMC has not shown the serial number %.60q (%.300s)", serial, err)
		next = `compare the number in "ferrite node inventory NAME --refresh"`
	case cell.Contradicts(serial, plate.Serial):
		verdict.SerialCheck = wire.SerialDiffers
		doubt, next = intake.SerialMismatch(serial, plate.Serial), "correct the file or the node's BMC address"
	case cell.Spells(serial, plate.Serial) && plate.Missing == "": // after an incomplete reading, the number may be that of the old BMC
		return wire.SerialVerdict{SerialCheck: wire.SerialConfirmed}, nil
	default:
		return verdict, nil
	}
	verdict.Error = fmt.Sprintf(`%s; the node is in maintenance: %s, then run "ferrite node maintenance off NAME"`, doubt, next)
	return verdict, c.BeginMaintenance(ctx, n, "Its BMC may be that of another machine: "+doubt, true)
}

// isPassing reports whether an error is of the conductors, or of a reading that goes on. It says nothing about the BMC.
func isPassing(err error) bool {
	code := CodeOf(err)
	return code == errcode.ReadingPending || code == errcode.NotDone || code == errcode.OutcomeUnknown
}

// readNamedMachine returns what a node's BMC reports now. Another machine than the node's is accepted if it has the serial number.
func (c Caller) readNamedMachine(ctx context.Context, n *node.Node, serial string) (node.Nameplate, error) {
	find := func() (*node.Node, error) {
		if now, found := c.Store.Node(n.UUID); found {
			return now, nil
		}
		return nil, refuse(node.NotFound, "Node %s could not be found.", n.UUID)
	}
	readErr := c.Command(ctx, n, node.RefreshHardware{})
	if err := c.refresh(); err != nil {
		return node.Nameplate{}, err
	}

	if now, err := find(); err == nil && now.WrongMachine() {
		if seen := now.OtherMachine().Serial; cell.Contradicts(serial, seen) {
			return node.Nameplate{Serial: seen}, nil
		}
		accept := Patch{Ops: []wire.Op{{Op: "add", Path: "/driver_info/" + node.AcceptKey, Parts: []string{"driver_info", node.AcceptKey}, Value: serial}}}
		if _, err := c.PatchNode(ctx, "/v1/nodes/"+n.UUID, find, accept); err != nil {
			return node.Nameplate{}, err
		}
		readErr = c.Command(ctx, n, node.RefreshHardware{})
	}
	if err := cmp.Or(readErr, c.refresh()); err != nil {
		return node.Nameplate{}, err
	}
	if firmware, found := persistence.One[inventory.Firmware](c.Store, n.UUID); found {
		return firmware.Nameplate, nil
	}
	return node.Nameplate{}, nil
}
