// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package allocation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"ferrite/client"
)

// whyNone says why an allocation has got no node, and what to do. The conductor's text, which other clients match, blames the resource
// class even if only the owner is wrong.
func whyNone(ctx context.Context, api *client.Client, want client.Allocation, made *client.Allocation) string {
	cause := strings.TrimPrefix(made.LastError, "Failed to process allocation "+made.UUID+": ")
	if want.Selector != "" {
		return cause + ` To see the nodes, give the selector to "ferrite node list --fold --select".`
	}
	if free := freeNodeOfOthers(ctx, api, want); free != "" {
		return fmt.Sprintf(`nodes of the resource class %s are available, but the project %s neither owns nor leases one. `+
			`Leave out --owner, or lease one to it, like: ferrite node set %s lessee=%s`, want.ResourceClass, want.Owner, free, want.Owner)
	}
	return fmt.Sprintf("%s. To see the nodes of that class: ferrite node list --select resource_class=%s --fold", strings.TrimSuffix(cause, "."), want.ResourceClass)
}

// freeNodeOfOthers returns one of the free nodes of the wanted class, if the wanted owner has none of them; otherwise "".
func freeNodeOfOthers(ctx context.Context, api *client.Client, want client.Allocation) (name string) {
	if want.Owner == "" {
		return ""
	}
	free := client.Query{
		Fields: []string{"uuid", "name", "owner", "lessee"},
		Filter: map[string]string{"resource_class": want.ResourceClass, "provision_state": "available", "associated": "false", "maintenance": "false"},
	}
	for n, err := range api.Nodes(ctx, free) {
		if err != nil {
			return ""
		}
		isNamed := slices.Contains(want.CandidateNodes, n.Name) || slices.Contains(want.CandidateNodes, n.UUID)
		if len(want.CandidateNodes) > 0 && !isNamed {
			continue
		}
		if n.Owner == want.Owner || n.Lessee == want.Owner {
			return ""
		}
		name = cmp.Or(name, n.Name, n.UUID)
	}
	return name
}
