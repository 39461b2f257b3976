// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/install"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node/enroll"
	"ferrite/node/inventory/hostaddr"
)

// splitAddress replaces the changes of ip, gateway and the like. One node gets an operation on network_data. Several get documents of their
// own, by name, which no job can carry.
func (s *fieldChange) splitAddress(c *cobra.Command, api *client.Client, names []string, ops []client.Op) (others []client.Op, networks map[string]any, _ error) {
	values := map[string]any{}
	for _, op := range ops {
		if !enroll.IsAddressKey(op.Path) {
			others = append(others, op)
		} else if _, typed := op.Value.(json.RawMessage); typed {
			return nil, nil, cmdutil.Usagef("%s takes text: use = instead of :=", op.Path)
		} else if op.Value == "" && slices.Contains([]string{"ip", "bond", "vlan"}, op.Path) { // often an unset shell variable
			return nil, nil, cmdutil.Usagef("%s is empty: give a value, or remove it with --unset %[1]s", op.Path)
		} else {
			values[op.Path] = op.Value
		}
	}
	switch {
	case len(values) == 0:
		return ops, nil, nil
	case slices.ContainsFunc(others, func(op client.Op) bool { return strings.HasPrefix(op.Path, "network_data") }):
		return nil, nil, cmdutil.Usagef("ip, gateway and dns replace network_data: change it in a command of its own")
	case len(names) > 1 && slices.ContainsFunc(jobFlags, c.Flags().Changed):
		return nil, nil, cmdutil.Usagef("each node gets a network_data of its own, which no job can do: leave out --wave-size, --max-failures and --detach")
	}
	changes, enrolled, err := addressChanges(c, api, names, values)
	if err != nil {
		return nil, nil, err
	}
	data, warnings, err := enroll.PatchAddresses(changes, enrolled, drivers.Skills(), install.Cards(c.Context(), api))
	if err != nil {
		return nil, nil, cmdutil.UsageList(err)
	}
	ui.Warn(c.ErrOrStderr(), warnings...)
	if len(names) == 1 {
		return append(others, client.Op{Op: "add", Path: "network_data", Value: data[0]}), nil, nil
	}
	networks = map[string]any{}
	for i, name := range names {
		networks[name] = data[i]
	}
	return others, networks, nil
}

// addressChanges gives each named node the values, with its own part of a range in ip. It also returns all enrolled nodes.
func addressChanges(c *cobra.Command, api *client.Client, names []string, values map[string]any) ([]enroll.AddressChange, []enroll.Enrolled, error) {
	given, _ := values["ip"].(string)
	static := hostaddr.Text{IP: given}.Static()
	if static && len(names) > 1 && c.Flags().Changed("select") {
		return nil, nil, cmdutil.Usagef("a range in ip follows the order of the names, which --select leaves open: name the nodes instead")
	}
	ips, err := addressesByNode(given, len(names))
	if err != nil {
		return nil, nil, cmdutil.Usage(err)
	}
	enrolled, err := enrolledNodes(c.Context(), api)
	if err != nil {
		return nil, nil, err
	}
	byIdent := map[string]*enroll.Enrolled{}
	for i, n := range enrolled {
		byIdent[n.Name], byIdent[n.UUID] = &enrolled[i], &enrolled[i]
	}
	var changes []enroll.AddressChange
	var missing []string
	for i, name := range names {
		own := maps.Clone(values)
		if static {
			own["ip"] = ips[i]
		}
		if changes = append(changes, enroll.AddressChange{Node: byIdent[name], Values: own}); byIdent[name] == nil {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return nil, nil, batch.NoSuchNodes(c.Context(), api, "set", missing, len(names))
	}
	return changes, enrolled, nil
}

// maxRange bounds the addresses of one range.
const maxRange = 100_000

// addressesByNode returns the ip of each of some nodes. Blanks separate several ranges, of which each has one address for each node.
func addressesByNode(text string, nodes int) ([]string, error) {
	ips := make([]string, nodes)
	if !(hostaddr.Text{IP: text}).Static() || nodes == 1 && !strings.Contains(text, "[") {
		ips[0] = text
		return ips, nil
	}
	for _, term := range strings.Fields(text) {
		addresses, err := hostrange.Expand(term, maxRange)
		if err != nil {
			return nil, fmt.Errorf("ip: %w", err)
		} else if len(addresses) != nodes {
			return nil, fmt.Errorf("ip %.60q: wanted one address for each of the %d nodes, like '192.0.2.[11-50]/24', found %d", term, nodes, len(addresses))
		}
		for i, address := range addresses {
			ips[i] = strings.TrimSpace(ips[i] + " " + address)
		}
	}
	return ips, nil
}
