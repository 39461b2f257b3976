// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"
)

// States of a conductor that SetState takes.
const (
	StateActive   = "active"   // takes nodes
	StateDraining = "draining" // gives all its nodes away
	StateCordoned = "cordoned" // takes nothing new and keeps what it has
)

// StateGone is the state of a dead member; the others are alive, starting, draining, cordoned and cut.
const StateGone = "gone"

// Cluster is what a conductor knows of all conductors (GET /v1/x/cluster, Ferrite only).
type Cluster struct {
	Conductor string   `json:"conductor"` // the conductor that responded
	ID        string   `json:"cluster_id"`
	Leader    string   `json:"leader"` // of the log, "" = none is known
	Quorum    bool     `json:"quorum"`
	Survives  int      `json:"survives"` // voters that may be lost at once, any of them
	Advice    string   `json:"advice"`
	Warnings  []string `json:"warnings"`
	Nodes     int      `json:"nodes"`
	Members   []Member `json:"members"`
	Here      struct {
		State      string `json:"state"`      // active, draining, cordoned or ending
		Active     int    `json:"active"`     // nodes that the responding conductor owns
		Operations int    `json:"operations"` // under way on them
	} `json:"here"`
	Formats struct {
		New           bool     `json:"new"`             // the data has large values outside its records, so older versions cannot read it
		RecordsToMove int      `json:"records_to_move"` // that still hold large values
		HeldUpBy      []string `json:"held_up_by"`      // empty: ClusterVersion names them
	} `json:"formats"`
	Raw json.RawMessage `json:"-"` // the raw response

	Version *ClusterVersion `json:"cluster_version,omitempty"` // nil = the conductor is still starting
}

// ClusterVersion says what all conductors understand. It rises after an upgrade, and then keeps older releases out.
type ClusterVersion struct {
	Current  int        `json:"current"`
	Newest   int        `json:"newest"`               // that the responding conductor knows
	Summary  string     `json:"summary"`              // a clause that says when the version rises, or why it does not
	RisesAt  *time.Time `json:"rises_at,omitempty"`   // nil = no countdown runs
	HeldUpBy []string   `json:"held_up_by,omitempty"` // the conductors that keep it from rising
	Waiting  []string   `json:"waiting,omitempty"`    // the features that need a later version
	WayBack  string     `json:"way_back,omitempty"`   // the release that can still open the data; "" = no earlier one can
}

// Member is one conductor.
type Member struct {
	Name        string `json:"name"`
	State       string `json:"state"`
	Role        string `json:"role"` // in the log: leader, voter, non-voter, joining
	API         string `json:"api"`
	Gossip      string `json:"gossip"`
	Incarnation string `json:"incarnation"`
	Group       string `json:"conductor_group"`
	Version     string `json:"version"`
	Applied     uint64 `json:"applied"`
	Lag         uint64 `json:"lag"`   // revisions that it is behind
	Nodes       int    `json:"nodes"` // nodes that it should own
	Problem     string `json:"problem"`

	Trouble *Trouble `json:"trouble,omitempty"` // nil = its disk and data are sound, or it does not say

	Behind            bool  `json:"behind,omitempty"`              // it has lacked a revision for two seconds
	SnapshotBytes     int64 `json:"snapshot_bytes,omitempty"`      // size of the snapshot that it is being sent
	SnapshotSentBytes int64 `json:"snapshot_sent_bytes,omitempty"` // how much of that has been sent

	DrainedItself bool `json:"drained_itself,omitempty"` // because it cannot read BMCs that the others read

	CertificateEnds   *time.Time `json:"certificate_ends,omitempty"`   // expiry of the certificate that it presents to peers; nil = none or unknown
	CertificateRenews bool       `json:"certificate_renews,omitempty"` // it renews that certificate itself, and is not overdue
}

// Trouble is what is wrong with a conductor's disk or data.
type Trouble struct {
	Kind     string `json:"kind"`  // hung, damaged or disputed
	Cause    string `json:"cause"` // a clause about the conductor
	NextStep string `json:"next_step"`
	Disables bool   `json:"disables"` // the conductor is not ready, and does not count towards Survives
}

// Member finds a member by name.
func (c *Cluster) Member(name string) (Member, bool) {
	for _, m := range c.Members {
		if m.Name == name {
			return m, true
		}
	}
	return Member{}, false
}

// Owners counts the nodes by conductor (GET /v1/x/cluster/owners).
type Owners struct {
	Nodes      int `json:"nodes"`
	Unserved   int `json:"unserved"` // whose group and drivers no conductor has, or none that takes nodes
	Conductors []struct {
		Conductor  string `json:"conductor"`
		Alive      bool   `json:"alive"`
		Placed     int    `json:"placed"`
		Recorded   int    `json:"recorded"`
		Operations int    `json:"operations"`
	} `json:"conductors"`
	Recorded struct {
		Here    int `json:"in_place"`
		Other   int `json:"elsewhere"`
		Gone    int `json:"gone"`
		Nobody  int `json:"nobody"`
		Pending int `json:"operations"`
	} `json:"recorded"`
	Raw json.RawMessage `json:"-"`
}

// NodeOwner describes a node's placement (GET /v1/x/cluster/owners/NODE).
type NodeOwner struct {
	Node        string          `json:"node_uuid"`
	Name        string          `json:"node_name"`
	Group       string          `json:"conductor_group"`
	Key         string          `json:"placed_by"`
	Placed      string          `json:"placed"` // "" = no conductor serves its group
	Why         string          `json:"why"`
	Owner       string          `json:"recorded"`
	Incarnation string          `json:"incarnation"`
	Epoch       uint64          `json:"epoch"`
	Alive       bool            `json:"recorded_alive"`
	Operation   *Released       `json:"operation"` // under way, nil = none
	Raw         json.RawMessage `json:"-"`
}

const clusterPath = "/v1/x/cluster"

// Cluster asks a conductor for all conductors.
func (c *Client) Cluster(ctx context.Context) (*Cluster, error) {
	out := new(Cluster)
	raw, err := c.raw(ctx, clusterPath, out)
	out.Raw = raw
	return out, err
}

// Owners returns the node count of each conductor.
func (c *Client) Owners(ctx context.Context) (*Owners, error) {
	out := new(Owners)
	raw, err := c.raw(ctx, clusterPath+"/owners", out)
	out.Raw = raw
	return out, err
}

// Owner returns a node's placement.
func (c *Client) Owner(ctx context.Context, ident string) (*NodeOwner, error) {
	out := new(NodeOwner)
	raw, err := c.raw(ctx, clusterPath+"/owners/"+url.PathEscape(ident), out)
	out.Raw = raw
	return out, err
}

func (c *Client) raw(ctx context.Context, path string, out any) (json.RawMessage, error) {
	var raw json.RawMessage
	if err := c.call(ctx, http.MethodGet, path, nil, &raw); err != nil {
		return nil, err
	}
	return raw, json.Unmarshal(raw, out)
}

// SetState makes the conductor at the client's address drain, cordon or take nodes again. The conductor refuses if its name differs.
func (c *Client) SetState(ctx context.Context, conductor, state string) error {
	return c.call(ctx, http.MethodPut, clusterPath+"/self", map[string]string{"conductor": conductor, "state": state}, nil)
}

// Evict removes a permanently lost conductor from the raft group.
func (c *Client) Evict(ctx context.Context, conductor string) error {
	return c.call(ctx, http.MethodDelete, clusterPath+"/members/"+url.PathEscape(conductor), nil, nil)
}

// RaiseClusterVersion raises the cluster version to the newest now. It cannot be lowered again. The answer is 409 if a conductor holds it up.
func (c *Client) RaiseClusterVersion(ctx context.Context) error {
	return c.call(ctx, http.MethodPost, clusterPath+"/raise-version", nil, nil)
}

// JoinToken lets one conductor join: "ferrite serve --join URL --token Token".
type JoinToken struct {
	Token   string    `json:"token"`
	URL     string    `json:"url"`
	Expires time.Time `json:"expires_at"`
}

// CreateJoinToken creates a token that is valid once, for ttl. Its holder obtains the cluster's keys.
func (c *Client) CreateJoinToken(ctx context.Context, ttl time.Duration) (JoinToken, error) {
	var t JoinToken
	err := c.call(ctx, http.MethodPost, clusterPath+"/tokens", map[string]string{"ttl": ttl.String()}, &t)
	return t, err
}

// RevokeJoinTokens invalidates all unused join tokens.
func (c *Client) RevokeJoinTokens(ctx context.Context) error {
	return c.call(ctx, http.MethodDelete, clusterPath+"/tokens", nil, nil)
}
