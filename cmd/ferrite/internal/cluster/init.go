// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/conductor/clusterkey"
	"ferrite/conductor/join"
	"ferrite/internal/config"
	"ferrite/internal/textfile"
)

func newInit() *cobra.Command {
	var hosts, names, out, passwordFile, keyFile string
	var plan join.Plan
	c := &cobra.Command{
		Use: "init", Short: "Write keys, a first user and settings for a new cluster", Args: cmdutil.NoArgs,
		Long: `Write a folder for each host with its settings, the cluster key, a certificate authority and the first user, and admin.env
for clients. Conductors issue and renew their certificates from that authority. The command contacts no host and overwrites
nothing. One host is enough to begin with: "ferrite cluster token" adds more. See docs/guides/FORMING.md.`,
		Example: "  ferrite cluster init --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --max-teardowns-per-hour 20\n" +
			"  ferrite cluster init --hosts '127.0.0.[1-3]'    # try it on this machine",
		RunE: func(c *cobra.Command, _ []string) (err error) {
			if plan.Hosts, err = join.ParseHosts(hosts, names); err != nil {
				return cmdutil.Usage(err)
			}
			if plan.MaxTeardowns < 0 || plan.MaxTeardowns > config.MostTeardowns {
				return cmdutil.Usagef("--max-teardowns-per-hour is %d: wanted 1 to %d, or 0 for no limit", plan.MaxTeardowns, config.MostTeardowns)
			}
			if passwordFile != "" {
				if plan.Password, err = textfile.ReadPassword(passwordFile); err != nil {
					return cmdutil.Usagef("--password-file: %w", err)
				}
			}
			if keyFile != "" {
				if plan.Keys, err = clusterkey.ReadAll(keyFile); err != nil {
					return cmdutil.Usage(err)
				}
			}
			if err := plan.Write(out); err != nil {
				return err
			}
			printNextSteps(c.OutOrStdout(), plan, out)
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&hosts, "hosts", "", "IP addresses of the conductors, as a list or range (required)")
	f.StringVar(&names, "names", "", "their names, in the same order (default: c1, c2, ...)")
	f.StringVar(&out, "out", "ferrite-cluster", "folder to create")
	f.StringVar(&plan.User, "user", "admin", "name of the first user")
	f.StringVar(&passwordFile, "password-file", "", "file that holds that user's password (default: a random one)")
	f.IntVar(&plan.MaxTeardowns, "max-teardowns-per-hour", 0, "machines in use that may be undeployed, rebuilt or deleted in an hour (default: no limit)")
	f.StringVar(&keyFile, "cluster-key-file", "", "key of existing data to keep (default: a new key)")
	return c
}

// shellSafe matches a path that needs no quotes.
var shellSafe = regexp.MustCompile(`^[\w./-]+$`)

func printNextSteps(w io.Writer, plan join.Plan, dir string) {
	if dir = filepath.Clean(dir); !shellSafe.MatchString(dir) {
		dir = "'" + strings.ReplaceAll(dir, "'", `'\''`) + "'"
	}
	fmt.Fprintf(w, "Wrote %s. Keep it safe: it holds the cluster key, which a restore needs.\n", dir)
	if len(plan.Hosts) == 2 {
		fmt.Fprintln(w, "Two conductors have only one voter. It takes three to survive the loss of any one.")
	}
	if plan.Hosts[0].Loopback() {
		fmt.Fprintln(w, "With loopback addresses this is a trial that runs in that folder, as your user. For the systemd service, use the host's real address.")
	}
	fmt.Fprint(w, "\nStart each conductor:\n")
	for _, h := range plan.Hosts {
		if h.Loopback() {
			fmt.Fprintf(w, "  ferrite serve --config %s/%s/ferrite.yaml &\n", dir, h.Name)
		} else {
			fmt.Fprintf(w, "  tar -cC %s/%s --owner=root --group=ferrite --mode=g+rX . | ssh root@%s 'tar -xC /etc/ferrite --backup=numbered && systemctl enable --now ferrite'\n", dir, h.Name, h.Address)
		}
	}
	fmt.Fprintf(w, "\nThen sign in as %s (the password is in admin.env):\n  . %s/admin.env\n  ferrite cluster wait\n  ferrite cluster members\n", plan.User, dir)
}
