// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"log/slog"
	"time"

	"ferrite/deploy/instance"
	"ferrite/deploy/preflight"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/ops/driverswitch"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/httpapi/internal/replica"
	"ferrite/httpapi/policy"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory/selector"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
)

// Site is what operations need of their conductor. httpapi.Config describes the fields of the same names.
type Site struct {
	Commands  Commands
	Store     persistence.Store
	Replica   *replica.Checker
	Hardware  Hardware
	Members   Members
	Preflight *preflight.Checker
	Images    namedimages.Catalog
	Quota     *quota.Quota
	Lookups   selector.Lookups
	Drift     Drift // nil = there are no baselines
	Audit     *slog.Logger
	Versions  Versions // nil = the cluster has the newest version

	Obstacles  func(policy.Principal) *obstacle.Viewer
	AutoCleans func(*node.Node) bool

	URLHosts       []string
	OwnAddresses   bool
	CommandWait    time.Duration
	FailFlows      bool
	NameRequesters bool
	Keystone       bool // it authenticates the callers

	installations limits.Turns[string] // by node UUID
	patches       limits.Turns[string] // by path
}

// Members knows which conductor manages a node.
type Members interface {
	OwnerOf(*node.Node) string
	Served(*node.Node) error
	Self() string
}

// Versions says which features the cluster may use.
type Versions interface {
	Has(clusterversion.Feature) bool
	Require(context.Context, clusterversion.Feature) error
}

// Commands hands a message to its node's owner.
type Commands interface {
	Do(ctx context.Context, nodeUUID string, meta node.Meta, m node.Msg) (any, error)
}

// Hardware knows the drivers.
type Hardware interface {
	preflight.Planner
	driverswitch.Hardware
}

// Caller is the one for whom an operation runs: a client, or the creator of a job.
type Caller struct {
	*Site
	Origin

	From  Sender
	Who   policy.Principal
	Facts *policy.Token        // that Who was bound with; nil = no policy file applies
	Token string               // of Keystone; "" = none, as in a job
	Calls keystone.AccessRules // that the token is limited to
	Meta  node.Meta            // goes with each message; it has a job's ticket, a precondition and the dry run

	AsOf *time.Time // of the plan that the caller has confirmed; nil = its requests may harm any instance

	// AsksOnce is true for Ironic's clients, which do not repeat a request until its image has been read. The flow waits instead.
	AsksOnce bool

	// ReceiptFor gives the receipt that a planned installation stores (R6); nil = the request has no idempotency key.
	ReceiptFor func(nodeUUID string, planned instance.Answer) *node.Receipt
}

// Origin is the request or the job that a call comes from.
type Origin interface {
	// Leave gives up its work slot, before a wait for something else.
	Leave()
	// Tell adds keys and values to its own audit line. Nothing secret may be among them.
	Tell(args ...any)
	// SelectedBy returns the field terms of the selector that has found its node; "" = there are none.
	SelectedBy() (string, error)
}

// Waiting gives up the caller's work slot, and returns the context for a call to the conductors.
func (c Caller) Waiting(ctx context.Context) (context.Context, context.CancelFunc) {
	c.Leave()
	return context.WithTimeout(ctx, c.CommandWait)
}

// refresh waits until the replica has every acknowledged write.
func (c Caller) refresh() error {
	_, err := c.Replica.Confirm(c.From.RequestID, false, false)
	return err
}

// Command hands an authorized message to the owner of n, within the caller's quota and with its audit line.
func (c Caller) Command(ctx context.Context, n *node.Node, m node.Msg) error {
	release, err := c.ReserveForCommand(n, m)
	if err != nil {
		return err
	}
	defer release()

	if c.AsOf != nil && node.DeclaredActs(m) != gate.Reads {
		c.Tell(node.HandlingOf(m).Told...)
		return c.sendIfShown(ctx, n, m)
	}
	_, err = c.Do(ctx, n.UUID, m)
	return err
}

// Do is Send for a message that the audit line names.
func (c Caller) Do(ctx context.Context, nodeUUID string, m node.Msg) (any, error) {
	c.Tell(node.HandlingOf(m).Told...)
	c.Tell(toldOfProjects(m)...)
	return c.Send(ctx, nodeUUID, m)
}

// Send hands a message to the owner of a node, and returns the reply. The owner commits the notifications with the change.
func (c Caller) Send(ctx context.Context, nodeUUID string, m node.Msg) (any, error) {
	ctx, cancel := c.Waiting(ctx)
	defer cancel()

	return c.Commands.Do(ctx, nodeUUID, c.Meta, m)
}

// Ask is Do for a reply of type T.
func Ask[T any](ctx context.Context, c Caller, nodeUUID string, m node.Msg) (T, error) {
	reply, err := c.Do(ctx, nodeUUID, m)
	t, ok := reply.(T)
	if err == nil && !ok {
		err = refuse(node.Internal, "%T was answered with %T, wanted %T", m, reply, t)
	}
	return t, err
}

// failsFlows reports whether preflight_failure fail applies. A dry run is there to report refusals.
func (c Caller) failsFlows() bool { return c.FailFlows && !c.Meta.DryRun }

// ForServers returns the caller as the servers of images see it.
func (c Caller) ForServers() preflight.Caller {
	who := preflight.Caller{Token: c.Token, Admin: max(c.Who.Role, c.Who.Home.Role) == policy.Admin, Request: c.Meta.RequestID, Waits: c.Leave}
	if !c.Who.System {
		who.Project = c.Who.Project
	}
	return who
}

// VersionOf is the precondition that a node is still as it was read.
func VersionOf(n *node.Node) node.Precondition {
	return node.Precondition{Kind: uint8(persistence.KindNode), UUID: n.UUID, Version: n.Outer}
}
