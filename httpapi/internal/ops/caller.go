// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/deploy/instance"
	"ferrite/deploy/preflight"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/httpapi/policy"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
	"ferrite/persistence"
)

// Site is what operations need of their conductor. httpapi.Config describes the fields of the same names; Reader and Drives are its Store.
type Site struct {
	Commands  Commands
	Reader    Reader
	Hardware  Hardware
	Drives    persistence.Stasher
	Preflight *preflight.Checker
	Images    namedimages.Catalog
	Quota     *quota.Quota

	Served     func(*node.Node) error // nil if a live conductor has the node's group and drivers
	AutoCleans func(*node.Node) bool

	URLHosts     []string
	OwnAddresses bool
	CommandWait  time.Duration
	FailFlows    bool

	installations limits.Turns[string] // by node UUID
}

// Commands hands a message to its node's owner.
type Commands interface {
	Do(ctx context.Context, nodeUUID string, meta node.Meta, m node.Msg) (any, error)
}

// Reader reads the local replica.
type Reader interface {
	persistence.Reader
	persistence.DiskReader
	Node(uuid string) (*node.Node, bool)
	Nodes(after *node.Node, fn func(*node.Node) bool)
	Holder(uniq string) (persistence.Key, bool)
}

// Hardware knows the drivers.
type Hardware interface {
	preflight.Planner
	Drivers() node.Drivers
}

// Caller is the one for whom an operation runs: a client, or the creator of a job.
type Caller struct {
	*Site
	Origin

	Who   policy.Principal
	Token string               // of Keystone; "" = none, as in a job
	Calls keystone.AccessRules // that the token is limited to
	Meta  node.Meta            // goes with each message; it has a job's ticket, a precondition and the dry run

	// AsksOnce is true for Ironic's clients, which do not repeat a request until its image has been read. The flow waits instead.
	AsksOnce bool

	// ReceiptFor gives the receipt that a planned installation stores (R6); nil = the request has no idempotency key.
	ReceiptFor func(nodeUUID string, planned instance.Answer) *node.Receipt
}

// Origin is the request or the job that a call comes from.
type Origin interface {
	// Leave gives up its work slot, before a wait for something else.
	Leave()
	// Refresh waits until the replica has every acknowledged write.
	Refresh() error
	// Tell adds keys and values to its own audit line. Nothing secret may be among them.
	Tell(args ...any)
	// Audit writes a further audit line.
	Audit(Line)
}

// Line is the audit line of one change, in terms of the single request that makes such a change.
type Line struct {
	Method, Path string
	Node         string
	Status       int   // of a success
	Err          error // its status replaces Status
	Told         []any
}

// Send hands a message to the owner of a node, and returns the reply. The owner commits the notifications with the change.
func (c Caller) Send(ctx context.Context, nodeUUID string, m node.Msg) (any, error) {
	c.Leave()
	ctx, cancel := context.WithTimeout(ctx, c.CommandWait)
	defer cancel()

	return c.Commands.Do(ctx, nodeUUID, c.Meta, m)
}

// ForServers returns the caller as the servers of images see it.
func (c Caller) ForServers() preflight.Caller {
	who := preflight.Caller{Token: c.Token, Admin: max(c.Who.Role, c.Who.Home.Role) == policy.Admin, Request: c.Meta.RequestID, Waits: c.Leave}
	if !c.Who.System {
		who.Project = c.Who.Project
	}
	return who
}

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "request", Kind: k, Text: fmt.Sprintf(format, args...)}
}

func invalid(format string, args ...any) error { return refuse(node.Invalid, format, args...) }

// kindOf returns the kind of a refusal; "" = the error is none.
func kindOf(err error) node.Kind {
	if refusal, ok := errors.AsType[*node.Error](err); ok {
		return refusal.Kind
	}
	return ""
}

// VersionOf is the precondition that a node is still as it was read.
func VersionOf(n *node.Node) node.Precondition {
	return node.Precondition{Kind: uint8(persistence.KindNode), UUID: n.UUID, Version: n.Outer}
}
