// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
)

// Plan says what a request would cost, by the records that one conductor has now. Nodes with the same loss form a group.
type Plan struct {
	Nodes   int `json:"nodes"`   // all that the selector finds, and names that no node has
	Refused int `json:"refused"` // nodes whose group has a Refusal
	InUse   int `json:"in_use"`  // machines in use that the request stops, tears down or deletes: the value for JobOptions.ExpectInUse
	Lost    int `json:"lost"`    // machines in use whose instance ends, whose node is deleted, or whose disks change
	Running int `json:"running"` // running systems that lose power or are rebooted

	// AsOf stands for the nodes' present names and instances, for the function AsOf.
	AsOf string `json:"as_of"`

	// DestroysData says that an instance ends, or that a disk of any machine is or may be erased or written.
	DestroysData bool `json:"destroys_data"`

	Groups   []PlanGroup `json:"groups"`   // the most harmful first; each node is in one, and a child that stops with its parent may be in a second
	Warnings []string    `json:"warnings"` // about the plan as a whole; whole sentences

	Refusal string `json:"refusal,omitempty"` // why no job would start, whatever its single nodes say: its image is for machines that differ

	// Notices has what else the conductor knows of the nodes. Warnings has their sentences too.
	Notices []PlanNotice `json:"notices,omitempty"`
	// Text is the plan for people.
	Text *PlanText `json:"text,omitempty"`
}

// PlanNotice is a fact about some nodes that may change the decision.
type PlanNotice struct {
	Kind     string `json:"kind"`  // for programs, like "critical_problem"; later versions may add kinds
	Nodes    string `json:"nodes"` // as in a PlanGroup
	Count    int    `json:"count"`
	Sentence string `json:"sentence"`       // it names the nodes
	Asks     bool   `json:"asks,omitempty"` // a person should be asked, even if nothing is lost
}

// PlanText is a plan in whole sentences. They say "would" for a dry run, and "will" otherwise. Show them as text.
type PlanText struct {
	Summary string     `json:"summary,omitempty"` // counts the machines that lose something or start, if there are several
	Losses  []PlanLoss `json:"losses"`            // one for each group that loses something, the heaviest first
	Rest    []string   `json:"rest,omitempty"`    // sums up the losses that are Folded
	Started string     `json:"started,omitempty"` // names the machines that a power request starts
	Spared  []string   `json:"spared,omitempty"`  // names the other nodes that lose nothing
	Refused string     `json:"refused,omitempty"` // names the nodes that would refuse
}

// PlanLoss says what the nodes of one group lose.
type PlanLoss struct {
	Group    int    `json:"group"` // the index in Plan.Groups
	Sentence string `json:"sentence"`
	Caveat   string `json:"caveat,omitempty"` // about the group's list of disks
	Folded   bool   `json:"folded,omitempty"` // where room is short, PlanText.Rest can stand for it
}

// PlanGroup is the loss of each of some nodes. Its texts come from users and machines: show them as text.
type PlanGroup struct {
	Nodes string `json:"nodes"` // host ranges, like "r07n[01-04]"; a very long list is cut and ends with "..."
	Count int    `json:"count"`

	InUse        bool `json:"in_use"` // deployed, or enrolled as in use, whatever the request does
	Lost         bool `json:"lost"`
	StopsSystem  bool `json:"stops_system"`
	DestroysData bool `json:"destroys_data"`
	Starts       bool `json:"starts,omitempty"` // a power request starts a machine that is not known to run

	// DisksKnown says that Disks lists the machine's disks. It is false without an inventory, for a caller who may not read it, and
	// for a request that touches no disk.
	DisksKnown bool       `json:"disks_known"`
	Disks      []PlanDisk `json:"disks"`
	// ErasesUnknownDisks says that disks are or may be erased or written which Disks does not name as such.
	ErasesUnknownDisks bool `json:"erases_unknown_disks"`
	// Members has the serial numbers of a group with 2 to 20 nodes. For those of a larger group, ask for the plan of fewer nodes.
	Members []PlanMember `json:"members,omitempty"`

	Image string `json:"image,omitempty"` // that is installed: its name, or its address without login and query

	Firmware []string `json:"firmware"` // the components that are flashed: "bios", "bmc", "nic:ID"
	Warnings []string `json:"warnings"` // whole sentences
	// Refusal says why the request would be refused now; such a group loses nothing. "" is no promise: other servers are not asked.
	// In a group of several nodes, NODE stands for each one's name or UUID.
	Refusal string `json:"refusal"`
	// Obstacles has all that stops the request, the most serious one first. In a group of several nodes, NODE stands for each one, OTHER
	// for the other node that has the obstacle, and Since is the earliest time. A group without a Refusal keeps its losses: it has
	// only a tripped limit on teardowns, or obstacles that the nodes' running operations may end.
	Obstacles []Obstacle `json:"obstacles,omitempty"`

	Unchanged bool `json:"unchanged,omitempty"` // the nodes have the wanted firmware, and get no request
}

// Fates of a disk.
const (
	DiskErased  = "erased"  // its partitions, or all of its data
	DiskWritten = "written" // it gets the image
	DiskSpared  = "spared"  // it does not change
	DiskAtRisk  = "at risk" // it may change; a warning of the group says why that is not known
)

// PlanDisk is a disk of the last inventory. A zero field is not known.
type PlanDisk struct {
	Fate      string `json:"fate"`
	Protected bool   `json:"protected"` // skip_block_devices names it
	Name      string `json:"name"`      // like /dev/sda; it may differ at the next boot
	Model     string `json:"model"`
	SizeBytes int64  `json:"size_bytes"`
	Serial    string `json:"serial"`    // only in a group of one node; see PlanGroup.Members
	Transport string `json:"transport"` // like sata, nvme or usb
}

// PlanMember is one node of a group.
type PlanMember struct {
	Node    string   `json:"node"`
	Serials []string `json:"serials"` // in the order of the group's Disks
}

type asOfKey struct{}

// AsOf returns a context whose requests harm only the instances that a plan has shown. planned is Plan.AsOf; "" = any instance.
// A power, provision or delete request that meets a newer one gets status 409. So does a new job, which needs ExpectInUse too.
func AsOf(ctx context.Context, planned string) context.Context {
	return context.WithValue(ctx, asOfKey{}, planned)
}

const planPath = "/v1/x/plan"

// Plan returns what the job would cost, and starts nothing. It needs the rights that the job's single requests need, and ignores the
// job's pace.
func (c *Client) Plan(ctx context.Context, q JobRequest) (*Plan, error) {
	return c.plan(ctx, http.MethodPost, planPath, q.body())
}

// JobPlan returns what a job's request would cost its nodes as they are now: the losses of a dry run. With states, it covers only the
// nodes in one of them; "failed" and "skipped" give the plan of a retry. Only its creator gets the plan of a provision or patch job.
func (c *Client) JobPlan(ctx context.Context, id string, states ...string) (*Plan, error) {
	return c.plan(ctx, http.MethodGet, jobPath(id)+"/plan?"+url.Values{"state": states}.Encode(), nil)
}

// RetryPlan returns what RetryJob with these options would cost.
func (c *Client) RetryPlan(ctx context.Context, id string, o JobOptions) (*Plan, error) {
	query := url.Values{"state": {"failed", "skipped"}}
	if o.AllowMixedModels {
		query.Set("allow_mixed_models", "true")
	}
	return c.plan(ctx, http.MethodGet, jobPath(id)+"/plan?"+query.Encode(), nil)
}

func (c *Client) plan(ctx context.Context, method, path string, in any) (*Plan, error) {
	out := new(Plan)
	if err := c.call(ctx, method, path, in, out); err != nil {
		return nil, err
	}
	return out, nil
}
