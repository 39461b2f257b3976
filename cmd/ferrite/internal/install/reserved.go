// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

// Unreserved is the field term of a node that nobody has reserved. An allocation sets instance_uuid too.
const Unreserved = `instance_uuid=""`

// Bounds of what is said about reserved nodes.
const (
	namedReservations = 10  // each of them takes a request
	otherNames        = 300 // bytes
)

// deployable are the states in which a deployment takes a node.
var deployable = []node.State{node.Available, node.DeployFailed}

// PassOverReserved returns those nodes of a selector that nobody has reserved, and names the others.
func PassOverReserved(ctx context.Context, api *client.Client, log io.Writer, names []string) ([]string, error) {
	reserved, err := reservations(ctx, api)
	if err != nil {
		return nil, err
	}
	for _, line := range describeReserved(ctx, api, names, reserved) {
		fmt.Fprintf(log, "Left out, %s.\n", ui.Plain(line))
	}
	free := slices.DeleteFunc(names, func(name string) bool { return reserved[name] != nil })
	if len(free) == 0 {
		return nil, errors.New("all selected nodes are reserved, so nothing was changed; deploy a reserved node by its name")
	}
	return free, nil
}

// WarnOfReserved says who has reserved nodes that the user has named. It is silent for a user who may not list nodes.
func WarnOfReserved(ctx context.Context, api *client.Client, log io.Writer, names []string) {
	if reserved, err := reservations(ctx, api); err == nil {
		ui.Warn(log, describeReserved(ctx, api, names, reserved)...)
	}
}

// CheckUnreserved refuses a node of a selector that has been reserved while it waited for its turn.
func CheckUnreserved(ctx context.Context, api *client.Client, name string) error {
	n, err := api.GetNode(ctx, name)
	if err != nil {
		return err
	}
	if n.InstanceUUID != "" && slices.Contains(deployable, n.ProvisionState) {
		return batch.NotSent(errors.New("it has been reserved meanwhile, and was left alone"))
	}
	return nil
}

// reservations returns the nodes that an allocation, Nova or a user has chosen for a deployment, by name and by UUID.
func reservations(ctx context.Context, api *client.Client) (map[string]*client.Node, error) {
	reserved := map[string]*client.Node{}
	for _, state := range deployable {
		q := client.Query{
			Fields: []string{"uuid", "name", "instance_uuid", "allocation_uuid"},
			Filter: map[string]string{"associated": "true", "provision_state": string(state), "include_children": "true"},
		}
		for n, err := range api.Nodes(ctx, q) {
			if err != nil {
				return nil, err
			}
			reserved[n.UUID] = n
			reserved[cmp.Or(n.Name, n.UUID)] = n
		}
	}
	return reserved, nil
}

// describeReserved returns a line for each of the first reserved nodes among some, and one for the rest.
func describeReserved(ctx context.Context, api *client.Client, names []string, reserved map[string]*client.Node) (lines []string) {
	var others []string
	for _, name := range names {
		switch n := reserved[name]; {
		case n == nil:
		case len(lines) < namedReservations:
			lines = append(lines, name+": "+reservation(ctx, api, n))
		default:
			others = append(others, name)
		}
	}
	if len(others) > 0 {
		lines = append(lines, hostrange.Shorten(hostrange.Fold(others), otherNames)+": reserved too")
	}
	return lines
}

// reservation says for whom a node is reserved.
func reservation(ctx context.Context, api *client.Client, n *client.Node) string {
	if n.AllocationUUID == "" {
		return "reserved for instance " + n.InstanceUUID
	}
	allocation, err := api.GetAllocation(ctx, n.AllocationUUID)
	if err != nil || allocation.Name == "" { // the user may lack the right to read it
		return "reserved by allocation " + n.AllocationUUID
	}
	return "reserved as " + allocation.Name
}
