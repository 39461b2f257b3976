// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

var resets = map[bmc.Action]struct {
	resetType, command string
	reaches            node.PowerState // a machine in this state needs no command
	boots              bool
}{
	bmc.On:        {"On", "power on", node.PowerOn, true},
	bmc.Off:       {"ForceOff", "power off", node.PowerOff, false},
	bmc.SoftOff:   {"GracefulShutdown", "soft power off", node.PowerOff, false},
	bmc.Reset:     {"ForceRestart", "reboot", "", true},
	bmc.SoftReset: {"GracefulRestart", "soft rebooting", "", true},
	bmc.NMI:       {"Nmi", "inject NMI", "", false},
}

// errStillShuttingDown puts a power on off until the shutdown is over. Like ErrNoPowerState, it makes the caller try again.
var errStillShuttingDown error = transition{}

type transition struct{}

func (transition) Error() string {
	return "the machine is still shutting down (PoweringOff); wait for it, or end the shutdown with power off"
}

func (transition) Unwrap() error { return engine.ErrNoPowerState }

// PowerState asks the BMC.
func (d driver) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	return query(ctx, d, n, powerStatus, (*machine).powerState)
}

func (m *machine) powerState() (node.PowerState, error) {
	return engine.PowerState(m.system.Text("PowerState"))
}

// Prepare returns the sweep's handle.
func (d driver) Prepare(n *node.Node) (bmc.Handle, error) {
	t, err := d.target(n)
	if err != nil {
		return nil, err
	}
	uuid, at := n.UUID, t.Endpoint
	by := engine.Caller{System: t.systemKey(), Refused: n.Refused, Recognizes: d.recognizer(n)}
	return d.engine.Handle(t.Place, t.systemID, by, func(err error) error { return fail(uuid, at, powerStatus, err) }), nil
}

// SetPower sends one reset action (spec redfish-driver.md section 3).
func (d driver) SetPower(ctx context.Context, n *node.Node, a bmc.Action, p bmc.Permit) error {
	r, ok := resets[a]
	if !ok {
		return refusal(n, node.Invalid, "Power action %q is not known.", a)
	}
	return d.call(ctx, n, r.command, p, func(m *machine) error {
		types, err := m.chooseWay(a)
		if err != nil || bmc.IsRecheck(ctx) {
			return err
		}
		switch state, _ := m.powerState(); {
		case a == bmc.On && state == node.PoweringOn, a == bmc.SoftOff && state == node.PoweringOff:
			return nil // the caller waits for the goal
		case a == bmc.On && state == node.PoweringOff: // BMCs accept the command and go off all the same
			return errStillShuttingDown
		}
		if r.boots {
			if err := m.reapplyBootDevice(); errors.Is(err, bmc.ErrPermit) {
				return err
			} else if err != nil { // booting from the wrong device could reinstall the machine
				return errors.New("the persistent boot device could not be set again: " + err.Error())
			}
		}
		answer, err := m.sendReset(a, types)
		if lacksType(err) {
			err = m.orOtherWay(a, err)
		}
		if a == bmc.On && m.startsLater(err) {
			err = earlyStart{err}
		}
		switch {
		case r.reaches == "": // no power state will show whether it was done
			return m.accepted(answer, err)
		case m.alreadyIn(r.reaches, err):
			return nil
		case resource.Status(err) != 0 && n.Intent != nil && n.Intent.Target == node.Rebooting:
			return rebootError(n.UUID, r.command, err)
		default:
			return err
		}
	})
}

// alreadyIn reports whether the BMC has refused a command because the machine is in its state. Without a reading, the BMC's words decide.
func (m *machine) alreadyIn(wanted node.PowerState, refusal error) bool {
	if status := resource.Status(refusal); status != http.StatusBadRequest && status != http.StatusConflict {
		return false
	}
	if m.refresh() == nil {
		if state, err := m.powerState(); err == nil {
			return state == wanted || state == node.PoweringOn && wanted == node.PowerOn
		}
	}
	word := strings.TrimPrefix(string(wanted), "power ")
	return resource.Mentions(refusal, "host is powered "+word, "already powered "+word)
}

// earlyStart is the refusal of a power-on that is worth another try.
type earlyStart struct{ error }

func (e earlyStart) Unwrap() error { return e.error }

// startsLater reports whether a power-on was refused as some BMCs do for seconds after a power-off. Under the guard, the end of
// the BMC's task repeats the start instead.
func (m *machine) startsLater(refusal error) bool {
	state, _ := m.powerState()
	inTransition := resource.Status(refusal) == http.StatusConflict || resource.Mentions(refusal, "ResourceInUse")
	return inTransition && state == node.PowerOff && !m.node.Guard.HasTask()
}
