// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"net/http"
	"slices"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/persistence/clusterversion"
)

// Cluster is the operator's view of the conductors. Its mutating methods return *node.Error or store errors.
type Cluster interface {
	// Status queries every member. An unresponsive member delays it by up to a second.
	Status(ctx context.Context) ClusterStatus
	// Owners counts the nodes by conductor.
	Owners() Owners
	// Owner returns the conductor that a node is placed on and the one that last wrote it.
	Owner(n *node.Node) NodeOwner
	// SetState puts this conductor into one of SelfStates.
	SetState(ctx context.Context, state string) error
	// Evict permanently removes a dead member from the raft configuration.
	Evict(ctx context.Context, name string) error
	// RaiseVersion takes the cluster to the newest version.
	RaiseVersion(ctx context.Context) error
}

// States of a conductor that its operator may ask for.
const (
	StateActive   = "active"   // takes nodes
	StateDraining = "draining" // gives all its nodes away
	StateCordoned = "cordoned" // keeps its nodes but takes no new ones
)

// SelfStates are the states that PUT /v1/x/cluster/self accepts.
var SelfStates = []string{StateActive, StateCordoned, StateDraining}

// ClusterStatus is the answer to GET /v1/x/cluster.
type ClusterStatus struct {
	Conductor string          `json:"conductor"` // the responding conductor
	ID        string          `json:"cluster_id"`
	Leader    string          `json:"leader"`   // the raft leader, "" = unknown
	Quorum    bool            `json:"quorum"`   // the cluster accepts writes
	Survives  int             `json:"survives"` // voters that may be lost at once, any of them (L5)
	Advice    string          `json:"advice"`   // Survives as a sentence, with how to raise it
	Warnings  []string        `json:"warnings"`
	Nodes     int             `json:"nodes"`
	Members   []ClusterMember `json:"members"` // by name
	Here      HereStatus      `json:"here"`
	Formats   FormatStatus    `json:"formats"`
	Version   *ClusterVersion `json:"cluster_version,omitempty"` // nil = the responding conductor has no copy of the log yet
}

// ClusterVersion says what all conductors understand (L1).
type ClusterVersion struct {
	Current  int        `json:"current"`
	Newest   int        `json:"newest"`               // that the responding conductor knows
	Summary  string     `json:"summary"`              // a clause that says when the version rises, or why it does not
	RisesAt  *time.Time `json:"rises_at,omitempty"`   // nil = no countdown runs
	HeldUpBy []string   `json:"held_up_by,omitempty"` // the conductors that keep it from rising
	Waiting  []string   `json:"waiting,omitempty"`    // the features that need a later version
	WayBack  string     `json:"way_back,omitempty"`   // the release that can still open the data; "" = no earlier one can
}

// Versions says which features the cluster may use (L1).
type Versions interface {
	Has(clusterversion.Feature) bool
	// Require returns why the cluster may not use a feature yet, or nil.
	Require(context.Context, clusterversion.Feature) error
}

// FormatStatus says how far the cluster has come with the formats that have large values (L1).
type FormatStatus struct {
	New           bool `json:"new"`             // they are in use, so older versions cannot read the data
	RecordsToMove int  `json:"records_to_move"` // that still hold large values
}

// ClusterMember is one conductor.
type ClusterMember struct {
	Name        string `json:"name"`
	State       string `json:"state"` // alive, starting, draining, cordoned, cut (no contact to the log), gone
	Role        string `json:"role"`  // in the log: leader, voter, non-voter, joining
	API         string `json:"api"`
	Gossip      string `json:"gossip"`
	Incarnation string `json:"incarnation"` // of its process, in hex
	Group       string `json:"conductor_group"`
	Version     string `json:"version"`
	Applied     uint64 `json:"applied"` // revision
	Lag         uint64 `json:"lag"`     // revisions that it is behind
	Nodes       int    `json:"nodes"`   // nodes placed on it
	Problem     string `json:"problem,omitempty"`

	Trouble *MemberTrouble `json:"trouble,omitempty"` // nil = its disk and data are sound, or it does not say

	Behind            bool  `json:"behind,omitempty"`              // it has lacked a revision for two seconds, and does not count towards Survives
	SnapshotBytes     int64 `json:"snapshot_bytes,omitempty"`      // size of the snapshot that it is being sent
	SnapshotSentBytes int64 `json:"snapshot_sent_bytes,omitempty"` // how much of that has been sent

	DrainedItself bool `json:"drained_itself,omitempty"` // because it cannot read BMCs that the others read

	CertificateEnds   *time.Time `json:"certificate_ends,omitempty"`   // expiry of its peer certificate; nil = it has none, or was not asked
	CertificateRenews bool       `json:"certificate_renews,omitempty"` // it renews that certificate itself, and is not overdue
}

// MemberTrouble is what is wrong with a conductor's disk or data.
type MemberTrouble struct {
	Kind     string `json:"kind"`  // hung, damaged or disputed
	Cause    string `json:"cause"` // a clause about the conductor
	NextStep string `json:"next_step"`
	Disables bool   `json:"disables"` // the conductor is not ready, and does not count towards Survives
}

// HereStatus is the local status of the responding conductor.
type HereStatus struct {
	State      string `json:"state"`      // one of SelfStates, or ending
	Active     int    `json:"active"`     // nodes that it manages now
	Operations int    `json:"operations"` // in progress on those nodes
}

// Owners is the answer to GET /v1/x/cluster/owners.
type Owners struct {
	Nodes      int         `json:"nodes"`
	Unserved   int         `json:"unserved"` // nodes whose group and drivers have no conductor that takes nodes
	Conductors []OwnerRow  `json:"conductors"`
	Recorded   RecordedSum `json:"recorded"`
}

// RecordedSum counts nodes by their last writer. A node moves without a write, so after a membership change its last writer differs from
// its placement until the next write.
type RecordedSum struct {
	Here    int `json:"in_place"`  // by the conductor that they belong to
	Other   int `json:"elsewhere"` // by another live conductor
	Gone    int `json:"gone"`      // by a dead conductor
	Nobody  int `json:"nobody"`
	Pending int `json:"operations"` // nodes with an operation under way
}

// OwnerRow is the share of one conductor.
type OwnerRow struct {
	Conductor  string `json:"conductor"`
	Alive      bool   `json:"alive"`
	Placed     int    `json:"placed"`     // nodes placed on it
	Recorded   int    `json:"recorded"`   // nodes that it has written last
	Operations int    `json:"operations"` // its operations in progress
}

// NodeOwner is the answer to GET /v1/x/cluster/owners/{node}.
type NodeOwner struct {
	Node        string `json:"node_uuid"`
	Name        string `json:"node_name"`
	Group       string `json:"conductor_group"`
	Key         string `json:"placed_by"` // what is hashed: the BMC's address, or the UUID
	Placed      string `json:"placed"`    // conductor that should have it, "" = none serves its group
	Why         string `json:"why"`
	Owner       string `json:"recorded"` // conductor in the record, "" = none
	Incarnation string `json:"incarnation"`
	Epoch       uint64 `json:"epoch"`
	Alive       bool   `json:"recorded_alive"` // the recorded process is still alive
	Operation   *held  `json:"operation"`
}

func clusterRoutes() []route {
	state := openapi.Enum(SelfStates...)
	member := openapi.Object("conductor!", "string", "state!", state)
	return []route{{
		method: get, path: "/x/cluster", rule: policy.Must("cluster:get"), handle: withCluster(strict(showCluster)), local: true, always: true,
		doc: openapi.OK("Show the cluster's members and health", openapi.For[ClusterStatus]("ClusterStatus")),
	}, {
		method: get, path: "/x/cluster/owners", rule: policy.Must("cluster:get"), handle: withCluster(strict(showOwners)), rank: node.RankBulk,
		doc: openapi.OK("Count nodes by conductor", openapi.For[Owners]("Owners")),
	}, {
		method: get, path: "/x/cluster/owners/{node}", rule: policy.Must("cluster:get_nodes"), handle: withCluster(strict(withNode(showOwner))),
		doc: openapi.OK("Show which conductor owns a node", openapi.For[NodeOwner]("NodeOwner")),
	}, {
		method: put, path: "/x/cluster/self", rule: policy.Must("cluster:update"), handle: withCluster(setSelf), local: true, rank: node.RankCommand,
		doc: openapi.Call("Change this conductor's state", http.StatusOK, openapi.Object("state!", state, "conductor", "string"), member),
	}, {
		method: put, path: "/x/cluster/members/{conductor}", rule: policy.Must("cluster:update"), handle: setMember, local: true, rank: node.RankCommand,
		doc: openapi.Call("Change any conductor's state", http.StatusOK, openapi.Object("state!", state), member),
	}, {
		method: del, path: "/x/cluster/members/{conductor}", rule: policy.Must("cluster:update"), handle: withCluster(strict(evictMember)), local: true, rank: node.RankCommand,
		doc: openapi.NoContent("Evict a conductor", nil),
	}, {
		method: post, path: "/x/cluster/raise-version", rule: policy.Must("cluster:update"), handle: withCluster(strict(raiseVersion)), local: true, rank: node.RankCommand,
		doc: openapi.NoContent("Raise the cluster version to the newest", nil),
	}}
}

// withCluster answers 404 if the conductor is configured without a Cluster.
func withCluster(handle func(*request) error) func(*request) error {
	return func(r *request) error {
		if r.s.cfg.Cluster == nil {
			return errNoRoute
		}
		return handle(r)
	}
}

// showCluster is GET /v1/x/cluster (P6). It works without a quorum, when operators need it most.
func showCluster(r *request) error {
	ctx, cancel := r.waitContext()
	defer cancel()
	return r.document(r.s.cfg.Cluster.Status(ctx))
}

// showOwners is GET /v1/x/cluster/owners.
func showOwners(r *request) error {
	return r.document(r.s.cfg.Cluster.Owners())
}

// showOwner is GET /v1/x/cluster/owners/{node}.
func showOwner(r *request, n *node.Node) error {
	o := r.s.cfg.Cluster.Owner(n)
	if n.Intent != nil {
		h := heldBy(n)
		o.Operation = &h
	}
	return r.document(o)
}

// setSelf is PUT /v1/x/cluster/self with {"state": "draining", "conductor": "c2"}. It applies to the responding conductor, which refuses
// any name but its own, so that a misrouted request cannot drain the wrong one.
func setSelf(r *request) error {
	args, err := r.arguments("state", "conductor")
	if err != nil {
		return err
	}
	state, err := param.String(args, "state")
	if err != nil {
		return err
	}
	self := r.s.cfg.Members.Self()
	r.tell("action", "cluster", "state", state, "conductor", self)
	if _, named := args["conductor"]; named {
		name, err := param.String(args, "conductor")
		if err != nil {
			return err
		}
		if name != self {
			return refuse(node.Conflict, "This is conductor %s, not %s: nothing was changed. Ask %s at its own address.", self, name, name)
		}
	}
	if !slices.Contains(SelfStates, state) {
		return invalid("Invalid state: wanted one of %s, found %q", prose.OneOf(SelfStates), state)
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Cluster.SetState(ctx, state); err != nil {
		return err
	}
	return r.document(map[string]string{"conductor": self, "state": state})
}

// evictMember is DELETE /v1/x/cluster/members/{name}.
func evictMember(r *request) error {
	name := r.param(0)
	r.tell("action", "evict", "conductor", name)
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Cluster.Evict(ctx, name); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

// raiseVersion is POST /v1/x/cluster/raise-version.
func raiseVersion(r *request) error {
	r.tell("action", "raise-version")
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Cluster.RaiseVersion(ctx); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

// setMember is PUT /v1/x/cluster/members/{conductor}: setSelf for clients that reach only one address, as browsers do.
func setMember(r *request) error {
	if r.s.cfg.SetMemberState == nil {
		return errNoRoute
	}
	args, err := r.arguments("state")
	if err != nil {
		return err
	}
	state, err := param.String(args, "state")
	if err != nil {
		return err
	}
	if !slices.Contains(SelfStates, state) {
		return invalid("Invalid state: wanted one of %s, found %.100q", prose.OneOf(SelfStates), state)
	}
	name := r.param(0)
	r.tell("action", "cluster", "state", state, "conductor", name)
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.SetMemberState(ctx, name, state); err != nil {
		return err
	}
	return r.document(map[string]string{"conductor": name, "state": state})
}
