// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/node"
	"ferrite/node/gate"
)

func newAccept(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	var machine, hostKey string
	c := &cobra.Command{
		Use: "accept TARGETS...", Short: "Accept the machines that the BMCs of nodes have now",
		Long: `Accept the machine at which a node has stopped, whether its BMC or its agent has shown it. The node's commands then go to that machine,
so first read in "ferrite node show" which one it is. A new board that is switched off needs no acceptance.

--machine names the machine by its serial number or GUID, and no other is accepted. The machine of another node must be named.
--host-key accepts only the new SSH host key that the error of a console names.` + batch.PaceHelp,
		Example: "  ferrite node accept r07n01 --machine AC004711",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			if c.Flags().Changed("machine") && (machine == "" || len(names) > 1) {
				return cmdutil.Usagef("--machine takes the serial number or GUID of one machine: wanted that and one node, found %q and %d", machine, len(names))
			}
			if c.Flags().Changed("host-key") && (hostKey == "" || machine != "") {
				return cmdutil.Usagef("--host-key takes a fingerprint, and does not go with --machine")
			}
			return m.Run(c, "accept", names, func(ctx context.Context, name string) (end string, _ error) {
				err := m.Retry(ctx, true, func() (err error) {
					if hostKey != "" {
						end = "accepted"
						_, err = api.Patch(ctx, name, client.Op{Op: "add", Path: "/driver_info/" + node.AcceptHostKey, Value: hostKey})
						return err
					}
					end, err = acceptPresentMachine(ctx, api, name, cmp.Or(machine, "true"))
					return err
				})
				return end, cmdutil.Explain(err, a)
			})
		}),
	}
	c.Flags().StringVar(&machine, "machine", "", "serial number or GUID that the machine must have")
	c.Flags().StringVar(&hostKey, "host-key", "", "fingerprint of the BMC's new SSH host key, like SHA256:...")
	m.Bind(c)
	m.BindPace(c)
	return c
}

// acceptPresentMachine has the BMC read if no other machine is known yet, as in maintenance or just after a change of the address.
func acceptPresentMachine(ctx context.Context, api *client.Client, name, machine string) (end string, _ error) {
	accepted, err := acceptOtherMachine(ctx, api, name, machine)
	if err != nil || accepted {
		return "accepted", err
	}
	readErr := api.RefreshHardware(ctx, name) // it fails if it finds a wrong machine
	accepted, err = acceptOtherMachine(ctx, api, name, machine, gate.UnprovenMachine)
	if err != nil || accepted {
		return "accepted", err
	}
	return "nothing to accept", readErr
}

// acceptOtherMachine reports false if the node has neither a wrong or new machine nor an obstacle of the further kinds.
func acceptOtherMachine(ctx context.Context, api *client.Client, name, machine string, further ...gate.Kind) (accepted bool, _ error) {
	kinds := append([]gate.Kind{gate.WrongMachine, gate.NewMachine}, further...)
	list, err := api.Obstacles(ctx, name)
	waits := func(o client.Obstacle) bool { return o.Node == "" && slices.Contains(kinds, gate.Kind(o.Kind)) }
	if err != nil || !slices.ContainsFunc(list.Obstacles, waits) {
		return false, err
	}
	_, err = api.Patch(ctx, name, client.Op{Op: "add", Path: "/driver_info/" + node.AcceptKey, Value: machine})
	return err == nil, err
}
