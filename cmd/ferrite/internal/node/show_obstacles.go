// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/prose"
)

// page is a node as people read it: its obstacles, and then the table of its fields.
type page struct {
	obstacles string // lines
	fields    json.RawMessage
}

func readPage(ctx context.Context, api *client.Client, ident string) (page, error) {
	raw, err := api.RawNode(ctx, ident)
	if err != nil {
		return page{}, err
	}
	return page{obstacles: obstaclesOf(ctx, api, ident), fields: raw}, nil
}

func (p page) print(out io.Writer, all bool) error {
	if _, err := io.WriteString(out, p.obstacles); err != nil {
		return err
	}
	return printNode(out, p.fields, "table", all)
}

// obstaclesOf describes a node's obstacles; "" = it has none, or the service does not tell them to this caller.
func obstaclesOf(ctx context.Context, api *client.Client, ident string) string {
	list, err := api.Obstacles(ctx, ident)
	status := client.Status(err)
	notOffered := status >= http.StatusBadRequest && status < http.StatusInternalServerError && status != http.StatusTooManyRequests
	switch {
	case notOffered:
		return ""
	case err != nil: // silence would say that there are none
		return "The node's obstacles are not known: " + ui.OneLine(err) + "\n\n"
	case len(list.Obstacles) == 0:
		return ""
	}
	text := prose.Count(len(list.Obstacles)+list.Omitted, "obstacle") + ":\n" + cmdutil.ObstacleLines(list.Obstacles)
	if list.Omitted > 0 {
		text += fmt.Sprintf("  and %d more of other nodes\n", list.Omitted)
	}
	return text + "\n"
}
