// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"cmp"
	"time"

	"ferrite/node/inventory"
)

// Job is a bulk job as the API shows it.
type Job struct {
	UUID   string             `json:"uuid"`
	State  inventory.JobState `json:"state"`
	Reason string             `json:"reason,omitempty"` // why it stopped early
	Counts JobCounts          `json:"counts"`
	Wave   int                `json:"wave"` // the newest wave that has started, from 1
	Waves  int                `json:"waves"`

	NextWaveAt time.Time `json:"next_wave_at,omitzero"` // when the pause ends; zero = the job does not pause

	WaveCheck    inventory.WaveCheck `json:"wave_check,omitempty"`
	WaitingWave  int                 `json:"waiting_wave,omitempty"` // the wave that waits to be continued
	WaitingUntil time.Time           `json:"waiting_until,omitzero"` // when the job is canceled unless it is continued

	Selector    string  `json:"selector"`
	Verb        string  `json:"verb"`
	Target      string  `json:"target,omitempty"`
	Concurrency int     `json:"concurrency"`
	WaveSize    int     `json:"wave_size"`
	Interval    float64 `json:"interval"`     // seconds
	MaxFailures *int    `json:"max_failures"` // nil = any number
	Timeout     float64 `json:"timeout"`      // seconds
	Wait        bool    `json:"wait"`
	DryRun      bool    `json:"dry_run"`
	ExpectInUse *int    `json:"expect_in_use,omitempty"`

	KeepsOff   bool   `json:"keeps_off,omitempty"`
	StopReason string `json:"stop_reason,omitempty"`

	User       string    `json:"user,omitempty"`
	Project    string    `json:"project,omitempty"`
	RequestID  string    `json:"request_id"`
	Conductor  string    `json:"conductor"`
	RetryOf    string    `json:"retry_of,omitempty"`
	RetriedBy  string    `json:"retried_by,omitempty"`
	CreatedAt  time.Time `json:"created_at"`
	UpdatedAt  time.Time `json:"updated_at"`
	FinishedAt time.Time `json:"finished_at,omitzero"`
}

// JobCounts are the nodes of a job by state. They add up to Total.
type JobCounts struct {
	Total       int `json:"total"`
	Pending     int `json:"pending"`
	Running     int `json:"running"`
	Succeeded   int `json:"succeeded"`
	Failed      int `json:"failed"`
	Unconfirmed int `json:"unconfirmed"`
	Skipped     int `json:"skipped"`
}

// ShowJob converts a stored job. The request body is left out because it may contain secrets.
func ShowJob(j *inventory.Job) Job {
	s := j.Spec
	c := JobCounts{Total: j.Total, Running: j.UnderWay(), Succeeded: j.Succeeded, Failed: j.Failed, Unconfirmed: j.Unconfirmed}
	if !j.State.Finished() {
		c.Pending = j.Total - j.Started
	}
	c.Skipped = c.Total - c.Pending - c.Running - c.Succeeded - c.Failed - c.Unconfirmed
	out := Job{
		UUID: j.UUID, State: j.State, Reason: j.Reason, Counts: c,
		Selector: s.ShownSelector(), Verb: s.Verb, Target: s.Target, Concurrency: s.Concurrency, WaveSize: s.WaveSize,
		Interval: s.Interval.Seconds(), Timeout: s.Timeout.Seconds(), Wait: s.Wait, DryRun: s.DryRun, ExpectInUse: s.ExpectInUse,
		KeepsOff: s.KeepsOff, StopReason: s.StopReason,
		User: j.User, Project: j.Project, RequestID: j.RequestID, Conductor: j.Runner.Name, RetryOf: j.RetryOf, RetriedBy: j.RetriedBy,
		CreatedAt: j.CreatedAt, UpdatedAt: j.UpdatedAt, FinishedAt: j.FinishedAt,
	}
	if s.UpdatesFirmware() {
		out.Verb, out.Target = inventory.JobFirmware, ""
	}
	if s.MaxFailures >= 0 {
		out.MaxFailures = &s.MaxFailures
	}
	if name, _ := s.Baseline(); name != "" {
		out.Verb, out.Target = inventory.JobBaseline, name
	}
	if j.Started > 0 {
		out.Wave, _, _ = j.WaveOf(j.Started - 1)
	}
	out.Waves, out.WaveCheck, out.WaitingWave = j.Waves(), s.WaveCheck, j.WaitingWave()
	switch {
	case out.WaitingWave > 0:
		out.WaitingUntil = j.WaitsUntil()
	case j.BetweenWaves() && j.Startable() > 0 && !s.DryRun: // without a check, its last change was the end of a wave, or a takeover
		out.NextWaveAt = cmp.Or(j.WaveEndedAt, j.UpdatedAt).Add(s.Interval)
	}
	return out
}

// JobNode is the result of one node of a job as the API shows it.
type JobNode struct {
	Index      int                 `json:"index"`
	UUID       string              `json:"uuid,omitempty"`
	Name       string              `json:"name,omitempty"`
	State      inventory.ItemState `json:"state"`
	Unchanged  bool                `json:"unchanged,omitempty"`
	Status     int                 `json:"status,omitempty"`
	Error      string              `json:"error,omitempty"`
	Message    string              `json:"message,omitempty"` // the error in an operator's words, if those differ
	Code       string              `json:"code,omitempty"`
	Retry      string              `json:"retry,omitempty"`
	FinishedAt time.Time           `json:"finished_at,omitzero"`
}
