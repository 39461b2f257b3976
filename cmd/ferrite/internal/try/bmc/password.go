// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"bufio"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/passwordkey"
	"ferrite/node/inventory/wire"
)

func newPassword() *cobra.Command {
	keyFile := ""
	c := &cobra.Command{
		Use: "password NAMES... --key-file FILE", Short: "Print the passwords that a key gives to BMCs",
		Long: `Print the passwords that "ferrite node bmc-password" derives from a key, as CSV. It asks no conductor and no BMC, so it
does not know which key a BMC has now. NAMES are names of nodes or host ranges, spelled as they were when the passwords were set.

"ferrite node enroll --update FILE --allow secret" stores the output.`,
		Example: "  ferrite bmc password r07n01 --key-file 2027a.key\n" +
			"  ferrite bmc password 'r07n[01-40]' --key-file 2027a.key > passwords.csv",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmdutil.Usagef("no node is named: wanted names or host ranges like 'r[01-10]n[01-20]'")
			}
			names, err := batch.TargetsOrPatterns(args)
			if err != nil {
				return err
			}
			for _, name := range names {
				if !wire.IsName(name) || wire.IsUUID(name) {
					return cmdutil.Usagef("%.80q is no name of a node: passwords are derived from names, not from UUIDs or patterns", name)
				}
			}
			key, err := passwordkey.Read(keyFile, c.ErrOrStderr())
			if err != nil {
				return err
			}

			out := bufio.NewWriter(c.OutOrStdout())
			fmt.Fprintln(out, "name,bmc_password")
			for _, name := range names {
				fmt.Fprintf(out, "%s,%s\n", name, key.Password(name))
			}
			return out.Flush()
		},
	}
	c.Flags().StringVar(&keyFile, "key-file", "", passwordkey.Usage)
	return c
}
