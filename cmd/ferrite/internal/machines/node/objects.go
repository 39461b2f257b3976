// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"encoding/json"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// eachObject calls fn for each item of a collection. It reads a page ahead, so that the conductor works while fn does.
func eachObject(ctx context.Context, api *client.Client, collection string, q client.Query, fn func(map[string]any) error) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pages := make(chan []map[string]any, 1)
	var listErr error
	go func() {
		defer close(pages)
		for page, err := range api.Objects(ctx, collection, q) {
			listErr = err
			pages <- page
		}
	}()

	for page := range pages { // to the end, so that the reader never waits in vain
		for i := 0; i < len(page) && err == nil; i++ {
			if err = fn(page[i]); err != nil {
				cancel()
			}
		}
	}
	return cmp.Or(err, listErr)
}

// portsByNode reads some fields of all ports, and returns what keep makes of them by the UUIDs of their nodes.
func portsByNode[T any](ctx context.Context, api *client.Client, fields []string, keep func(port map[string]any) T) (map[string][]T, error) {
	ports := map[string][]T{}
	err := eachObject(ctx, api, "ports", client.Query{Fields: append([]string{"node_uuid"}, fields...)}, func(port map[string]any) error {
		id := ui.StringField(port, "node_uuid")
		ports[id] = append(ports[id], keep(port))
		return nil
	})
	return ports, err
}

// asWritten turns the numbers in a value back into the text that the conductor wrote, in place.
func asWritten(value any) any {
	switch v := value.(type) {
	case float64:
		text, _ := json.Marshal(v) // it was decoded from JSON
		return json.Number(text)
	case []any:
		for i := range v {
			v[i] = asWritten(v[i])
		}
	case map[string]any:
		for key, member := range v {
			switch member.(type) {
			case float64, []any, map[string]any:
				v[key] = asWritten(member)
			}
		}
	}
	return value
}
