// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"log/slog"

	"ferrite/actors"
	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/persistence"
)

// Conductor holds the parts of a conductor that have started at the moment of a request.
type Conductor struct {
	Name, Version string
	API           string // its URL
	ID            string // of the cluster; "" = not known yet
	Stopping      bool
	Policy        *node.Policy
	Log           *slog.Logger
	Placement     *routing.Placement
	Membership    *cluster.Membership // nil = it runs alone
	Store         persistence.Store   // nil = the log is not open yet
	Fleet         *actors.Fleet       // nil = it does not serve yet
	Router        *cluster.Router     // nil = it runs alone or does not serve yet
	Trouble       persistence.Trouble // of its own disk or data
	WaitsFor      func() string       // what its start waits for
}

// API serves /v1/x/cluster. It is a function, because the routes answer while the conductor is still starting.
type API func() Conductor

var _ httpapi.Cluster = API(nil)

// Status implements httpapi.Cluster.
func (now API) Status(ctx context.Context) httpapi.ClusterStatus { return now().Status(ctx) }

// Owners implements httpapi.Cluster.
func (now API) Owners() httpapi.Owners { return now().Owners() }

// Owner implements httpapi.Cluster.
func (now API) Owner(n *node.Node) httpapi.NodeOwner { return now().Owner(n) }

// SetState implements httpapi.Cluster.
func (now API) SetState(ctx context.Context, state string) error { return now().SetState(ctx, state) }

// Evict implements httpapi.Cluster.
func (now API) Evict(ctx context.Context, name string) error { return now().Evict(ctx, name) }

// RaiseVersion implements httpapi.Cluster.
func (now API) RaiseVersion(ctx context.Context) error { return now().RaiseVersion(ctx) }
