// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/internal/update"
	"ferrite/node"
)

// assumeWorst completes the record of a task whose flow has ended before the BMC named it.
func assumeWorst(t *node.BMCTask) {
	if slices.ContainsFunc(steps, func(row step) bool { return row.name == t.Step && row.waits }) && t.Path == "" {
		t.Seen = true // the record is of a flow that 0.2.0 has taken past its task
	}
	hidden := t.Interface() == "raid" || t.Step == "bios.factory_reset" // nothing shows whether such a change is staged
	if t.Path == "" && !t.Seen && hidden {
		t.InBoot = true
	}
}

// WatchTask looks once at the task that an ended flow has left, and says when to look again.
func (d driver) WatchTask(ctx context.Context, n *node.Node, t node.BMCTask) (node.TaskSeen, time.Duration) {
	seen := node.TaskSeen{Was: t, Is: t}
	err := d.call(ctx, n, "watch task", nil, func(m *machine) error {
		assumeWorst(&seen.Is)
		work := m.work()
		l, err := work.Look(&seen.Is)
		seen.Over = err == nil && work.Over(&seen.Is, l)
		return err
	})
	if err != nil {
		seen.Is, seen.Over = t, false
		update.NoteUnreadable(&seen.Is, err, time.Now())
	}
	pause := min(d.cfg.Pause/3+time.Since(seen.Is.Since)/4, max(d.cfg.PollInterval, time.Second))
	if t.Path != "" && !seen.Is.Staged { // cheap to read, and an operator may be waiting
		pause = min(pause, 10*time.Second)
	}
	return seen, pause
}

// errWriting refuses a power cut.
var errWriting = errors.New("the power was not cut, because the BMC may be writing")

// maySwitch runs before each try of a power command.
func (m *machine) maySwitch(a bmc.Action) error {
	if err := m.mayForce(a); err != nil {
		return err
	}
	if a == bmc.On {
		return bmc.AwaitStart(m.ctx)
	}
	if i := m.node.Intent; i != nil && i.SparesUpdate && update.IsUpdating(m.system) { // the command has had to read the system anyway
		return fmt.Errorf("%w: the system is in state Updating. Try again when that has ended. "+
			"To cut the power now, add --allow broken-update (allow_broken_update in the API)", errWriting)
	}
	if err := m.mayCutAfterRestore(); err != nil {
		return err
	}
	return m.mayCut()
}

// mayCutAfterRestore looks for a write that began after the backup, which no record knows (P12). The power sync has had its look, and a
// task that the record does know is left to mayCut.
func (m *machine) mayCutAfterRestore() error {
	ends := m.node.ForgottenWriteEnds()
	_, known := m.node.BMCTask()
	i := m.node.Intent
	decided := i != nil && (i.Sync || i.BreaksUpdate)
	if known || decided || time.Now().After(ends) {
		return nil
	}

	if write := m.findWrite(); write.Sign == node.WriteRunning {
		return fmt.Errorf("%w: %.200q. The node's record may be older than that update. Try again when that task has ended. "+
			"If it is stuck, delete it on the BMC, wait until %s, or switch the machine with --allow broken-update (allow_broken_update in the API)",
			errWriting, write.Task, ends.Format(time.RFC3339))
	}
	return nil
}

const listTasks = "list tasks"

// FindWrite implements bmc.WriteFinder.
func (d driver) FindWrite(ctx context.Context, n *node.Node) node.FirmwareWrite {
	write, err := query(ctx, d, n, listTasks, func(m *machine) (node.FirmwareWrite, error) {
		found := m.findWrite()
		if found == (node.FirmwareWrite{}) && m.isPartial() { // the missing part may be the progress of a boot
			found.Sign = node.WriteUnreadable
		}
		return found, nil
	})
	if err != nil {
		return node.FirmwareWrite{Sign: node.WriteUnreadable}
	}
	return write
}

func (m *machine) findWrite() node.FirmwareWrite {
	wait, _ := m.node.WriteWait()
	stale, _ := m.node.DriverInternalInfo[node.StaleTasksKey].(string)
	return m.hasty().work().FindWrite(wait.Seen, strings.Fields(stale)...)
}

// lookLife is how long the look before a command of the power sync counts.
const lookLife = 5 * time.Second

// mayForce repeats that look if a takeover, a queue or a busy BMC has delayed the command (P12).
func (m *machine) mayForce(a bmc.Action) error {
	i := m.node.Intent
	delayed := i != nil && i.Sync && time.Since(i.Since).Abs() > lookLife
	if !delayed || m.node.OutwaitedWrite(i.Since) {
		return nil
	}

	write := m.findWrite()
	switch {
	case write.Sign != node.WriteRunning:
		return nil
	case a == bmc.On:
		return fmt.Errorf("the machine was not started, because the BMC may be writing: %.200q", write.Task)
	default:
		return fmt.Errorf("%w: %.200q", errWriting, write.Task)
	}
}

// mayCut looks at the node's task right before a command that cuts the power. The rules have allowed the command on an older look, and
// the task may have started since (S17).
func (m *machine) mayCut() error {
	t, known := m.node.BMCTask()
	_, kept := m.node.KeptBMCTask()
	if i := m.node.Intent; !known && i.RebootsForBMC() && i.Steps[0].ShutsDownForUpdate() { // it has sent nothing yet, but others may have
		t, known = node.BMCTask{Step: "firmware.update", Ended: true}, true
	}
	ownReboot := !kept && !update.Flashes(&t) // a flow's own settings and volumes need theirs
	if !known || ownReboot {
		return nil
	}
	work := m.work()
	work.Wary = true
	var l update.Look
	switch err := m.whileBusy(func() (err error) { l, err = work.Glance(&t); return err }); {
	case err != nil:
		return fmt.Errorf("%w: %s cannot be read: %s", errWriting, t, err.Error()) // not wrapped: it is not the command's failure
	case kept && l.Booting && update.Flashes(&t):
		return fmt.Errorf("%w: the machine boots, which may install %s", errWriting, t)
	case !update.MayCut(&t, l):
		return fmt.Errorf("%w: %s is in state %.200q", errWriting, t, l.Task.State)
	default:
		return nil
	}
}
