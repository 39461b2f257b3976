// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package job

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

const dryRunMark = " (dry run)"

func jobAction(j *client.Job) string {
	action := strings.TrimSpace(j.Verb + " " + strings.TrimPrefix(j.Target, "power "))
	if j.DryRun {
		action += dryRunMark
	}
	return ui.Plain(action)
}

// shownState is the word for the state of a job or of its node. A job that did not wait knows of no success.
func shownState(j *client.Job, state string) string {
	hasOperations := j.Verb == "power" || j.Verb == "provision"
	leavesEarly := hasOperations && j.Wait != nil && !*j.Wait && !j.DryRun
	if leavesEarly && state == "succeeded" {
		return "accepted"
	}
	return state
}

// jobState is the word for the state of a job.
func jobState(j *client.Job) string {
	if j.WaitingWave > 0 {
		return fmt.Sprintf("%s (wave %d waits)", j.State, j.WaitingWave)
	}
	return shownState(j, j.State)
}

func printJobs(out io.Writer, jobs []*client.Job, form string) error {
	if form != "table" {
		return ui.Print(out, append([]*client.Job{}, jobs...), form)
	}
	w := ui.NewTable("UUID", "Created", "User", "Action", "State", "Nodes", "Succeeded", "Failed")
	for _, j := range jobs {
		w.Add(j.UUID, j.CreatedAt.Format(time.RFC3339), ui.Plain(cmp.Or(j.User, "-")), jobAction(j),
			jobState(j), j.Counts.Total, j.Counts.Succeeded, j.Counts.Failed)
	}
	return w.Print(out)
}

func printJob(out io.Writer, j *client.Job, nodes []*client.JobNode, form string) error {
	if form != "table" {
		for _, n := range nodes {
			n.Message = "" // it is for people
		}
		return ui.Print(out, struct {
			*client.Job
			Nodes []*client.JobNode `json:"nodes"`
		}{j, nodes}, form)
	}
	took := ""
	if j.Finished() {
		took = j.FinishedAt.Sub(j.CreatedAt).Round(100 * time.Millisecond).String()
	}
	var b strings.Builder
	for _, row := range [][2]string{
		{"job", j.UUID},
		{"action", jobAction(j)},
		{"selector", j.Selector},
		{"state", jobState(j)},
		{"reason", j.Reason},
		{"pace", jobPace(j)},
		{"created", j.CreatedAt.Format(time.RFC3339)},
		{"took", took},
		{"user", j.User},
		{"request", j.RequestID},
		{"conductor", j.Conductor},
		{"retry of", j.RetryOf},
		{"retried by", j.RetriedBy},
	} {
		if row[1] != "" {
			fmt.Fprintf(&b, "%-11s %s\n", row[0], ui.Plain(row[1]))
		}
	}
	b.WriteByte('\n')
	groups := batch.GroupJobNodes(nodes)
	for _, end := range slices.Sorted(maps.Keys(groups)) {
		fmt.Fprintf(&b, "%d %s: %s\n", len(groups[end]), shownState(j, end), ui.Plain(hostrange.Fold(groups[end])))
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func jobPace(j *client.Job) string {
	pace := fmt.Sprintf("a window of %s", prose.Count(j.Concurrency, "node"))
	if j.WaveSize > 0 {
		pace = fmt.Sprintf("wave %d of %d, %s each", j.Wave, j.Waves, prose.Count(j.WaveSize, "node"))
		if j.Interval > 0 || j.WaveCheck == "" {
			pace += fmt.Sprintf(", %gs apart", j.Interval)
		}
	}
	if j.WaveCheck != "" {
		pace += ", each waits to be continued"
	}
	if !j.NextWaveAt.IsZero() {
		pace += ", the next at " + j.NextWaveAt.Format(time.RFC3339)
	}
	if j.MaxFailures != nil {
		pace += fmt.Sprintf(", max failures %d", *j.MaxFailures)
	}
	return pace
}
