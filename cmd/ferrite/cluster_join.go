// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/conductor"
	"ferrite/conductor/join"
)

func newClusterToken(a *apiFlags) *cobra.Command {
	var ttl time.Duration
	var revoke bool
	var output string
	c := &cobra.Command{
		Use: "token", Short: "Create a token with which one new conductor joins", Args: noArgs,
		Long: `Create a join token and print the command to run on the new host. The token works once. It gives that host the cluster key,
the certificate authority, the users and the settings, so treat it like a password. See docs/FORMING.md.`,
		Example: "  ferrite cluster token\n  ferrite cluster token --ttl 2h -o yaml >> ferrite.yaml\n  ferrite cluster token --revoke",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := oneOf("output", output, "command", "json", "yaml"); err != nil {
				return err
			}
			api, err := a.client()
			if err != nil {
				return err
			}
			defer api.Close()
			if revoke {
				if err = api.RevokeJoinTokens(c.Context()); err == nil {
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
				return printJSON(c, t)
			case "yaml":
				_, err = fmt.Fprintf(c.OutOrStdout(), "join: %q\njoin_token: %q\n", t.URL, t.Token)
			default:
				fmt.Fprintf(c.ErrOrStderr(), "Run this on one new host before %s UTC (-o yaml prints it as settings for the service):\n", t.Expires.UTC().Format(time.DateTime))
				_, err = fmt.Fprintf(c.OutOrStdout(), "ferrite serve --join %s --token %s\n", plain(t.URL), plain(t.Token))
			}
			return err
		},
	}
	c.Flags().DurationVar(&ttl, "ttl", 15*time.Minute, "how long the token is valid, at most 24h")
	c.Flags().BoolVar(&revoke, "revoke", false, "revoke all unused tokens instead")
	c.Flags().StringVarP(&output, "output", "o", "command", "command, json, or yaml (lines for the new host's settings file)")
	return c
}

func explainTokens(err error, a *apiFlags) error {
	if client.Status(err) == http.StatusNotFound {
		return fmt.Errorf("the conductor at %s has no join tokens: upgrade it", withoutPassword(a.url))
	}
	return explain(err, a)
}

// joinByToken fetches keys and settings at a newcomer's first start. Later starts find them in the data folder.
func joinByToken(c *cobra.Command) error {
	s, err := peekSettings(c, c.Flags())
	if err != nil {
		return usageError{err}
	}
	n := join.Newcomer{URL: s.String("join"), Token: s.String("join_token"), DataDir: s.String("data_dir")}
	switch {
	case !s.JoinsByURL() && (n.Token == "" || s.String("cluster_key_file") != ""):
		return nil
	case !s.JoinsByURL() || len(s.Strings("join")) > 1:
		return usageError{fmt.Errorf("--join is %q: a token needs one URL, like https://10.0.0.1:6385", withoutPassword(n.URL))}
	case n.Token == "":
		return usageError{errors.New("--join is a URL, but --token (join_token) is missing: create one with \"ferrite cluster token\"")}
	}
	host, port, _ := net.SplitHostPort(s.String("gossip_listen"))
	n.Name, n.Address, n.GossipPort = cmp.Or(s.String("name"), conductor.Defaults().Name), cmp.Or(s.String("advertise_address"), host), port
	log := logSettings(s, os.Stderr, &slog.LevelVar{})
	log.Info("asking the cluster for keys and settings", "url", withoutPassword(n.URL))
	omitted, err := n.Join(c.Context())
	if err != nil {
		return err
	}
	log.Info("received keys and settings; later starts need no token", "file", join.SettingsFile(n.DataDir))
	if len(omitted) > 0 {
		log.Warn("some settings name an address of the other host and were not copied: set them here", "settings", omitted)
	}
	return nil
}
