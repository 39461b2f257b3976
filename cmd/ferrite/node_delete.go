// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/internal/hostrange"
)

func newNodeDelete(a *apiFlags) *cobra.Command {
	m := &many{}
	c := &cobra.Command{
		Use: "delete TARGETS...", Short: "Delete nodes with their ports and history",
		Long: `Delete nodes with their ports and history. The machines keep their power state and their disks.

The command asks first, unless --yes is given. A deployed node must be put into maintenance first.` + jobHelp,
		Example: "  ferrite node delete r07n09\n" +
			"  ferrite node delete --select 'r07* state=enroll' --dry-run",
		RunE: func(c *cobra.Command, args []string) error {
			_, names, err := m.verbAndNodes(c, a, append([]string{"delete"}, args...), nil)
			if err != nil {
				return err
			}
			api, err := a.client(client.WithVersion("latest"))
			if err != nil {
				return err
			}
			defer api.Close()
			if err := sure(c, m.yes || m.job.dryRun, fmt.Sprintf("Delete %s: %s?", count(len(names), "node"), plain(hostrange.Fold(names)))); err != nil {
				return err
			}
			m.yes = true
			m.offerJob(api, a, client.JobRequest{Verb: "delete"}, "deleted")
			return m.run(c, "delete", names, func(ctx context.Context, name string) (string, error) {
				return "deleted", explain(m.outage.retry(ctx, false, func() error { return api.Delete(ctx, name) }), a)
			})
		},
	}
	m.plainFlags(c)
	c.Flags().Lookup("yes").Usage = "do not ask"
	m.job.bind(c)
	return c
}
