// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

func newDelete(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	c := &cobra.Command{
		Use: "delete TARGETS...", Short: "Delete nodes with their ports and history",
		Long: `Delete nodes with their ports and history. The machines keep their power state and their disks. The records of their
erasures stay.

The command asks first, unless --yes is given. Undeploy a deployed node first, which erases its disks. In maintenance it can be
deleted as it is, but that only forgets the machine.` + batch.JobHelp,
		Example: "  ferrite node delete r07n09\n" +
			"  ferrite node delete --select 'r07* state=enroll' --dry-run",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			m.Question = fmt.Sprintf("Delete %s: %s?", prose.Count(len(names), "node"), ui.Plain(hostrange.Fold(names)))
			m.OfferJob(api, client.JobRequest{Verb: "delete"}, "deleted")
			return m.Run(c, "delete", names, func(ctx context.Context, name string) (string, error) {
				return "deleted", cmdutil.Explain(m.Retry(ctx, false, func() error { return api.Delete(ctx, name) }), a)
			})
		}, client.WithVersion("latest")),
	}
	m.Bind(c)
	c.Flags().Lookup("yes").Usage = "do not ask"
	m.BindJob(c)
	m.BindExpected(c)
	return c
}
