// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"cmp"
	"log/slog"
	"net"
	"os"

	"github.com/spf13/cobra"

	"ferrite/cluster/conductor"
	"ferrite/cluster/join"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
)

// joinByToken fetches keys and settings at a newcomer's first start. Later starts find them in the data folder.
func joinByToken(c *cobra.Command) error {
	s, err := settings.Peek(c, c.Flags())
	if err != nil {
		return cmdutil.Usage(err)
	}
	n := join.Newcomer{URL: s.String("join"), Token: s.String("join_token"), DataDir: s.String("data_dir")}
	switch {
	case !s.JoinsByURL() && (n.Token == "" || s.String("cluster_key_file") != ""):
		return nil
	case !s.JoinsByURL() || len(s.Strings("join")) > 1:
		return cmdutil.Usagef("--join is %q: a token needs one URL, like https://10.0.0.1:6385", cmdutil.WithoutPassword(n.URL))
	case n.Token == "":
		return cmdutil.Usagef("--join is a URL, but --token (join_token) is missing: create one with \"ferrite cluster token\"")
	}
	host, port, _ := net.SplitHostPort(s.String("gossip_listen"))
	n.Name, n.Address, n.GossipPort = cmp.Or(s.String("name"), conductor.Defaults().Name), cmp.Or(s.String("advertise_address"), host), port
	log := slog.New(logSettings(s, &slog.LevelVar{})(os.Stderr))
	log.Info("asking the cluster for keys and settings", "url", cmdutil.WithoutPassword(n.URL))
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
