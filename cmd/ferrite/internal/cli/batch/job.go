// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory/selector"
)

// JobHelp ends the help of commands that can run as a job.
const JobHelp = `

A change of more than 50 nodes runs as a job in the cluster (see "ferrite job"): Ctrl-C cancels it, a lost connection does not.
--wave-size, --max-failures, --dry-run and --detach always use a job; the first two imply --wait. --watch never uses one.`

// jobFlags is what a command needs to run its change as a bulk job.
type jobFlags struct {
	Pace
	Select
	fanout         int // 0 = not given
	dryRun, detach bool
	required       bool // a flag was given that only a job can honor
	preferred      bool // see PreferJob

	api      *client.Client // nil = the command has neither a job nor a plan
	request  client.JobRequest
	never    bool   // the request serves only for the plan
	end      string // what the summary calls a success
	expected Expected
	ownTerms string // field terms that the command adds to those of its user

	planned    *client.Plan // the latest plan for the nodes; nil = the conductor has made none
	operation  Operation
	obstructed map[string]consent.Obstructed // by name
}

// BindJob adds the flags of commands that can run as a job.
func (m *Runner) BindJob(c *cobra.Command) {
	m.BindPace(c)
	c.Flags().BoolVar(&m.job.detach, "detach", false, "start a job, print its UUID and exit")
}

// Narrow adds field terms to the user's selector. They are checked when a node has its turn (J5).
func (m *Runner) Narrow(terms string) { m.job.ownTerms = terms }

// FieldTerms returns the field terms of --select; "" = it has none.
func (m *Runner) FieldTerms() string { return m.job.fieldTerms }

// ReasonTerms returns the terms of --select that name a reason for maintenance, or else a fault; "" = it has none.
func (m *Runner) ReasonTerms() string { return m.job.reasonTerms() }

func (j *jobFlags) reasonTerms() string {
	s, err := selector.Parse(j.fieldTerms)
	if err != nil || s.ByReason() == nil {
		return ""
	}
	return s.ByReason().FieldTerms()
}

// Detaches reports whether the user wants a job, and will not wait for it.
func (m *Runner) Detaches() bool { return m.job.detach }

// Planned reports whether the conductor has judged the request as a whole.
func (m *Runner) Planned() bool { return m.job.planned != nil }

// DryRun reports whether the user only wants to know what would happen.
func (m *Runner) DryRun() bool { return m.job.dryRun }

func (m *Runner) checkJob() error {
	j := &m.job
	paced := j.isSet()
	if s, err := selector.Parse(j.selector); err == nil { // Nodes reports an error
		j.fieldTerms = strings.TrimSpace(s.FieldTerms() + " " + j.ownTerms)
	}
	m.Wait, j.required = m.Wait || m.watch || paced || j.HasHooks(), paced || j.dryRun || j.detach
	j.required = j.required || j.expected.stated != nil
	switch {
	case j.interval > 0 && j.waveSize == 0:
		return cmdutil.Usagef("--interval is the pause between waves: wanted --wave-size with it")
	case j.detach && j.HasHooks():
		return cmdutil.Usagef("--detach does not go with --before or --after, which this command runs itself: start it in tmux or screen")
	case j.expected.stated != nil && m.watch:
		return cmdutil.Usagef("--watch does not go with --expect-in-use, which only a job can check")
	case j.required && m.watch:
		return cmdutil.Usagef("--watch does not go with --wave-size, --max-failures, --dry-run or --detach")
	}
	return j.Check()
}

// OfferJob says which job does the same as the command.
func (m *Runner) OfferJob(api *client.Client, request client.JobRequest, end string) {
	m.job.api, m.job.request, m.job.end = api, request, end
	if m.job.dryRun {
		m.job.end = "would be accepted"
	}
}

// Awaited is the outcome of a node that reaches a state only if the command waits for it.
func (m *Runner) Awaited(state string) string {
	if m.Wait {
		return state
	}
	return "accepted"
}

// UsesJob reports whether the change of these nodes is tried as a job.
func (m *Runner) UsesJob(names []string) bool {
	if m.job.api == nil || m.job.never {
		return false
	}
	return m.job.required || m.job.preferred || len(names) > ManyNodes && !m.watch
}

// asJob runs the change as a bulk job. If it returns false and no error, nothing has been changed and the caller sends the requests.
func (m *Runner) asJob(c *cobra.Command, names []string, results *outcomes, meter *Meter) (ran bool, err error) {
	j := &m.job
	if !m.UsesJob(names) {
		return false, j.refusal()
	}
	job, err := m.startJob(c.Context(), names)
	switch {
	case job == nil:
		return false, cmp.Or(err, j.refusal())
	case j.detach && m.Output == "table":
		_, err = fmt.Fprintln(c.OutOrStdout(), job.UUID)
		return true, err
	case j.detach:
		return true, ui.Print(c.OutOrStdout(), job, m.Output)
	case !j.dryRun && (j.required || ui.IsTerminal(c.ErrOrStderr())):
		fmt.Fprintf(meter.above, "job %s\n", job.UUID)
	}
	if err := m.followJob(c.Context(), job.UUID, names, results, meter); err != nil {
		return true, errcode.Mark(errcode.Unconfirmed,
			fmt.Errorf("%w; the job continues: see \"ferrite job show %s\"", cmdutil.Explain(err, m.API), job.UUID))
	}
	return true, nil
}

// refusedAsAWhole has the codes of the refusals that single requests must not get around.
var refusedAsAWhole = []string{errcode.InUseExceeded, errcode.NoInterval, errcode.SeveralReasons}

// startJob returns neither a job nor an error if the caller should fall back to single requests.
func (m *Runner) startJob(ctx context.Context, names []string) (*client.Job, error) {
	j := &m.job
	// In a selector, a target like * would mean more nodes than the user has confirmed.
	if i := slices.IndexFunc(names, func(name string) bool { return !isIdent(name) }); i >= 0 {
		if !j.required {
			return nil, nil
		}
		return nil, cmdutil.Usagef("target %q: wanted a name or a UUID; wildcards and field terms go into --select", names[i])
	}
	q := *cmp.Or(j.operation.Job, &j.request)
	q.Selector, q.JobOptions = strings.TrimSpace(SelectorOf(names)+" "+j.fieldTerms), j.Options()
	q.Concurrency, q.Timeout, q.DryRun = m.concurrency(), m.timeout.Seconds(), j.dryRun
	q.Wait = new(m.Wait || j.detach)
	q.ExpectInUse = j.expected.Number()
	job, err := m.createJob(ctx, j.api, q)
	switch {
	case err == nil:
		return job, nil
	case mayHaveStarted(err):
		return nil, fmt.Errorf("%w; the job may have started: see \"ferrite job show %s\" before trying again", cmdutil.Explain(err, m.API), q.UUID)
	case slices.Contains(refusedAsAWhole, client.CodeOf(err)), q.Target == client.PowerRestore && client.CodeOf(err) == errcode.UnknownReason:
		return nil, ExplainJob(err, m.API)
	case j.operation.Job != nil && !m.InsistsOnJob():
		return nil, nil
	case j.required, j.fieldTerms != "" && client.Status(err) == http.StatusBadRequest: // the nodes may no longer match
		return nil, ExplainJob(err, m.API)
	default:
		return nil, nil
	}
}

// mayHaveStarted reports whether a failed request may still have created its job. Single requests would then do everything twice.
func mayHaveStarted(err error) bool {
	if answer, ok := errors.AsType[*client.Error](err); ok {
		return answer.Status >= http.StatusInternalServerError && !answer.Unchanged
	}
	var op *net.OpError
	unsent := errors.As(err, &op) && op.Op == "dial" || errors.As(err, new(*tls.CertificateVerificationError))
	return !unsent
}

// SelectorOf folds names into host ranges unless that changes their order, which is the order of the waves.
func SelectorOf(names []string) string {
	folded := hostrange.Fold(names)
	if again, err := hostrange.Expand(folded, maxTargets); err == nil && slices.Equal(again, names) {
		return folded
	}
	return strings.Join(names, ",")
}

// ExplainJob is cmdutil.Explain for the routes of jobs.
func ExplainJob(err error, a *cmdutil.API) error {
	if client.Status(err) == http.StatusNotFound && !cmdutil.IsUnknownRoute(err) {
		return fmt.Errorf("%w \"ferrite job list\" shows the jobs that have not expired", err)
	}
	return cmdutil.Explain(err, a)
}
