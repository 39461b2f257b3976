// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"context"
	"slices"

	"ferrite/client"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// listDecoder is several times faster than the standard one. The items of a list share the memory of their fields' names.
var listDecoder = jsonvalue.Decoder{Key: func(name []byte) string {
	if f, known := wire.Nodes.Field(string(name)); known {
		return f.Name
	}
	if f, known := wire.Ports.Field(string(name)); known {
		return f.Name
	}
	return string(name)
}}

// OnlyNamed returns the filter for a list of the nodes with some names or UUIDs, which needs client.WithExtensions. It is nil if they are
// too many for a URL, or if none is valid.
func OnlyNamed(names []string) map[string]string {
	const mostNames, mostBytes = 5000, 2000 // the conductor expands the names again for each page
	if len(names) > mostNames {
		return nil
	}
	text := hostrange.Fold(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !wire.IsName(name) && !wire.IsUUID(name) }))
	if _, err := selector.Parse(text); err != nil || len(text) > mostBytes {
		return nil
	}
	return map[string]string{"selector": text}
}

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
