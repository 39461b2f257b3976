// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
)

// byHook is the reason of the nodes that were left because of a hook.
const byHook = "not asked: --before or --after has stopped the waves"

// FollowWithHooks runs the hooks around the waves of a job, and returns the job after its end. It cancels the job if one of them fails,
// or at an interrupt. Pass the command's error through Explain.
func (p *Pace) FollowWithHooks(c *cobra.Command, api *client.Client, job *client.Job, what, output string) (*client.Job, error) {
	m := &Runner{Output: output, job: jobFlags{Pace: *p, api: api}}
	meter := m.newMeter(c, what, job.Counts.Total)
	defer meter.Finish()
	fmt.Fprintf(meter.above, "job %s\n", job.UUID)
	job, _, err := m.waitJob(c.Context(), job.UUID, meter)
	p.hooks = m.job.hooks
	return job, err
}

// tendJob takes the next step that a reading of the job calls for. The job is read again between two hooks, because each may take hours.
func (m *Runner) tendJob(ctx context.Context, job *client.Job, meter *Meter) error {
	h := &m.job.hooks
	isBetweenWaves := job.WaitingWave > 0 || job.Finished()
	switch {
	case !isBetweenWaves:
		return nil
	case h.closed < job.Wave:
		return m.closeWaves(ctx, job, meter)
	case h.opened >= job.WaitingWave:
		return nil
	}

	h.opened = job.WaitingWave
	nodes, err := m.waveNodes(ctx, job, h.opened)
	if err != nil {
		return err
	}
	names := namesOf(nodes, "")
	sayWave(meter.notes, h.opened, job.Waves, names)
	if err := h.open(ctx, meter, names); err != nil {
		return err
	}
	err = outlasting(ctx, func() error {
		_, err := m.job.api.ContinueJob(ctx, job.UUID, h.opened)
		return err
	})
	if err != nil {
		return fmt.Errorf("wave %d could not be continued: %w", h.opened, err)
	}
	return nil
}

// closeWaves runs --after for the waves that have ended, also for those that somebody else has continued. It then sits out the
// interval, so that --before drains no nodes while the last ones are down.
func (m *Runner) closeWaves(ctx context.Context, job *client.Job, meter *Meter) error {
	h, pauseEnd := &m.job.hooks, time.Now()
	for ; h.closed < job.Wave; h.closed++ {
		nodes, err := m.waveNodes(ctx, job, h.closed+1)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(nodes, func(n *client.JobNode) bool { return !n.Unchanged }) {
			pauseEnd = time.Now().Add(time.Duration(job.Interval * float64(time.Second)))
		}
		h.out = namesOf(nodes, "")
		if err := h.close(ctx, meter, namesOf(nodes, "unconfirmed")); err != nil {
			return err
		}
	}
	if !job.Finished() {
		ctxtime.Sleep(ctx, time.Until(pauseEnd))
	}
	return nil
}

func (m *Runner) waveNodes(ctx context.Context, job *client.Job, wave int) (nodes []*client.JobNode, err error) {
	err = outlasting(ctx, func() error {
		nodes, err = m.job.api.WaveNodes(ctx, job.UUID, wave)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("the nodes of wave %d could not be read: %w", wave, err)
	}
	return nodes, nil
}

// namesOf returns the nodes that exist and are in a state; "" = in any.
func namesOf(nodes []*client.JobNode, state string) (names []string) {
	for _, n := range nodes {
		if n.UUID != "" && cmp.Or(state, n.State) == n.State {
			names = append(names, cmp.Or(n.Name, n.UUID))
		}
	}
	return names
}

// outlasting repeats an idempotent request while there is no conductor.
func outlasting(ctx context.Context, request func() error) error {
	for began := time.Now(); ; {
		if err := request(); !mayOutlast(ctx, err, began) {
			return err
		}
	}
}

// betweenHooks sends the requests of a wave that has no job.
func (m *Runner) betweenHooks(ctx context.Context, wave []string, results *outcomes, meter *Meter, send func(wave []string)) error {
	h := &m.job.hooks
	names, err := m.ownNames(ctx, wave)
	if err == nil {
		err = h.open(ctx, meter, names)
	}
	if err != nil {
		results.skip(byHook, wave...)
		h.wayOn = repeatCommand
		return err
	}
	send(m.stillSelected(ctx, wave, results)) // a drain may take hours
	if ctx.Err() == nil {
		err = h.close(ctx, meter, slices.DeleteFunc(slices.Clone(wave), func(name string) bool {
			cause := results.causeOf(name)
			return cause.Code != errcode.Unconfirmed && cause.Retry != errcode.IfIdempotent
		}))
	}
	return err
}

const repeatCommand = "repeat the command for the nodes that were not asked"

// ownNames returns the names that the site knows: a target may be a UUID, or no node at all.
func (m *Runner) ownNames(ctx context.Context, targets []string) (names []string, _ error) {
	api, err := m.API.Client()
	if err != nil {
		return nil, err
	}
	defer api.Close()
	for _, target := range targets {
		var n *client.Node
		err := m.Retry(ctx, true, func() (err error) {
			n, err = api.GetNode(ctx, target)
			return err
		})
		switch {
		case err == nil:
			names = append(names, cmp.Or(n.Name, n.UUID))
		case isIdent(target) && !cmdutil.IsMissing(err):
			return nil, fmt.Errorf("the nodes of the next wave could not be read: %w", cmdutil.Explain(err, m.API))
		}
	}
	return names, nil
}
