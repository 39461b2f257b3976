// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/google/uuid"
)

// JobOptions set the pace of a bulk job. A zero field means the default, or for a retry the value of the first job.
type JobOptions struct {
	UUID        string  `json:"uuid,omitempty"`         // of the new job; if set, repeating the call gives 409 and no second job
	Concurrency int     `json:"concurrency,omitempty"`  // nodes that hold a place at once; by default the work decides
	WaveSize    int     `json:"wave_size,omitempty"`    // nodes that must finish before the next ones start; default all
	Interval    float64 `json:"interval,omitempty"`     // seconds between waves
	MaxFailures *int    `json:"max_failures,omitempty"` // failures that are tolerated; default any number
	Timeout     float64 `json:"timeout,omitempty"`      // seconds for each node; default no limit
	Wait        *bool   `json:"wait,omitempty"`         // wait for the end of each operation; default true
	DryRun      bool    `json:"dry_run,omitempty"`      // check the requests and change nothing

	// WaveCheck makes each wave wait for ContinueJob: "before", or "after" if the caller also checks that the last wave is back in
	// service, which takes the place of an Interval. With "none", a retry drops the check of the first job.
	WaveCheck string `json:"wave_check,omitempty"`

	ConfirmActive bool `json:"confirm_active,omitempty"` // a firmware job may reboot the nodes that are active now; a retry does not inherit it

	// AllowMixedModels lets the retry of a firmware job send its image to machines that differ. A retry also inherits that from the
	// first job, which has allow_mixed_models among its Args.
	AllowMixedModels bool `json:"allow_mixed_models,omitempty"`

	// ExpectInUse is the number of machines in use that the job may stop, tear down or delete; nil = any. With more, no job starts (409).
	// The job leaves out machines that come into use later. A retry without it keeps to the machines that the first job counted.
	ExpectInUse *int `json:"expect_in_use,omitempty"`
}

// JobRequest describes a new bulk job.
type JobRequest struct {
	Selector string         `json:"selector"`         // like "r[01-40]n[1-9] power=on"
	Verb     string         `json:"verb"`             // power, provision, maintenance, patch, delete or firmware
	Target   string         `json:"target,omitempty"` // power target, provision verb, or "on" or "off" for maintenance
	Args     map[string]any `json:"args,omitempty"`   // further keys of the single request, like reason or clean_steps; /openapi.json has those of each verb
	Patch    []Op           `json:"-"`
	JobOptions
}

// Job is a bulk job and its progress.
type Job struct {
	JobOptions
	Selector string    `json:"selector"`
	Verb     string    `json:"verb"`
	Target   string    `json:"target,omitempty"`
	State    string    `json:"state"`            // running, canceling, succeeded, failed or canceled
	Reason   string    `json:"reason,omitempty"` // why it stopped early
	Counts   JobCounts `json:"counts"`
	Wave     int       `json:"wave"`
	Waves    int       `json:"waves"`

	NextWaveAt time.Time `json:"next_wave_at,omitzero"` // when the pause between two waves ends; zero = the job does not pause

	WaitingWave  int       `json:"waiting_wave,omitempty"` // the wave that waits for ContinueJob; 0 = none
	WaitingUntil time.Time `json:"waiting_until,omitzero"` // when the job is canceled unless that wave is continued

	KeepsOff   bool   `json:"keeps_off,omitempty"`   // it is an emergency stop
	StopReason string `json:"stop_reason,omitempty"` // of that stop; "" = it is not known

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

// Finished reports whether the job has ended. Only the unconfirmed nodes of a canceled job may still get another result.
func (j *Job) Finished() bool { return !j.FinishedAt.IsZero() }

// JobCounts are the nodes of a job by state. They add up to Total.
type JobCounts struct {
	Total       int `json:"total"`
	Pending     int `json:"pending"`
	Running     int `json:"running"`
	Succeeded   int `json:"succeeded"`
	Failed      int `json:"failed"`
	Unconfirmed int `json:"unconfirmed"` // the job did not see the end of their operation
	Skipped     int `json:"skipped"`
}

// JobNode is the result of one node of a job.
type JobNode struct {
	Index      int       `json:"index"`
	UUID       string    `json:"uuid,omitempty"` // "" = the selector named a node that does not exist
	Name       string    `json:"name,omitempty"`
	State      string    `json:"state"`               // pending, running, succeeded, failed, unconfirmed or skipped
	Unchanged  bool      `json:"unchanged,omitempty"` // it has succeeded without a request: it had the wanted firmware
	Status     int       `json:"status,omitempty"`    // of a refused request
	Error      string    `json:"error,omitempty"`
	Message    string    `json:"message,omitempty"` // Error in an operator's words, if those differ
	Code       string    `json:"code,omitempty"`    // of a node that has not succeeded; see CodeOf
	Retry      string    `json:"retry,omitempty"`   // see RetryOf
	FinishedAt time.Time `json:"finished_at,omitzero"`
}

const jobsPath = "/v1/x/bulk"

func jobPath(id string) string { return jobsPath + "/" + url.PathEscape(id) }

func (c *Client) job(ctx context.Context, method, path string, in any) (*Job, error) {
	var j Job
	if err := c.call(ctx, method, path, in, &j); err != nil {
		return nil, err
	}
	return &j, nil
}

// identify gives a new job a UUID, so that WithRetry cannot start it twice. A key of the caller's does that too, and
// needs the same body in each call.
func (c *Client) identify(o *JobOptions) {
	hasOwnKey := c.repeats && c.ownKey != ""
	if o.UUID == "" && !hasOwnKey {
		o.UUID = uuid.NewString()
	}
}

// CreateJob starts a bulk job.
func (c *Client) CreateJob(ctx context.Context, q JobRequest) (*Job, error) {
	c = c.keyed(ctx)
	c.identify(&q.JobOptions)
	return c.job(ctx, http.MethodPost, jobsPath, q.body())
}

func (q JobRequest) body() any {
	body := struct {
		JobRequest
		Ops []map[string]any `json:"patch,omitempty"`
	}{JobRequest: q}
	for _, op := range q.Patch {
		body.Ops = append(body.Ops, op.body())
	}
	return body
}

// GetJob reads a job.
func (c *Client) GetJob(ctx context.Context, id string) (*Job, error) {
	return c.job(ctx, http.MethodGet, jobPath(id), nil)
}

// ListJobs returns the jobs, newest first; with states, only those in one of them.
func (c *Client) ListJobs(ctx context.Context, states ...string) ([]*Job, error) {
	return collect(pages[Job](ctx, c, jobsPath+"?"+url.Values{"state": states}.Encode(), "jobs"))
}

// JobNodes yields the nodes of a job in order; with states, only those in one of them. It ends after the first error.
func (c *Client) JobNodes(ctx context.Context, id string, states ...string) iter.Seq2[*JobNode, error] {
	return pages[JobNode](ctx, c, jobPath(id)+"/nodes?"+url.Values{"state": states}.Encode(), "nodes")
}

// WaveNodes returns the nodes of one wave of a job. Waves are counted from 1.
func (c *Client) WaveNodes(ctx context.Context, id string, wave int) ([]*JobNode, error) {
	return collect(pages[JobNode](ctx, c, jobPath(id)+"/nodes?wave="+strconv.Itoa(wave), "nodes"))
}

// ContinueJob starts the job's WaitingWave. A repeated or late call changes nothing.
func (c *Client) ContinueJob(ctx context.Context, id string, wave int) (*Job, error) {
	return c.job(ctx, http.MethodPost, jobPath(id)+"/continue", map[string]int{"wave": wave})
}

// CancelJob stops a job from starting more nodes. Operations that have started continue.
func (c *Client) CancelJob(ctx context.Context, id string) (*Job, error) {
	return c.job(ctx, http.MethodPost, jobPath(id)+"/cancel", nil)
}

// RetryJob starts a new job for the failed and skipped nodes of a finished one.
func (c *Client) RetryJob(ctx context.Context, id string, o JobOptions) (*Job, error) {
	c = c.keyed(ctx)
	c.identify(&o)
	return c.job(ctx, http.MethodPost, jobPath(id)+"/retry", o)
}

// jobOutage is how long WaitJob keeps asking a conductor that restarts or has no quorum.
const jobOutage = 30 * time.Second

// WaitJob polls a job until it has finished, in whichever state, and passes each reading to progress (nil = none).
// It tolerates an API that is unavailable for up to 30 seconds. The job continues if ctx ends.
func (c *Client) WaitJob(ctx context.Context, id string, progress func(*Job)) (*Job, error) {
	answered := time.Now()
	for pause := min(c.poll, 20*time.Millisecond); ; pause = min(2*pause, c.poll) {
		j, err := c.GetJob(ctx, id)
		if err == nil {
			if answered = time.Now(); progress != nil {
				progress(j)
			}
			if j.Finished() {
				return j, nil
			}
		} else if status := Status(err); status != 0 && status <= http.StatusInternalServerError || time.Since(answered) > jobOutage {
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(pause):
		}
	}
}
