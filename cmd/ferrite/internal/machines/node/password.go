// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/passwordkey"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/inventory/pace"
)

// passwordPoll is the pause between two looks at a node. Each change waits for 15 s, and many are under way.
const passwordPoll = 2 * time.Second

// longestQuery bounds a selector in a URL, in bytes.
const longestQuery = 2000

func newBMCPassword(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, Wait: true, Window: pace.Reading, Question: "Change the passwords?", OnlyIfTyped: true}
	keyFile := ""
	c := &cobra.Command{
		Use: "bmc-password TARGETS... --key-file FILE", Short: "Give each BMC a password of its own",
		Long: `Give the account in each node's driver_info a password that is derived from a key and the node's name, and wait until the BMC
has accepted a login with it. No machine is switched. Other tools that use this account stop working; "ferrite bmc password"
prints the passwords for them. To rotate, run it with a new key. After any failure, repeat it.

Begin with one machine of each model, because a BMC that garbles its password loses it. Up to 1,000 nodes are under way at
once, and no further one starts after a BMC has refused both passwords.` + batch.PaceHelp,
		Example: "  ferrite cluster key > 2027a.key\n" +
			"  ferrite node bmc-password r07n01 --key-file 2027a.key\n" +
			"  ferrite node bmc-password 'r07n[01-40]' --key-file 2027a.key",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			key, err := passwordkey.Read(keyFile, c.ErrOrStderr())
			if err != nil {
				return err
			}
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			m.First, err = unprovenAmong(c.Context(), a, names)
			if err != nil {
				return cmdutil.Explain(err, a)
			}

			fmt.Fprintln(c.ErrOrStderr(), "Other tools that log in to these BMCs with the same account will stop working, and their attempts can lock it.")
			return m.Run(c, "bmc-password", names, func(ctx context.Context, target string) (string, error) {
				end, err := changePassword(ctx, m, api, key, target)
				return end, cmdutil.Explain(err, a)
			})
		}, client.WithLook(m.Observe), client.WithPoll(passwordPoll)),
	}
	c.Flags().StringVar(&keyFile, "key-file", "", passwordkey.Usage)
	m.Bind(c)
	m.BindPace(c)
	return c
}

// unprovenAmong returns the nodes whose BMCs have refused both passwords after an earlier change, by their names and UUIDs.
func unprovenAmong(ctx context.Context, a *cmdutil.API, targets []string) (map[string]bool, error) {
	api, err := a.Client(client.WithExtensions())
	if err != nil {
		return nil, err
	}
	defer api.Close()

	selector := hostrange.Fold(targets)
	if len(selector) > longestQuery {
		selector = "*"
	}

	unproven := map[string]bool{}
	query := client.Query{Fields: []string{"uuid", "name", "driver_internal_info"}, Filter: map[string]string{"selector": selector}}
	for n, err := range api.Nodes(ctx, query) {
		if err != nil {
			return nil, err
		}
		if isUnproven(n) {
			unproven[n.Name] = true
			unproven[n.UUID] = true
		}
	}
	return unproven, nil
}

func isUnproven(n *client.Node) bool {
	return n != nil && n.DriverInternalInfo[node.PasswordChangeKey] == node.PasswordUnproven
}

func changePassword(ctx context.Context, m *batch.Runner, api *client.Client, key passwordkey.Key, target string) (string, error) {
	var n *client.Node
	err := m.Retry(ctx, true, func() (err error) {
		n, err = api.GetNode(ctx, target)
		if err == nil && n.Name == "" {
			return batch.NotSent(errors.New(`it has no name, from which the password is derived: give it one with "ferrite node set"`))
		}
		if err != nil {
			return err
		}
		return api.SetBMCPassword(ctx, n.UUID, key.Password(n.Name), key.Fingerprint())
	})

	last := n
	if err == nil {
		_, err = m.Await(ctx, target, "", func(ctx context.Context) (_ *client.Node, err error) {
			last, err = api.WaitBMCPassword(ctx, target, key.Fingerprint())
			return last, err
		})
	}

	switch {
	case err == nil && last.DriverInternalInfo[node.PasswordSetAtKey] == n.DriverInternalInfo[node.PasswordSetAtKey]:
		return "confirmed", nil
	case err != nil && isUnproven(last):
		m.Stop("not asked: another BMC has refused both passwords after its change. Check that one, or leave out its model")
	}
	return "changed", err
}
