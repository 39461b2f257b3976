// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/httpapi/wire"
	"ferrite/internal/hostrange"
)

const jobHelp = `

A change of more than 50 nodes runs as a job in the cluster (see "ferrite job"): Ctrl-C cancels it, a lost connection does not.
--wave-size, --max-failures, --dry-run and --detach always use a job; the first two imply --wait. --watch never uses one.`

// paceFlags set the pace of a job.
type paceFlags struct {
	waveSize, maxFailures int
	interval              time.Duration
}

func (p *paceFlags) bind(c *cobra.Command) {
	f := c.Flags()
	f.IntVar(&p.waveSize, "wave-size", 0, "finish this many nodes before the next ones start")
	f.DurationVar(&p.interval, "interval", 0, "pause between waves")
	f.IntVar(&p.maxFailures, "max-failures", -1, "start no more nodes once more than this many have failed")
	f.Lookup("max-failures").DefValue = "0" // keeps the marker for "not given" out of the help
}

func (p *paceFlags) check() error {
	if p.waveSize < 0 || p.interval < 0 || p.maxFailures < -1 {
		return usageError{errors.New("--wave-size, --interval and --max-failures: wanted 0 or more, found a negative value")}
	}
	return nil
}

func (p *paceFlags) options() client.JobOptions {
	o := client.JobOptions{UUID: uuid.NewString(), WaveSize: p.waveSize, Interval: p.interval.Seconds()}
	if p.maxFailures >= 0 {
		o.MaxFailures = &p.maxFailures
	}
	return o
}

// jobFlags is what a command needs to run its change as a bulk job.
type jobFlags struct {
	paceFlags
	selector       string
	fieldTerms     string // of the selector; the job checks them again for each node
	dryRun, detach bool
	required       bool // a flag was given that only a job can honor

	api     *client.Client // nil = the command has no job form
	access  *apiFlags
	request client.JobRequest
	end     string // what the summary calls a success
}

func (j *jobFlags) bind(c *cobra.Command) {
	j.paceFlags.bind(c)
	f := c.Flags()
	f.StringVar(&j.selector, "select", "", selectUsage)
	f.BoolVar(&j.dryRun, "dry-run", false, "show which nodes would accept the request, and change nothing")
	f.BoolVar(&j.detach, "detach", false, "start a job, print its UUID and exit")
}

func (m *many) checkJob() error {
	j := &m.job
	paced := j.waveSize > 0 || j.maxFailures >= 0
	m.wait, j.required = m.wait || paced, paced || j.dryRun || j.detach
	switch {
	case j.interval > 0 && j.waveSize == 0:
		return usageError{errors.New("--interval is the pause between waves: wanted --wave-size with it")}
	case j.required && m.watch:
		return usageError{errors.New("--watch does not go with --wave-size, --max-failures, --dry-run or --detach")}
	}
	return j.check()
}

// offerJob says which job does the same as the command.
func (m *many) offerJob(api *client.Client, a *apiFlags, request client.JobRequest, end string) {
	m.job.api, m.job.access, m.job.request, m.job.end = api, a, request, end
	if m.job.dryRun {
		m.job.end = "would be accepted"
	}
}

// awaited is the outcome of a node that reaches a state only if the command waits for it.
func (m *many) awaited(state string) string {
	if m.wait {
		return state
	}
	return "accepted"
}

// asJob runs the change as a bulk job. If it returns false and no error, nothing has been changed and the caller sends the requests.
func (m *many) asJob(c *cobra.Command, names []string, results *outcomes, notes io.Writer, step func()) (ran bool, err error) {
	j := &m.job
	if j.api == nil || !j.required && (len(names) <= manyNodes || m.watch) {
		return false, nil
	}
	job, err := m.startJob(c.Context(), names)
	switch {
	case job == nil:
		return false, err
	case j.detach && m.output == "table":
		_, err = fmt.Fprintln(c.OutOrStdout(), job.UUID)
		return true, err
	case j.detach:
		return true, printValue(c.OutOrStdout(), job, m.output)
	case !j.dryRun && (j.required || drawn(c.ErrOrStderr())):
		fmt.Fprintf(notes, "job %s\n", job.UUID)
	}
	if err := m.followJob(c.Context(), job.UUID, names, results, step); err != nil {
		return true, fmt.Errorf("%w; the job goes on: see \"ferrite job show %s\"", explain(err, j.access), job.UUID)
	}
	return true, nil
}

// startJob returns neither a job nor an error if the caller should fall back to single requests.
func (m *many) startJob(ctx context.Context, names []string) (*client.Job, error) {
	j := &m.job
	// In a selector, a target like * would mean more nodes than the user has confirmed.
	if i := slices.IndexFunc(names, func(name string) bool { return !wire.IsName(name) && !wire.IsUUID(name) }); i >= 0 {
		if !j.required {
			return nil, nil
		}
		return nil, usageError{fmt.Errorf("target %q: wanted a name or a UUID; wildcards and field terms go into --select", names[i])}
	}
	q := j.request
	q.Selector, q.JobOptions = strings.TrimSpace(selectorOf(names)+" "+j.fieldTerms), j.options()
	q.Concurrency, q.Timeout, q.Wait, q.DryRun = m.fanout, m.timeout.Seconds(), &m.wait, j.dryRun
	job, err := m.outage.createJob(ctx, j.api, q)
	switch {
	case err == nil:
		return job, nil
	case mayHaveStarted(err):
		return nil, fmt.Errorf("%w; the job may have started: see \"ferrite job show %s\" before trying again", explain(err, j.access), q.UUID)
	case j.required, j.fieldTerms != "" && client.Status(err) == http.StatusBadRequest: // the nodes may no longer match
		return nil, explainJob(err, j.access)
	default:
		return nil, nil
	}
}

// mayHaveStarted reports whether a failed request may still have created its job. Single requests would then do everything twice.
func mayHaveStarted(err error) bool {
	if status := client.Status(err); status != 0 {
		return status >= http.StatusInternalServerError && !strings.Contains(err.Error(), "Nothing can be changed now")
	}
	var op *net.OpError
	unsent := errors.As(err, &op) && op.Op == "dial" || errors.As(err, new(*tls.CertificateVerificationError))
	return !unsent
}

// selectorOf folds names into host ranges unless that changes their order, which is the order of the waves.
func selectorOf(names []string) string {
	folded := hostrange.Fold(names)
	if again, err := hostrange.Expand(folded, maxTargets); err == nil && slices.Equal(again, names) {
		return folded
	}
	return strings.Join(names, ",")
}

// followJob waits for a job and records its results under the names that the user gave. It cancels the job if ctx ends.
func (m *many) followJob(ctx context.Context, id string, names []string, results *outcomes, step func()) error {
	api, advance := m.job.api, jobProgress(step)
	var running map[string]bool
	job, err := api.WaitJob(ctx, id, func(job *client.Job) {
		if advance(job); m.wait && m.steps != nil && !m.job.dryRun {
			running = m.showSteps(ctx, id, running)
		}
	})
	interrupted := ctx.Err() != nil
	if ctx = context.WithoutCancel(ctx); interrupted {
		if _, err = api.CancelJob(ctx, id); err == nil {
			job, err = api.WaitJob(ctx, id, nil)
		}
	}
	if err != nil {
		return err
	}
	byName := make(map[string]*client.JobNode, 2*len(names))
	for n, err := range api.JobNodes(ctx, id) {
		if err != nil {
			return err
		}
		byName[n.Name], byName[n.UUID] = n, n
	}
	for _, name := range names {
		switch n := byName[name]; {
		case n == nil:
			results.skip("renamed or no longer selected when the job was created", name)
		case n.State == "skipped" && interrupted:
			results.skip(neverAsked, name)
		case n.State == "skipped":
			results.skip("not asked: the job was "+plain(job.Reason), name)
		case n.State == "unconfirmed" && interrupted:
			results.add(name, "", context.Canceled)
		default:
			results.add(name, m.job.end, jobNodeError(n))
		}
	}
	return nil
}

// showSteps passes the running nodes of a job to the display of steps and returns them. An error only leaves the display behind.
func (m *many) showSteps(ctx context.Context, id string, before map[string]bool) map[string]bool {
	now := map[string]bool{}
	for item, err := range m.job.api.JobNodes(ctx, id, "running") {
		if err != nil {
			break
		}
		name := cmp.Or(item.Name, item.UUID)
		if n, err := m.job.api.GetNode(ctx, name); err == nil {
			now[name] = true
			m.steps.saw(name, n)
		}
	}
	for name := range before {
		if !now[name] {
			m.steps.over(name)
		}
	}
	return now
}

// jobProgress returns a function that calls step once for each node that has finished since its last call.
func jobProgress(step func()) func(*client.Job) {
	shown := 0
	return func(j *client.Job) {
		for ; shown < j.Counts.Succeeded+j.Counts.Failed+j.Counts.Unconfirmed; shown++ {
			step()
		}
	}
}

// jobNodeError is the error that the single request would have returned; nil = none.
func jobNodeError(n *client.JobNode) error {
	switch {
	case n.Status != 0:
		return &client.Error{Status: n.Status, Text: n.Error}
	case n.Error != "":
		return errors.New(n.Error)
	default:
		return nil
	}
}
