// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/httpapi/policy"
)

// New returns the command "ferrite policy".
func New(env *cmdutil.Env) *cobra.Command {
	return cmdutil.Group("policy", "See who may do what", "See the API's access policy, and why it allows or denies an action.",
		"  ferrite policy list\n  ferrite policy show\n  ferrite policy explain ann power r07n09", newList(), newShow(env), newExplain(env))
}

func newList() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "Print the policy table", Args: cmdutil.NoArgs, Example: "  ferrite policy list | grep node:update",
		Long: `Print each rule with the least role that it needs on the system, in the project that owns the resource, or in the
project that leases it. The operator of http_basic is a system member. SERVICE says where the role service is enough.
These are the built-in rules; "ferrite policy show" prints what a conductor has in their place.`,
		RunE: func(c *cobra.Command, _ []string) error {
			w := tabwriter.NewWriter(c.OutOrStdout(), 0, 0, 2, ' ', 0)
			fmt.Fprintln(w, "RULE\tSYSTEM\tOWNER\tLESSEE\tSERVICE")
			for _, r := range policy.Rules {
				fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", r.Name, r.System, r.Owner, r.Lessee, r.Service)
			}
			return w.Flush()
		},
	}
}

func newExplain(env *cmdutil.Env) *cobra.Command {
	a, output := env.API(), ""
	verbs := slices.Sorted(maps.Keys(policy.Verbs))
	c := &cobra.Command{
		Use: "explain USER VERB [NODE]", Short: "Say why a user may or may not do something",
		Long: `Ask a conductor whether the policy allows an action, and why. The exit code is 1 if it does not.

USER is your own name, another user of http_basic (admins only), or a persona: ROLE@system or ROLE@PROJECT_ID.
VERB is a rule of "ferrite policy list", or one of
  ` + strings.Join(verbs, ", ") + cmdutil.EnvironmentHelp,
		Example:     "  ferrite policy explain ann power r07n09\n  ferrite policy explain member@$PROJECT_ID node:update:name r07n09",
		Annotations: map[string]string{cmdutil.CompleteAs: "USER " + strings.Join(verbs, "|") + " NODE"},
		Args: func(c *cobra.Command, args []string) error {
			if len(args) < 2 || len(args) > 3 {
				return cmdutil.Usagef("%s: wanted USER VERB [NODE], found %d arguments", c.CommandPath(), len(args))
			}
			return cmdutil.OneOf("output", output, "table", "json")
		},
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			user, ident := args[0], strings.Join(args[2:], "")
			e, err := api.ExplainPolicy(c.Context(), user, args[1], ident)
			if err != nil {
				return cmdutil.Explain(err, a)
			}
			if output == "json" {
				err = ui.Encode(c.OutOrStdout(), e, "json")
			} else {
				printExplanation(c.OutOrStdout(), e, user, ident)
			}
			if err == nil && !e.Allowed {
				return fmt.Errorf("the policy denies %s to %s", e.Rule, user)
			}
			return err
		}),
	}
	a.Bind(c.Flags())
	c.Flags().StringVarP(&output, "output", "o", "table", "table or json")
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"table", "json"}, cobra.ShellCompDirectiveNoFileComp)) // the flag is there
	return c
}

func printExplanation(w io.Writer, e client.Explanation, user, ident string) {
	verdict := "denied"
	if e.Allowed {
		verdict = "allowed"
	}
	fmt.Fprintf(w, "%s\n  rule   %s\n  needs  %s\n  user   %s: %s\n  from   %s\n", verdict, e.Rule, e.Needs, ui.Plain(user), ui.Plain(e.Has), ui.Plain(e.Source))
	if ident != "" {
		fmt.Fprintf(w, "  node   %s: owner %q, lessee %q\n", ui.Plain(ident), e.Owner, e.Lessee)
	}
}
