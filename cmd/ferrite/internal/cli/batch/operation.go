// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
)

// Operation is a deployment or a rebuild. Its single requests are bound to the instances that were shown, like its job, so they can
// stand in for a job that the cluster cannot run.
type Operation struct {
	Plan   client.JobRequest  // does the same harm
	Job    *client.JobRequest // nil = the command sends single requests
	DryRun bool

	// Ended words the result of a node of the job.
	Ended func(name string, unchanged bool, err error) (string, error)
}

// Offer says which operation the command carries out.
func (m *Runner) Offer(api *client.Client, o Operation) {
	j := &m.job
	j.api = api
	j.operation = o
	j.request = o.Plan
	j.dryRun = o.DryRun
	j.never = o.Job == nil
}

// PreferJob has the offered job run and awaited for any number of nodes, because its results say more than single requests do.
// ended is as in Operation, and may be nil.
func (m *Runner) PreferJob(ended func(name string, unchanged bool, err error) (string, error)) {
	m.Wait = true
	m.job.preferred = true
	m.job.operation.Ended = ended
}

// noteMark separates a success from the sentences that explain it.
const noteMark = "; note: "

// WithNote returns such an outcome. NODE in the note stands for its nodes.
func WithNote(end, note string) string { return end + noteMark + note }

// InsistsOnJob reports whether a flag was given for which nothing can stand in.
func (m *Runner) InsistsOnJob() bool { return m.job.detach || m.job.expected.stated != nil }

// LeaveOut returns names without the reserved nodes of a notice. JSON and YAML list those too, but they do not make the command fail.
func (m *Runner) LeaveOut(log io.Writer, names []string, notice client.PlanNotice) []string {
	fmt.Fprintln(log, "Left out,", ui.Plain(notice.Sentence))
	_, why, _ := strings.Cut(notice.Sentence, ": ")
	nodes, _ := hostrange.Expand(notice.Nodes, maxTargets) // those of a list that was cut refuse their own requests
	reserved := cmdutil.Cause{Code: errcode.Reserved, Retry: errcode.No}
	for _, name := range nodes {
		m.leftOut = append(m.leftOut, nodeResult{Node: name, Error: why, Cause: reserved, LeftOut: true})
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(nodes, name) })
}

// PrintLeftOut prints the results of a command that has left out all of its nodes.
func (m *Runner) PrintLeftOut(c *cobra.Command) error { return m.print(c, nil, newOutcomes()) }
