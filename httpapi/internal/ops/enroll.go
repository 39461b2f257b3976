// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"strings"

	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// Registry makes the changes that enrolling shares with Ironic's routes, with the caller's rights.
type Registry interface {
	// Rule returns the rule of a request's route.
	Rule(intake.Request) *policy.Rule

	// Check makes those checks of a new part that do not need its node.
	Check(intake.Collection, map[string]any) error
	Add(intake.Collection, map[string]any) error
	Remove(from intake.Collection, uuid string) error

	// Include puts a part that has passed Check into the message that creates its node.
	Include(*inventory.CreateMachine, intake.Collection, map[string]any) error
	// GuardVolume checks the volume that a target of a new node names, and notes the caller's project in the target.
	GuardVolume(*node.Node, *inventory.VolumeTarget) error

	// TakeTold returns what the audit line has been told since the last call, and removes it there.
	TakeTold() []any
	// Audit writes the line of one change.
	Audit(Line)
}

// Enrollment is the request to bring one machine into a registry.
type Enrollment struct {
	wire.Arrival
	Into Registry
}

// Enroll creates or completes the node of a machine, and begins its verification if that is asked for. The outcome is also valid
// after an error.
func Enroll(ctx context.Context, c Caller, q Enrollment) (wire.Arrived, error) {
	reason := &node.Node{RetiredReason: node.Text(q.Node["retired_reason"])}
	if q.Mark && !reason.EnrolledInUse() {
		return wire.Arrived{}, invalid("Invalid mark: wanted a node whose retired_reason begins with %q.", node.InUsePrefix)
	}
	return enroller{c, q}.run(ctx, intake.Enroll)
}

// TakeOver copies a node from Ironic, and takes its next step towards its goal if that is asked for.
// The outcome is also valid after an error.
func TakeOver(ctx context.Context, c Caller, q Enrollment) (wire.Arrived, error) {
	return enroller{c, q}.run(ctx, intake.TakeOver)
}

// enroller checks and commits a stage.
type enroller struct {
	Caller
	q Enrollment
}

func (e enroller) run(ctx context.Context, plan func(wire.Arrival, intake.Records) intake.Stage) (wire.Arrived, error) {
	if !wire.IsUUID(e.q.UUID) {
		return wire.Arrived{}, invalid("Invalid uuid %.40q: wanted that of the node, or a new one.", e.q.UUID)
	}
	e.q.UUID = strings.ToLower(e.q.UUID)

	ctx, cancel := context.WithTimeout(ctx, e.CommandWait)
	defer cancel()

	created := false
	for try := 1; ; try++ {
		read := e.records()
		outcome, err := e.runStage(ctx, plan(e.q.Arrival, read))
		created = created || outcome.Created
		if try == writeTries || !e.overtaken(read, err) {
			outcome.Created = created
			return outcome, err
		}
	}
}

// overtaken reports whether a refusal may be due to a change of the machine's records since they were read. An earlier request whose
// outcome was unknown can be committed that late.
func (e enroller) overtaken(read intake.Records, err error) bool {
	refusal, refused := errors.AsType[*node.Error](err)
	clashes := refused && (refusal.Kind == node.Exists || refusal.Kind == node.Locked || refusal.Code == errcode.WrongState)
	return clashes && e.refresh() == nil && !reflect.DeepEqual(read, e.records())
}

func (e enroller) runStage(ctx context.Context, stage intake.Stage) (wire.Arrived, error) {
	err := e.commit(ctx, stage.Protection)
	if err == nil {
		err = e.commit(ctx, stage.Writes)
	}

	switch err = cmp.Or(err, stage.Failure); {
	case err == nil:
		return stage.Outcome, nil
	case e.find() == nil:
		return wire.Arrived{}, err
	default:
		return wire.Arrived{State: stage.Outcome.State, Created: stage.Outcome.Created}, err
	}
}

var createNode = policy.Must("node:create")

// find returns the node; nil = there is none that the caller could have enrolled (A2).
func (e enroller) find() *node.Node {
	n, found := e.Store.Node(e.q.UUID)
	if !found || !createNode.Allows(e.Who, TargetOf(n)) || !policy.Must("node:get").Allows(e.Who, TargetOf(n)) {
		return nil
	}
	return n
}

func (e enroller) records() intake.Records {
	n := e.find()
	if n == nil {
		return intake.Records{}
	}

	at := e.around(n)
	parts := map[intake.Collection][]string{}
	for _, x := range at.Ports {
		parts[intake.Ports] = append(parts[intake.Ports], x.Address)
	}
	for _, x := range at.Groups {
		parts[intake.Portgroups] = append(parts[intake.Portgroups], x.UUID)
	}
	for _, x := range persistence.Of[inventory.VolumeConnector](e.Store, n.UUID) {
		parts[intake.Connectors] = append(parts[intake.Connectors], x.UUID)
	}
	for _, x := range persistence.Of[inventory.VolumeTarget](e.Store, n.UUID) {
		parts[intake.Targets] = append(parts[intake.Targets], x.UUID)
	}
	return intake.Records{Node: n, Parts: parts, VIFs: inventory.VIFs(at.Ports, at.Groups), Allocation: e.allocation()}
}

func (e enroller) around(n *node.Node) inventory.Around {
	return inventory.Around{
		Node: n, Ports: persistence.Of[inventory.Port](e.Store, n.UUID), Groups: persistence.Of[inventory.Portgroup](e.Store, n.UUID),
	}
}

// allocation returns the copy of Ironic's allocation; nil = the caller sees none.
func (e enroller) allocation() *inventory.Allocation {
	if e.q.Ironic == nil {
		return nil
	}
	x, found := persistence.One[inventory.Allocation](e.Store, strings.ToLower(node.Text(e.q.Ironic.Allocation["uuid"])))
	if !found || !policy.Must("allocation:get").Allows(e.Who, policy.Target{Owner: x.PlacedOwner}) {
		return nil
	}
	return x
}
