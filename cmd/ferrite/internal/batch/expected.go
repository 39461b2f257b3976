// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
)

// Expected is the number of machines in use that a job may lose. Without one, a job sends its request to all of its nodes.
type Expected struct {
	stated *int // by --expect-in-use
	Shown  *int // to the person who has typed the command; nil = it is a script, or there was no plan
}

// Bind adds the flag.
func (e *Expected) Bind(c *cobra.Command) {
	c.Flags().Var(count{&e.stated}, "expect-in-use", "change nothing if more machines in use than this would be stopped, torn down or deleted")
}

// BindExpected adds that flag to a command whose job can harm machines in use.
func (m *Runner) BindExpected(c *cobra.Command) { m.job.expected.Bind(c) }

// Start starts a job with the number. Behind a load balancer, the conductor that gets the job can be older than the one that has made
// the plan. It refuses the option, and then gets the job without it, unless the user has stated the number.
func (e *Expected) Start(o client.JobOptions, start func(client.JobOptions) (*client.Job, error)) (*client.Job, error) {
	if o.ExpectInUse = e.stated; e.stated == nil {
		o.ExpectInUse = e.Shown
	}
	job, err := start(o)
	switch {
	case o.ExpectInUse == nil || !predatesExpected(err):
		return job, err
	case e.stated != nil:
		return nil, cmdutil.Reword(err, "no job was started, because this conductor is too old for --expect-in-use: name an upgraded one with --api")
	}
	o.ExpectInUse = nil
	return start(o)
}

// predatesExpected recognizes the refusal by a conductor up to 0.3.0, which says it only in the text.
func predatesExpected(err error) bool {
	return client.Status(err) == http.StatusBadRequest && strings.Contains(err.Error(), "Unexpected arguments: expect_in_use")
}

// count is the value of a flag that has no default.
type count struct{ to **int }

func (count) Type() string { return "int" }

func (c count) String() string {
	if *c.to == nil {
		return ""
	}
	return strconv.Itoa(**c.to)
}

func (c count) Set(text string) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return errors.New("wanted a whole number, 0 or more")
	}
	*c.to = &n
	return nil
}
