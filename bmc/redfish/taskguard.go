// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// maxListed is how many tasks, and how many jobs, are read from the end of a BMC's list.
const maxListed = 100

var (
	// What the name, the request or the messages of a task say if it matters. BMCs also list jobs that never end, such as power schedules.
	aboutUpdate = regexp.MustCompile(`(?i)update|firmware|flash`)
	aboutChange = regexp.MustCompile(`(?i)update|firmware|flash|bios|raid|storage|volume|config`)
	// iloWriting are the values of Oem.Hpe.State in which an iLO works on an image.
	iloWriting = []string{"Uploading", "Verifying", "Writing", "Updating"}
)

// amongOthers corrects a look at a task by what else the BMC shows: the work may go on under another address, or somebody else's may run.
func (m *machine) amongOthers(t *node.BMCTask, s tasks.Observation) (tasks.Observation, error) {
	if t.Interface() == "bios" && t.Path == "" && !m.hadItsBoot(t) {
		if pending, err := m.pendingSettings(); pending || err != nil {
			return tasks.Observation{Progress: tasks.Waiting, State: "settings are pending"}, err
		}
	}
	about := aboutChange
	if flashes(t) {
		about = aboutUpdate
	}
	other, found, err := m.openWork(about)
	switch shown := s.Progress == tasks.Finished || s.Progress == tasks.Waiting || t.Ended; {
	case err != nil && (!shown || resource.Status(err) == 0):
		return s, err
	case !found:
		return s, nil
	case other.Progress == tasks.Running, s.Progress == tasks.Missing && !t.Ended:
		return other, nil
	default: // the boot that follows will start it
		t.InBoot = t.InBoot || s.Progress == tasks.Finished
		return s, nil
	}
}

// hadItsBoot reports whether the machine has run long enough to apply what was staged. Settings that a BIOS rejects can stay pending for ever.
func (m *machine) hadItsBoot(t *node.BMCTask) bool {
	return !t.Booted.IsZero() && m.lasted(t.Booted, bootWriteTime) && m.system.Text("PowerState") == "On"
}

// openWork returns the most active of the BMC's open tasks and jobs that are about a subject.
func (m *machine) openWork(about *regexp.Regexp) (most tasks.Observation, found bool, _ error) {
	root, err := m.Get(m.Root)
	if err != nil {
		return most, false, err
	}
	service, err := m.Optional(root.Link("UpdateService"))
	if service.Text("Status", "State") == "Updating" || m.system.Text("Status", "State") == "Updating" || slices.Contains(iloWriting, service.Text("Oem", "Hpe", "State")) {
		return tasks.Observation{State: "the BMC reports an update"}, true, nil
	}
	for _, list := range [][2]string{{"Tasks", "Tasks"}, {"JobService", "Jobs"}} {
		all, failed := m.listed(root.Link(list[0]), list[1])
		err = cmp.Or(err, failed)
		for _, o := range all {
			if s, open := tasks.ObserveOpen(o, about); open && (!found || s.Progress == tasks.Running) {
				most, found = s, true
			}
		}
	}
	if found && most.Progress == tasks.Running {
		err = nil
	}
	return most, found, err
}

// listed reads the newest members of a service's collection.
func (m *machine) listed(servicePath, name string) ([]object, error) {
	service, err := m.Optional(servicePath)
	if service.Link(name) == "" {
		return nil, err
	}
	paths, err := m.client.Members(m.ctx, m.by, service.Link(name))
	if err != nil && !resource.Absent(err) {
		return nil, err
	}
	return m.All(paths[max(0, len(paths)-maxListed):])
}

// pendingSettings reports whether the next boot changes BIOS settings.
func (m *machine) pendingSettings() (bool, error) {
	bios, err := m.Optional(m.system.Link("Bios"))
	if bios == nil {
		return false, err
	}
	pending, err := m.Optional(cmp.Or(bios.Link("@Redfish.Settings", "SettingsObject"), path.Join(bios.Link(), "SD")))
	for name, value := range pending.Object("Attributes") {
		if now := bios.Value("Attributes", name); now != nil && value != nil && resource.Text(now) != resource.Text(value) { // passwords cannot be read
			return true, nil
		}
	}
	return false, err
}

// lookAfterFlow looks at a task that no flow follows, and reports whether nothing is written for it any more, now or in a later boot.
func (m *machine) lookAfterFlow(t *node.BMCTask) (over bool, _ error) {
	if slices.ContainsFunc(steps, func(row step) bool { return row.name == t.Step && row.waits }) && t.Path == "" {
		t.Seen = true // the flow had passed its task when it was taken over from an older version
	}
	if t.Path == "" && !t.Seen && (t.Interface() == "raid" || t.Step == "bios.factory_reset") {
		t.InBoot = true // nothing shows whether such a change is staged
	}
	if err := m.judge(t); err != nil {
		return false, err
	}
	if !t.Ended || !t.InBoot {
		return t.Ended, nil
	}
	installed, err := m.installed(t)
	if err != nil || installed || t.Component == "bmc" {
		return err == nil, err
	}
	if m.system.Text("PowerState") == "Off" { // a power on has failed
		t.Booted = time.Time{}
	}
	t.Staged = t.Booted.IsZero()
	return !t.Staged && m.lasted(t.Booted, bootWriteTime), nil
}

// WatchTask looks once at the task that an ended flow has left, and says when to look again.
func (d driver) WatchTask(ctx context.Context, n *node.Node, t node.BMCTask) (node.TaskSeen, time.Duration) {
	seen := node.TaskSeen{Was: t, Is: t}
	err := d.call(ctx, n, "watch task", nil, func(m *machine) (err error) {
		seen.Over, err = m.lookAfterFlow(&seen.Is)
		if !m.lasted(seen.Is.Booted, bootWriteTime) { // it may start at any moment of this boot
			seen.Is.Staged = false
		}
		return err
	})
	if err != nil {
		seen.Is, seen.Over = t, false
		noteUnreadable(&seen.Is, err)
	}
	pause := min(d.cfg.Pause/3+time.Since(seen.Is.Since)/4, max(d.cfg.PollInterval, time.Second))
	if t.Path != "" && !seen.Is.Staged { // cheap to read, and an operator may be waiting
		pause = min(pause, 10*time.Second)
	}
	return seen, pause
}

// errWriting refuses a power cut.
var errWriting = errors.New("the power was not cut, because the BMC may be writing")

// mayCut looks at the node's task right before a command that cuts the power. The rules have allowed the command on an older look, and
// the task may have started since (S17).
func (m *machine) mayCut(a bmc.Action) error {
	t, known := m.node.BMCTask()
	if _, kept := m.node.KeptBMCTask(); !known || a == bmc.On || !kept && !flashes(&t) { // a flow's own settings and volumes need this reboot
		return nil
	}
	var s tasks.Observation
	err := m.whileBusy(func() (err error) { s, err = m.readTask(&t); return err })
	if err == nil && s.Progress != tasks.Running {
		s, err = m.amongOthers(&t, s)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%w: %s cannot be read: %s", errWriting, t, err.Error()) // not wrapped: it is not the command's failure
	case s.Progress == tasks.Waiting, s.Progress == tasks.Finished && (t.Ended || !s.Abandoned()), s.Progress == tasks.Missing && (t.Ended || !flashes(&t)):
		return nil
	default:
		return fmt.Errorf("%w: %s is in state %.200q", errWriting, t, s.State)
	}
}
