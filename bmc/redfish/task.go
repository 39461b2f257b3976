// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"net/http"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/update"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/host/wallclock"
	"ferrite/node"
)

// scaled returns one of the driver's fixed times. Tests shorten all of them through Config.Pause.
func (m *machine) scaled(d time.Duration) time.Duration { return d / defaultPause * m.cfg.Pause }

// work returns the reader of the BMC's tasks, with the rules for this moment.
func (m *machine) work() update.BMC {
	rules := update.Rules{Now: time.Now(), Scale: m.scaled, Activation: m.cfg.Activation}
	rules.ServedSince = wallclock.ServedSince(m.ctx)

	return update.BMC{
		Reader: m.Reader, Rules: rules,
		Root: m.Root, System: m.system, Managers: m.managerPaths(), Busy: busy, Version: m.version,
		Poll: func(path string) (engine.Response, error) {
			return m.client.Do(m.ctx, m.by, engine.Request{Method: http.MethodGet, Path: path})
		},
		Paths: func(collection string) ([]string, error) { return m.client.Members(m.ctx, m.by, collection) },
	}
}

// keep returns the findings that store a task in the node's record.
func keep(t node.BMCTask) *node.Learned {
	return &node.Learned{Task: &t}
}

// unanswered returns the findings of a poll that has failed.
func unanswered(n *node.Node, err error) *node.Learned {
	t, ok := n.BMCTask()
	if !ok {
		return nil
	}
	update.NoteUnreadable(&t, err, time.Now())
	return keep(t)
}

// taskFor returns what is known of the task that a step names.
func taskFor(n *node.Node, args object) node.BMCTask {
	t, ok := n.BMCTask()
	if path := args.Text("task"); !ok || t.Path != path {
		t = node.BMCTask{Step: "raid.await_task", Path: path}
		if args.Text("firmware") != "" {
			t.Step = "firmware.await_task"
		}
		if n.Paused != nil {
			t.Since = n.Paused.Phased
		}
	}
	return t
}

// awaitTask waits for the end of a task and of the job that continues it, or with "staged" until it waits for a reboot, or with
// argOff until the machine may be started.
func (m *machine) awaitTask(args object) (*node.Learned, error) {
	if resource.Path(args.Text("task")) == "" {
		return nil, nil
	}
	t := taskFor(m.node, args)
	state, subject := update.State{Phase: update.Writing, Task: &t, Waited: m.waited, More: args.Bool(argMore)}, taskFailed
	switch {
	case args.Bool("staged"):
		state.Phase = update.Staging
	case args.Bool(argOff):
		state.Phase = update.Off
	}
	state.Aborted = m.node.Paused != nil && m.node.Paused.Stop
	if image := args.Text("firmware"); image != "" {
		subject = m.updateFailed(image)
	}
	d, err := m.work().Follow(state)
	if err == nil {
		err = outcome(m.node, d, subject)
	}
	if known, ok := m.node.BMCTask(); !ok || known.Path != t.Path {
		return nil, err
	}
	l := keep(t)
	l.Then = m.afterReset(d, t, "await_task", args)
	if d.Action == update.Proceed && state.More {
		l.Then = append(m.rebootSteps(t, args), untilVerified(t, args)...)
	}
	return l, err
}

const taskFailed = "The BMC's task has failed. Error: "

// pendingError is errPending with a reason.
type pendingError string

func (e pendingError) Error() string { return string(e) }

func (pendingError) Unwrap() error { return errPending }

// reasonOf says why a poll that has returned err has not ended its wait; "" = that is not known.
func reasonOf(err error) string {
	pending, hasReason := errors.AsType[pendingError](err)
	switch {
	case hasReason:
		return string(pending)
	case errors.Is(err, errPending):
		return ""
	default:
		return update.Trouble(err)
	}
}

// outcome returns the error that a decision means for a step. Only the kind Internal says that nothing is written any more.
func outcome(n *node.Node, d update.Decision, subject string) error {
	switch d.Action {
	case update.Wait:
		return pendingError(d.Why)
	case update.Fail:
		return refusal(n, node.Internal, "%s%s", subject, d.Why)
	case update.GiveUp:
		return refusal(n, node.Invalid, "%s%s", subject, d.Why)
	default:
		return nil
	}
}
