// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/enroll"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory/wire"
)

// serialNote ends the outcome of a node.
func serialNote(check wire.SerialCheck) string { return ", serial number " + string(check) }

// compareNewBMC has a node's new BMC read, and compares its serial number with the file's. It returns a note for the summary.
func (w *changeWriter) compareNewBMC(ctx context.Context, c *enroll.Change) (note string, _ error) {
	var h client.Hardware
	api := w.api
	refresh := func() error { return api.RefreshHardware(ctx, c.UUID) }
	err := w.retry(ctx, true, refresh)
	if accepted, _ := acceptOtherMachine(ctx, api, c.UUID, c.Serial); accepted { // the file names it; any other stays an obstacle
		err = w.retry(ctx, true, refresh)
	}
	if err == nil {
		h, err = api.Hardware(ctx, c.UUID)
	}
	switch agreement := enroll.CompareSerials(c.Serial, h.Serial); {
	case err != nil:
		why := fmt.Sprintf("it was changed, but its new BMC could not be asked for its serial number (%.300s)", ui.OneLine(err))
		return "", holdWrongMachine(context.WithoutCancel(ctx), api, c.UUID, why, `compare the number in "ferrite node inventory NAME --refresh" with the file's`)
	case agreement == enroll.Differ:
		return "", holdWrongMachine(ctx, api, c.UUID, "it was changed, and "+intake.SerialMismatch(c.Serial, h.Serial), "correct the file, apply it with --update")
	case agreement == enroll.Agree && len(h.Missing) == 0: // after an incomplete reading, the number may be that of the old BMC
		return serialNote(wire.SerialConfirmed), nil
	}
	return serialNote(wire.SerialNotCompared), nil
}

// holdWrongMachine puts a node into maintenance whose BMC may be that of another machine, and returns the error that says so.
func holdWrongMachine(ctx context.Context, api *client.Client, id, mismatch, next string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	reason := "Its BMC may be that of another machine: " + mismatch
	err := api.Suspect(ctx, id, reason)
	if err != nil {
		return fmt.Errorf("%s, and the node could not be put into maintenance: %w", mismatch, err)
	}
	return batch.NotSent(fmt.Errorf(`%s; the node is in maintenance: %s, then run "ferrite node maintenance off NAME"`, mismatch, next))
}
