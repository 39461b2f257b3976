// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

func newShow(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	var output string
	c := &cobra.Command{
		Use: "show", Short: "Print the rules in force and their files", Example: "  ferrite policy show",
		Long: `Ask a conductor for its policy files, and for each rule that they or its settings have changed. All other rules are
as "ferrite policy list" prints them.` + cmdutil.EnvironmentHelp,
		Args: func(c *cobra.Command, args []string) error {
			return cmp.Or(cmdutil.NoArgs(c, args), cmdutil.OneOf("output", output, "table", "json"))
		},
		RunE: a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
			p, err := api.Policy(c.Context())
			if err != nil {
				return cmdutil.Explain(err, a)
			}
			if output == "json" {
				return ui.Encode(c.OutOrStdout(), p, "json")
			}
			printPolicy(c.OutOrStdout(), p)
			return nil
		}),
	}
	a.Bind(c.Flags())
	c.Flags().StringVarP(&output, "output", "o", "table", "table or json")
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"table", "json"}, cobra.ShellCompDirectiveNoFileComp)) // the flag is there
	return c
}

func printPolicy(w io.Writer, p client.Policy) {
	files := cmp.Or(strings.Join(p.Files, ", "), "none")
	fmt.Fprintf(w, "conductor  %s\nfiles      %s\ndigest     %s\n", ui.Plain(p.Conductor), ui.Plain(files), ui.Plain(p.Digest))

	for _, r := range p.Rules {
		fmt.Fprintf(w, "\n%s\n  rule  %s\n  from  %s\n", ui.Plain(r.Name), ui.Plain(cmp.Or(r.Rule, "@")), ui.Plain(r.Source))
	}
	fmt.Fprintln(w, "\nRules that are not shown here are as \"ferrite policy list\" prints them.")

	for _, f := range p.Findings {
		fmt.Fprintln(w, "warning:", ui.Plain(f.Text))
	}
}
