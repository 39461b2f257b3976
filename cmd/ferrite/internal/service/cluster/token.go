// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

func newToken(a *cmdutil.API) *cobra.Command {
	var ttl time.Duration
	var revoke bool
	var output string
	c := &cobra.Command{
		Use: "token", Short: "Create a token with which one new conductor joins", Args: cmdutil.NoArgs,
		Long: `Create a join token and print the command to run on the new host. The token works once. It gives that host the cluster key,
the certificate authority, the users and the settings, so treat it like a password. See docs/guides/CLUSTER.md.`,
		Example: "  ferrite cluster token\n  ferrite cluster token --ttl 2h -o yaml >> ferrite.yaml\n  ferrite cluster token --revoke",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
			if revoke {
				err := api.RevokeJoinTokens(c.Context())
				if err == nil {
					fmt.Fprintln(c.OutOrStdout(), "All unused join tokens are revoked.")
				}
				return explainTokens(err, a)
			}
			t, err := api.CreateJoinToken(c.Context(), ttl)
			if err != nil {
				return explainTokens(err, a)
			}
			switch output {
			case "json":
				return ui.Encode(c.OutOrStdout(), t, "json")
			case "yaml":
				_, err = fmt.Fprintf(c.OutOrStdout(), "join: %q\njoin_token: %q\n", t.URL, t.Token)
			default:
				fmt.Fprintf(c.ErrOrStderr(), "Run this on one new host before %s UTC (-o yaml prints it as settings for the service):\n", t.Expires.UTC().Format(time.DateTime))
				_, err = fmt.Fprintf(c.OutOrStdout(), "ferrite serve --join %s --token %s\n", ui.Plain(t.URL), ui.Plain(t.Token))
			}
			return err
		}),
	}
	c.Flags().DurationVar(&ttl, "ttl", 15*time.Minute, "how long the token is valid, at most 24h")
	c.Flags().BoolVar(&revoke, "revoke", false, "revoke all unused tokens instead")
	cmdutil.OutputFlag(c, &output, "command", "json", "yaml").Usage = "command, json, or yaml (lines for the new host's settings file)"
	return c
}

func explainTokens(err error, a *cmdutil.API) error {
	if client.Status(err) == http.StatusNotFound {
		return fmt.Errorf("the conductor at %s has no join tokens: upgrade it", cmdutil.WithoutPassword(a.URL))
	}
	return cmdutil.Explain(err, a)
}
