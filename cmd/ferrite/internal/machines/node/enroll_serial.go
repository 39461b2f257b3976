// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/enroll"
	"ferrite/node/inventory/wire"
)

// These end the outcome of a node.
const (
	serialConfirmed   = ", serial number confirmed"
	serialNotCompared = ", serial number not compared"
)

// noteSerials remembers the row of each serial number, and returns a warning if those of new machines will not be compared.
func (e *enrollment) noteSerials(machines []*enroll.Machine) (warnings []string) {
	e.rowOfSerial = map[string]string{}
	for _, m := range machines {
		e.rowOfSerial[strings.ToLower(m.Serial)] = m.Name
	}
	if !e.Wait && slices.ContainsFunc(machines, func(m *enroll.Machine) bool { return m.Serial != "" && m.UUID == "" }) {
		warnings = append(warnings, "serial numbers are compared with the BMCs' only after verification: repeat the command with --wait")
	}
	return warnings
}

// withSerial adds to the end of an enrolment how the serial number compares with the one that verification has read.
func (e *enrollment) withSerial(end string, m *enroll.Machine, found wire.Arrived) (string, error) {
	if m.Serial == "" || !e.Wait {
		return end, nil
	}
	switch agreement := enroll.CompareSerials(m.Serial, found.Serial); {
	case agreement == enroll.Differ:
	case m.SerialIsAdvisory(): // scripts know the outcomes of such files
		return end, nil
	case agreement == enroll.Agree:
		return end + serialConfirmed, nil
	default:
		return end + serialNotCompared, nil
	}
	var other string
	if name := e.rowOfSerial[strings.ToLower(found.Serial)]; name != "" {
		other = "the file has that for " + name
	}
	mismatch := enroll.SerialMismatch(m.Serial, found.Serial, other)
	switch {
	case m.SerialIsAdvisory():
		return end + ", but " + mismatch, nil
	case !found.Held: // a node that has been at work is not stopped for a wrong list
		return "", batch.NotSent(errors.New(mismatch))
	}
	return "", heldError(mismatch, correctFile)
}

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
		return "", holdWrongMachine(ctx, api, c.UUID, "it was changed, and "+enroll.SerialMismatch(c.Serial, h.Serial, ""), correctFile)
	case agreement == enroll.Agree && len(h.Missing) == 0: // after an incomplete reading, the number may be that of the old BMC
		return serialConfirmed, nil
	}
	return serialNotCompared, nil
}

const correctFile = "correct the file, apply it with --update"

// holdWrongMachine puts a node into maintenance whose BMC may be that of another machine, and returns the error that says so.
func holdWrongMachine(ctx context.Context, api *client.Client, id, mismatch, next string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	reason := "Its BMC may be that of another machine: " + mismatch
	err := api.Suspect(ctx, id, reason)
	if err != nil {
		return fmt.Errorf("%s, and the node could not be put into maintenance: %w", mismatch, err)
	}
	return heldError(mismatch, next)
}

func heldError(mismatch, next string) error {
	return batch.NotSent(fmt.Errorf(`%s; the node is in maintenance: %s, then run "ferrite node maintenance off NAME"`, mismatch, next))
}
