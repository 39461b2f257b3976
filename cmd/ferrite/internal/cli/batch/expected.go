// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/spf13/cobra"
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

// Number returns the number that a job is started with, or nil. One that the user has stated comes first.
func (e *Expected) Number() *int { return cmp.Or(e.stated, e.Shown) }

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
