// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cluster/clusterkey"
	"ferrite/cluster/join"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/cmd/ferrite/internal/service/arrival"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
)

func newInit() *cobra.Command {
	var hosts, names, out, passwordFile, keyFile string
	var from []string
	var plan join.Plan
	var maxTeardowns int
	c := &cobra.Command{
		Use: "init", Short: "Write keys, a first user and settings for a new cluster", Args: cmdutil.NoArgs,
		Long: `Write a folder for each host with its settings, the cluster key, a certificate authority, the first user and its role, and admin.env
for clients. Conductors issue and renew their certificates from that authority. The command contacts no host and overwrites
nothing. One host is enough to begin with: "ferrite cluster token" adds more. See docs/guides/CLUSTER.md.

With --from, each folder also gets Ironic's settings, the policy and password files beside them, and the lines of
"ferrite config check --drop-in". The API keeps its port, and gets a sign-in and TLS where it needs them. See docs/guides/MIGRATING.md.`,
		Example: "  ferrite cluster init --hosts 10.0.0.1,10.0.0.2,10.0.0.3\n" +
			"  ferrite cluster init --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --from ironic/ironic.conf\n" +
			"  ferrite cluster init --hosts '127.0.0.[1-3]'    # try it on this machine",
		RunE: func(c *cobra.Command, _ []string) (err error) {
			if plan.Hosts, err = join.ParseHosts(hosts, names); err != nil {
				return cmdutil.Usage(err)
			}
			if maxTeardowns < 0 || maxTeardowns > config.MostTeardowns {
				return cmdutil.Usagef("--max-teardowns-per-hour is %d: wanted 1 to %d, or 0 for no limit", maxTeardowns, config.MostTeardowns)
			}
			if c.Flags().Changed("max-teardowns-per-hour") {
				plan.MaxTeardowns = &maxTeardowns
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

			var report arrival.Report
			if len(from) > 0 {
				report, err = arrival.Prepare(&plan, from)
				if err != nil {
					return cmdutil.Usage(err)
				}
			}
			namesUser := c.Flags().Changed("user") || passwordFile != ""
			if plan.NoUser && namesUser {
				return cmdutil.Usagef("the cluster keeps the site's auth_strategy %s, and gets no new user: leave out --user and --password-file", report.SignIn)
			}

			if err := plan.Write(out); err != nil {
				return err
			}
			if len(from) > 0 {
				printReport(c.OutOrStdout(), plan, report)
			}
			printNextSteps(c.OutOrStdout(), plan, out, report.SignIn)
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&hosts, "hosts", "", "IP addresses of the conductors, as a list or range (required)")
	f.StringVar(&names, "names", "", "their names, in the same order (default: c1, c2, ...)")
	f.StringArrayVar(&from, "from", nil, "ironic.conf of the site; give it once, or once for each host in the same order")
	f.StringVar(&out, "out", "ferrite-cluster", "folder to create")
	f.StringVar(&plan.User, "user", "admin", "name of the first user")
	f.StringVar(&passwordFile, "password-file", "", "file that holds that user's password (default: a random one)")
	f.IntVar(&maxTeardowns, "max-teardowns-per-hour", 0, "machines in use that may be undeployed, rebuilt or deleted in an hour; 0 = no limit (default: a tenth may be erased, from 50 to 1000)")
	f.StringVar(&keyFile, "cluster-key-file", "", "key of existing data to keep (default: a new key)")
	return c
}

// shellSafe matches a path that needs no quotes.
var shellSafe = regexp.MustCompile(`^[\w./-]+$`)

func printNextSteps(w io.Writer, plan join.Plan, dir, signIn string) {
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

	switch {
	case !plan.NoUser:
		fmt.Fprintf(w, "\nThen sign in as %s (the password is in admin.env):\n", plan.User)
	case signIn == "keystone":
		fmt.Fprint(w, "\nThen sign in as an admin with system scope:\n  export FERRITE_API_TOKEN=$(openstack token issue -f value -c id)\n")
	case signIn == "http_basic":
		fmt.Fprint(w, "\nThen sign in as one of Ironic's users:\n  export FERRITE_API_USER=NAME FERRITE_API_PASSWORD=PASSWORD\n")
	default:
		fmt.Fprint(w, "\nThen look at the cluster:\n")
	}
	fmt.Fprintf(w, "  . %s/admin.env\n  ferrite cluster wait\n  ferrite cluster members\n", dir)
}

// printReport says what has become of Ironic's files.
func printReport(w io.Writer, plan join.Plan, report arrival.Report) {
	ui.Warn(w, report.Warnings...)
	for _, problem := range report.Missing {
		fmt.Fprintf(w, "missing: %s; see each host's zz-ferrite.conf\n", ui.Plain(problem))
	}
	for _, path := range report.Needs {
		fmt.Fprintf(w, "not copied: each host needs %s, readable by the user ferrite\n", ui.Plain(path))
	}

	fmt.Fprintln(w)
	for _, h := range plan.Hosts {
		site := plan.Sites[h.Name]
		boot := cmp.Or(site.Settings["boot_url"], site.Settings["boot_listen"], "none")
		fmt.Fprintf(w, "%s: API %s, boot server %s\n", h.Name, ui.Plain(site.API), ui.Plain(boot))
	}
	fmt.Fprintln(w)
}
