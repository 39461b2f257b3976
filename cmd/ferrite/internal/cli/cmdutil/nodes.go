// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"context"
	"slices"

	"ferrite/client"
)

// ForNamed calls fn for each name or UUID that belongs to a node. It reads some further fields of the nodes, by one list of all.
func ForNamed(ctx context.Context, api *client.Client, names, fields []string, fn func(ident string, n *client.Node)) error {
	sorted := slices.Sorted(slices.Values(names))
	for n, err := range api.Nodes(ctx, client.Query{Fields: append([]string{"uuid", "name"}, fields...), Filter: map[string]string{"include_children": "true"}}) {
		if err != nil {
			return err
		}
		for _, ident := range []string{n.Name, n.UUID} {
			if _, named := slices.BinarySearch(sorted, ident); named {
				fn(ident, n)
			}
		}
	}
	return nil
}
