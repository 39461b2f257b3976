// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/internal/update"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// A good status only says that the BMC has accepted a change. It may apply it later, fail in a task, or drop it.

const (
	keyReadBack   = "redfish_read_back"
	ifMisreported = "if the BMC is known to misreport this, set " + keyReadBack + "=false in driver_info"
)

// readBack looks at a changed value. It returns nil if the change is in force, or notYet, errNotShown or the error of the reading.
type readBack func() error

// notYet says what the BMC shows in place of a change.
type notYet string

func (n notYet) Error() string { return string(n) }

func differs(property, found, wanted string) notYet {
	return notYet(fmt.Sprintf("%s is %.80q, wanted %.80q", property, found, wanted))
}

var (
	// errNotShown says that the BMC does not show the value at all, so that its answer is all there is to go by.
	errNotShown = errors.New("the BMC does not show the value")
	// errNotInForce marks a change that was accepted and could not be read back in time.
	errNotInForce = errors.New("the BMC has accepted the change, but it is not in force")
)

// confirm takes the outcome of a request and returns when its task has ended and its value reads back. The value also decides if the
// answer was lost.
func (m *machine) confirm(r engine.Response, err error, read readBack) error {
	if err == nil {
		err = m.rejection(r)
	} else if !engine.Describe(err).Unknown {
		return err
	}
	if err != nil {
		if read() == nil {
			return nil
		}
		return err
	}
	if !m.readBack {
		return m.confirmStaged(r, nil, read)
	}
	began := time.Now()
	if err = m.awaitAccepted(r, taskPatience*m.cfg.Retry); err == nil {
		err = m.poll(m.timeToShow(), read)
	}
	if _, pending := errors.AsType[notYet](err); pending {
		m.dropped = true
		return quoting{fmt.Errorf("%w after %s (%w); %s", errNotInForce, time.Since(began).Round(time.Second), err, ifMisreported), m.lastWords(r.Object)}
	}
	if errors.Is(err, errNotShown) {
		return nil
	}
	return err
}

// timeToShow is how long a change may take to read back. A second form gets less, so that the requester is still there to hear why.
func (m *machine) timeToShow() time.Duration {
	if m.dropped {
		return m.cfg.Retry / 6
	}
	return m.cfg.Retry / 2
}

// confirmForBoot is confirm for a change that only the next boot needs. Its task may wait for that boot, and so may its value if the
// answer says so.
func (m *machine) confirmForBoot(r engine.Response, err error, read readBack) error {
	if err == nil && m.rejection(r) == nil && (tasks.Path(r) != "" || tasks.NeedsReboot(r.Object)) {
		if err := m.accepted(r, nil); err != nil || read() == nil || tasks.NeedsReboot(r.Object) {
			return err
		}
	}
	return m.confirm(r, err, read)
}

// taskPatience is how long the task of a change may run, in multiples of Config.Retry. Some BMCs download a whole image to insert it.
const taskPatience = 5

// accepted is confirm for a change that may wait for the next boot. It fails only if the answer or an early end of the task says so.
func (m *machine) accepted(r engine.Response, err error) error {
	if err != nil {
		return err
	}
	if err := m.rejection(r); err != nil {
		return err
	}
	err = m.awaitAccepted(r, m.cfg.Retry/6)
	if _, pending := errors.AsType[notYet](err); pending {
		return nil
	}
	return err
}

// confirmStaged is accepted for a setting that can be read. Some BMCs stage it without a word, so one that does not show soon is logged.
func (m *machine) confirmStaged(r engine.Response, err error, read readBack) error {
	if err = m.accepted(r, err); err != nil {
		if engine.Describe(err).Unknown && read() == nil {
			return nil
		}
		return err
	}
	if tasks.NeedsReboot(r.Object) {
		return nil
	}
	if shows, pending := errors.AsType[notYet](m.poll(2*m.cfg.Pause, read)); pending {
		m.cfg.Logger.Warn("a BMC has accepted a setting and does not show it; it may apply it at the next boot", "node", m.node.UUID, "found", string(shows))
	}
	return nil
}

// awaitAccepted waits for the task that an answer names. It returns nil if that has ended well or cannot be found.
func (m *machine) awaitAccepted(r engine.Response, limit time.Duration) error {
	task := node.BMCTask{Path: tasks.Path(r), Seen: true} // if it is missing, the value decides
	if task.Path == "" {
		return nil
	}
	return m.poll(limit, func() error { return m.taskOutcome(&task) })
}

// poll repeats a reading while it says notYet or fails in a passing way, at growing intervals. The last reading begins at the limit,
// or shortly before the call's deadline. A failed reading is returned as notYet: its status must not be taken for that of the change.
func (m *machine) poll(limit time.Duration, read readBack) error {
	end := time.Now().Add(limit)
	if deadline, ok := m.ctx.Deadline(); ok && time.Until(deadline)-m.cfg.Pause < limit {
		end = deadline.Add(-m.cfg.Pause)
	}
	for pause := m.cfg.Pause / 16; ; pause = min(2*pause, m.cfg.Pause) {
		last := !time.Now().Before(end)
		err := read()
		_, again := errors.AsType[notYet](err)
		if _, lost := errors.AsType[*engine.ConnectionError](err); lost || resource.Status(err) != 0 {
			again, err = lost || engine.Describe(err).Later, notYet("it cannot be read back: "+err.Error())
		}
		if !again || last {
			return err
		}
		if !ctxtime.Sleep(m.ctx, min(pause, time.Until(end))) {
			return err
		}
	}
}

// shows returns a readBack for properties of a resource, which may be nested in objects.
func (m *machine) shows(path string, wanted object) readBack {
	return func() error {
		o, err := m.Get(path)
		if err != nil {
			return err
		}
		return compare(o, wanted)
	}
}

func compare(found, wanted object) (err error) {
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		var e error
		switch inner, nested := wanted[key].(object); {
		case nested:
			e = compare(found.Object(key), inner)
		case found[key] == nil:
			e = errNotShown
		case !strings.EqualFold(resource.Text(found[key]), resource.Text(wanted[key])):
			e = differs(key, resource.Text(found[key]), resource.Text(wanted[key]))
		}
		if e != nil && (err == nil || errors.Is(err, errNotShown)) {
			err = e
		}
	}
	return err
}

// set changes properties of a resource and reads them back.
func (m *machine) set(o, properties object) error {
	r, err := m.modify(o, properties)
	return m.confirm(r, err, m.shows(o.Link(), properties))
}

// modify patches a resource. A refused ETag is replaced by a fresh one, then by its strong form, then by none.
func (m *machine) modify(o, body object) (engine.Response, error) {
	r := engine.Request{Method: http.MethodPatch, Path: o.Link(), Body: body, IfMatch: o.Text("@odata.etag")}
	answer, err := m.send(r)
	if !preconditionFailed(err) {
		return answer, err
	}
	if o, err = m.Optional(r.Path); err != nil { // some settings objects exist only after their first change
		return answer, err
	}
	etag := o.Text("@odata.etag")
	for _, r.IfMatch = range slices.Compact([]string{etag, strings.TrimPrefix(etag, "W/"), "", "*"}) {
		if answer, err = m.send(r); !preconditionFailed(err) {
			break
		}
	}
	return answer, err
}

// taskOutcome looks at a task once.
func (m *machine) taskOutcome(task *node.BMCTask) error {
	d, err := m.work().Follow(update.State{Phase: update.Writing, Task: task})
	if err == nil {
		err = outcome(m.node, d, taskFailed)
	}
	if verdict, failed := errors.AsType[*node.Error](err); failed {
		return quoting{errors.New("the BMC has accepted the change, and then failed to make it"), node.MaskURLs(verdict.Text)}
	}
	if errors.Is(err, errPending) {
		return notYet(err.Error())
	}
	return err
}
