// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/inventory/hostaddr"
)

// readReservations returns dnsmasq's lines for the addresses of all nodes.
func readReservations(ctx context.Context, a *cmdutil.API, log io.Writer) (string, error) {
	api, err := a.Client()
	if err != nil {
		return "", err
	}
	defer api.Close()
	nodes, err := api.ListNodes(ctx, client.Query{Fields: []string{"uuid", "name", "network_data", "instance_info"}, Filter: map[string]string{"include_children": "true"}})
	if err != nil {
		return "", err
	}
	ports, err := api.Ports(ctx, "")
	if err != nil {
		return "", err
	}
	lines, warnings := reservations(nodes, ports)
	ui.Warn(log, warnings...)
	return lines, nil
}

// reservations gives each port the first IPv4 address that its own node has for it, so no project can direct another's machine (A6). An
// address with several claims is left out, because dnsmasq would not start. That of an instance yields to those of nodes, since a lessee
// can write it.
func reservations(nodes []*client.Node, ports []*client.Port) (_ string, warnings []string) {
	type claim struct{ node, mac string }
	nodeOf, served, claims := map[string]string{}, map[string]bool{}, map[netip.Addr][]claim{}
	for _, p := range ports {
		nodeOf[p.Address] = p.NodeUUID
	}
	add := func(n *client.Node, document map[string]any, taken map[netip.Addr][]claim) {
		for _, a := range hostaddr.Addresses(document) {
			switch ip, name := a.IP.Addr(), cmp.Or(n.Name, n.UUID); {
			case !ip.Is4() || a.MAC == "" || taken[ip] != nil:
			case nodeOf[a.MAC] != n.UUID:
				warnings = append(warnings, fmt.Sprintf("%s is not reserved: %s has no port %s", ip, name, a.MAC))
			case !served[a.MAC]:
				served[a.MAC], claims[ip] = true, append(claims[ip], claim{name, a.MAC})
			}
		}
	}
	for _, n := range nodes {
		add(n, n.NetworkData, nil)
	}
	ofNodes := maps.Clone(claims)
	for _, n := range nodes {
		add(n, hostaddr.OfInstance(nil, n.InstanceInfo), ofNodes)
	}
	var lines strings.Builder
	for _, ip := range slices.SortedFunc(maps.Keys(claims), netip.Addr.Compare) {
		if all := claims[ip]; len(all) > 1 {
			warnings = append(warnings, fmt.Sprintf("%s is not reserved: both %s and %s have it", ip, all[0].node, all[1].node))
		} else { // firmware, ramdisk and installed system send different client IDs; a name like "ignore" would be a keyword
			fmt.Fprintf(&lines, "dhcp-host=%s,id:*,%s # %s\n", all[0].mac, ip, ui.Plain(all[0].node))
		}
	}
	if len(claims)+len(warnings) == 0 {
		warnings = append(warnings, `no node has an IPv4 address: set one with "ferrite node set NODE ip=ADDRESS"`)
	}
	return lines.String(), warnings
}
