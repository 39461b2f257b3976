// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/bitset"
)

// JobState is the state of a bulk job.
type JobState string

// States of a job. The API shows no job that is being created or deleted.
const (
	JobCreating  JobState = "creating"  // its targets are being written
	JobRunning   JobState = "running"   // it starts nodes or waits for them
	JobCanceling JobState = "canceling" // it starts no more nodes
	JobSucceeded JobState = "succeeded" // every node succeeded
	JobFailed    JobState = "failed"    // at least one node did not succeed
	JobCanceled  JobState = "canceled"  // a user or a restore ended it
	JobDeleting  JobState = "deleting"  // it has expired
)

// Finished reports whether a job in this state has ended.
func (s JobState) Finished() bool { return s == JobSucceeded || s == JobFailed || s == JobCanceled }

// Active reports whether a job in this state still needs a conductor to work on its nodes.
func (s JobState) Active() bool { return s == JobRunning || s == JobCanceling }

// Verbs of a job.
const (
	JobPower       = "power"
	JobProvision   = "provision"
	JobMaintenance = "maintenance"
	JobPatch       = "patch"
	JobDelete      = "delete"

	// JobFirmware is stored as the Target of a JobProvision.
	JobFirmware = "firmware"
)

// JobSpec says what a job does to each node, and at what pace.
type JobSpec struct {
	Selector    string        // see SetSelector
	Verb        string        // JobPower ...
	Target      string        // power target, provision verb, or "on" or "off" for maintenance
	Concurrency int           // nodes that hold a place at once
	WaveSize    int           // nodes that must finish before the next ones start; 0 = a single wave
	Interval    time.Duration // pause between waves
	MaxFailures int           // failed and unconfirmed nodes that are tolerated; negative = any number
	Timeout     time.Duration // for each node; 0 = none
	Wait        bool          // a node is finished when its operation ends, not when its request is accepted
	DryRun      bool
	ExpectInUse *int `json:",omitempty"` // machines in use that its creator expects to lose, for display; Counted says whether that is checked
	OnlySeen    bool `json:",omitzero"`  // nobody has stated ExpectInUse: it counts the instances that a client has seen

	DefaultPace bool `json:",omitzero"` // its creator has set no pace, so its work decides
	KeepsOff    bool `json:",omitzero"` // a power-off with keep_off (P15)

	StopReason string `json:",omitzero"` // that keep_off without secrets, for display; from cluster version 9 on

	WaveCheck WaveCheck `json:",omitempty"`
}

// UpdatesFirmware reports whether the job has the verb JobFirmware in the API.
func (s *JobSpec) UpdatesFirmware() bool { return s.Verb == JobProvision && s.Target == JobFirmware }

// RestoresPower reports whether the job ends what KeepsOff has begun.
func (s *JobSpec) RestoresPower() bool {
	return s.Verb == JobPower && s.Target == string(node.PowerRestore)
}

// ReturnsFreeNodes reports whether the job's manual cleaning may take an available node, which it then returns (F3).
func (s *JobSpec) ReturnsFreeNodes() bool { return s.UpdatesFirmware() }

// SetSelector stores the selector as it is shown, on one line, followed by its field terms in full (J5).
func (s *JobSpec) SetSelector(shown, fieldTerms string) {
	s.Selector = strings.ReplaceAll(shown, "\n", " ") + "\n" + fieldTerms
}

// ShownSelector returns the selector for display. It may be shortened.
func (s *JobSpec) ShownSelector() string {
	shown, _, _ := strings.Cut(s.Selector, "\n")
	return shown
}

// FieldTerms returns the terms that must still hold when a node gets its request.
func (s *JobSpec) FieldTerms() string {
	_, terms, _ := strings.Cut(strings.TrimSuffix(strings.TrimSuffix(s.Selector, countedTerm), versionTerm), "\n")
	return withoutBaseline(terms)
}

// Job sends one request to many nodes. Each step rewrites it, so it has at most a bit for each of them.
type Job struct {
	UUID      string
	Spec      JobSpec
	User      string // name of the creator, "" = anonymous
	Project   string // of the creator, "" = system scope
	Caller    string // identity of the creator, encoded by the API
	RequestID string // carried by every request of the job
	RetryOf   string // UUID of the job that this one retries
	RetriedBy string // UUID of the job that retries this one

	State  JobState
	Reason string     // why it stopped early
	Runner node.Owner // the conductor that runs it

	AtTeardownLimit bool `json:",omitzero"` // a request has met the limit on teardowns, so no more nodes start

	// These are set only with a WaveCheck.
	Continued   int       `json:",omitzero"` // the newest wave that may start
	WaveEndedAt time.Time `json:",omitzero"` // of the newest wave that another follows

	Total       int
	Started     int   // nodes start in order: those below this index have a JobItem
	Running     []int // indexes of the started nodes that hold a place, in rising order
	Succeeded   int
	Failed      int
	Unconfirmed int

	// Placeless has the indexes of the accepted nodes that have given their place to another, and have no result yet.
	Placeless bitset.Set `json:",omitempty"`

	CreatedAt, UpdatedAt, FinishedAt time.Time
}

// Clone returns a copy that may be changed.
func (j *Job) Clone() *Job {
	c := *j
	c.Running = slices.Clone(j.Running)
	c.Placeless = slices.Clone(j.Placeless)
	return &c
}

// UnderWay counts the started nodes that have no result yet.
func (j *Job) UnderWay() int { return len(j.Running) + j.Placeless.Len() }

// IsUnderWay reports whether the target of an index is one of those.
func (j *Job) IsUnderWay(index int) bool {
	_, holdsPlace := slices.BinarySearch(j.Running, index)
	return holdsPlace || j.Placeless.Has(index)
}

// TooManyFailures reports whether the job must start no more nodes. A dry run checks all of them.
func (j *Job) TooManyFailures() bool {
	return !j.Spec.DryRun && j.Spec.MaxFailures >= 0 && j.Failed+j.Unconfirmed > j.Spec.MaxFailures
}

// BetweenWaves reports whether the next node to start is the first of a later wave.
func (j *Job) BetweenWaves() bool {
	number, begin, _ := j.WaveOf(j.Started)
	return number > 1 && j.Started == begin
}

// Startable returns how many nodes may start now, apart from the pause between waves and the wait for a continue.
func (j *Job) Startable() int {
	failing := j.TooManyFailures() || j.FirstFailed()
	stopped := j.State != JobRunning || failing || j.AtTeardownLimit
	if stopped || j.BetweenWaves() && len(j.Running) > 0 {
		return 0
	}
	_, _, end := j.WaveOf(j.Started)
	return min(j.Total-j.Started, end-j.Started, j.Spec.Concurrency-len(j.Running))
}

// JobRequest is the body that a job sends to each node. It is a resource so that the store seals it (L3).
type JobRequest struct {
	UUID string         // of the job
	Body map[string]any // the whole body under one secret key: a patch carries passwords under the key "value"

	CreatedAt, UpdatedAt time.Time
	Rev, Created         node.Rev // filled by the store
}

// JobRequestRules are empty: no request changes a JobRequest.
var JobRequestRules = resource(Resource[JobRequest]{
	Object: "jobrequest", Title: "Job request",
	Head: func(x *JobRequest) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
})

// JobTarget is a node as the selector found it. UUID is empty if the selector named a node that does not exist.
type JobTarget struct {
	UUID, Name  string
	ActiveSince *time.Time `json:",omitzero"`  // J6: the ProvisionUpdatedAt of an active node whose update was confirmed
	InUseSince  *time.Time `json:",omitempty"` // J7: the ProvisionUpdatedAt of a machine in use that the job may lose

	// ActiveChildren has, by UUID, the ProvisionUpdatedAt of the children in use whose loss of power was confirmed (J6).
	ActiveChildren map[string]time.Time `json:",omitempty"`

	Free bool `json:",omitzero"` // F3: it was available when the job was created, and must be so afterwards

	ChildrenInUse int `json:",omitempty"` // J7: how many other machines in use its request may stop

	Subnet string `json:",omitempty"` // of its BMC, if the pace of its job depends on that

	Changes []byte `json:",omitempty"` // J8: which parts of its baseline the job may change here, as a set of bits
	First   bool   `json:",omitzero"`  // J8: it tries these changes for its model
}

// JobTargets is one page of a job's nodes.
type JobTargets struct{ Nodes []JobTarget }

// ItemState is the state of one node in a job.
type ItemState string

// States of a node in a job.
const (
	ItemPending     ItemState = "pending"     // not started yet; not stored
	ItemSkipped     ItemState = "skipped"     // the job ended before it was started, or a restore has left it off
	ItemRunning     ItemState = "running"     // its ticket is unused
	ItemAccepted    ItemState = "accepted"    // its request is committed; shown as running
	ItemSent        ItemState = "sent"        // a release up to 0.4.0 sent its request without a ticket; shown as running
	ItemSucceeded   ItemState = "succeeded"   // the request was carried out
	ItemFailed      ItemState = "failed"      // the request was refused or the operation failed
	ItemUnconfirmed ItemState = "unconfirmed" // the job did not see the end of an operation that may have started
)

// JobItem is the progress of one node in a job, and its ticket (J1).
type JobItem struct {
	State      ItemState
	Status     int    // HTTP status of a refused request, otherwise 0
	Error      string // why it did not succeed
	Code       string `json:",omitempty"` // of a refusal, from cluster version 5 on
	Unchanged  bool   `json:",omitzero"`  // it has succeeded without a request, because it had what the job wants
	FinishedAt time.Time
}

// JobResult is one node of a job with its progress.
type JobResult struct {
	Index int
	JobTarget
	JobItem
}
