// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package promises

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"ferrite/node"
)

// Step is one call of rules.Step for an existing node.
type Step struct {
	Env *node.Env
	Old *node.Node
	Msg node.Msg
	node.Decision
	Refusal error

	AtNewAddress bool // a user has given the node an address at which an unknown machine answers (I4)
}

// Ledger is what the checks remember of a node's earlier decisions.
type Ledger struct {
	Wiped bool // an agent has erased the disks since the last deployment began
	Dirty bool // the node need not be wiped before it is available, because no honest agent cleans it

	powerOpen bool // between power_set.start and its end
	flowOpen  bool // between provision_set.start and its end
	switching bool // the phase of the open operation switches the machine
}

// Restore goes on with the record that a restore has made. No operation survives that.
func (l *Ledger) Restore(n *node.Node) {
	l.powerOpen, l.switching, l.flowOpen = false, false, n.ProvisionState.Unstable()
}

// Check returns the first promise that a step breaks.
func (l *Ledger) Check(s *Step) error {
	err := checkForm(s)
	if err != nil || s.Node == nil {
		return err
	}
	if s.Refusal != nil {
		return cmp.Or(checkOwner(s), checkRecord(s.Node), l.checkNotices(s))
	}
	if s.Delete {
		return checkFlags(s)
	}
	return cmp.Or(checkOwner(s), checkIntent(s), checkTakeover(s), checkRelease(s), checkRecord(s.Node), checkFlags(s), checkDoubt(s),
		checkChanges(s), l.checkNotices(s), l.checkWiped(s))
}

// checkForm wants complete notices and refusals, and nothing done without a commit.
func checkForm(s *Step) error {
	for _, x := range s.Notices {
		named := x.Object != "" && x.Action != "" && x.Status != ""
		if !named || x.Node == nil || x.At.IsZero() {
			return fmt.Errorf("N1: notice %s.%s is incomplete", x.Action, x.Status)
		}
	}
	does := len(s.Effects)+len(s.History) > 0
	if s.Refusal == nil {
		if s.Node == nil && (does || len(s.Notices) > 0) {
			return errors.New("S8: there are effects or notices without a commit")
		}
		return nil
	}
	e, typed := errors.AsType[*node.Error](s.Refusal)
	complete := typed && e.Kind != "" && e.Text != "" && e.Op != ""
	_, outcome := s.Msg.(node.Done)
	switch {
	case !complete:
		return fmt.Errorf("S8: a refusal is incomplete: %w", s.Refusal)
	case (s.Node != nil || does) && !remembersTeardown(s):
		return errors.New("S8: a message is refused, and has effects")
	case outcome:
		return fmt.Errorf("S13: an outcome is refused: %w", s.Refusal)
	default:
		return nil
	}
}

// remembersTeardown reports whether a refusal only notes that somebody has asked for the teardown of a machine that is kept off (P15).
func remembersTeardown(s *Step) bool {
	request, _ := s.Msg.(node.SetProvision)
	staysIdle := s.Node != nil && s.Node.ProvisionState == s.Old.ProvisionState && len(s.Effects) == 0
	return request.Verb == "deleted" && s.Old.KeptOff != nil && staysIdle
}

// checkOwner wants epochs that only grow, and one owner for each.
func checkOwner(s *Step) error {
	was, is := s.Old.Owner, s.Node.Owner
	if is.Epoch <= was.Epoch && is != was {
		return fmt.Errorf("S1: owner %+v follows %+v", is, was)
	}
	return nil
}

// checkRecord wants a record that makes sense between two messages.
func checkRecord(n *node.Node) error {
	for _, flag := range []struct {
		set    bool
		reason string
	}{{n.Maintenance, n.Fault}, {n.Maintenance, n.MaintenanceReason}, {n.Protected, n.ProtectedReason}, {n.Retired, n.RetiredReason}} {
		if flag.reason != "" && !flag.set {
			return fmt.Errorf("record: the reason %q has outlived its flag", flag.reason)
		}
	}
	_, kept := n.KeptBMCTask()
	guardShows := n.Maintenance && n.InternalInfo()["unfinished_bmc_task"] != nil
	switch {
	case n.ProvisionState.Row().Stable && n.TargetProvisionState != "":
		return fmt.Errorf("record: the node rests in %q with target %q", n.ProvisionState, n.TargetProvisionState)
	case n.HasHold(node.HoldGuard) && !n.Guard.HasTask():
		return errors.New("G3: the guard's hold has outlived its task")
	case n.HasHold(node.HoldPower) != (n.Fault == node.FaultPower):
		return errors.New("G3: a power failure is not shown as the fault, so no recovery would end its hold")
	case n.Forgotten():
		return fmt.Errorf("S3: nothing moves the node on from %q", n.ProvisionState)
	case OnHold(n.ProvisionState) && !n.Maintenance && n.BMCBusy() != "":
		return errors.New("S17: nobody can end the hold")
	case kept && !guardShows:
		return errors.New("S17: the guard does not show in the node")
	default:
		return nil
	}
}

// OnHold reports whether a flow in that state waits for a person.
func OnHold(s node.State) bool { return strings.HasSuffix(string(s), " hold") }

// checkWiped wants an erasure between a deployment and the next offer of the machine.
func (l *Ledger) checkWiped(s *Step) error {
	n := s.Node
	l.Wiped = l.Wiped && n.ProvisionState != node.Deploying
	l.Dirty = l.Dirty || n.AutomatedClean != nil
	if n.ProvisionState == node.Available && !l.Wiped && !l.Dirty {
		return errors.New("H4: the node is available, and was not wiped")
	}
	return nil
}
