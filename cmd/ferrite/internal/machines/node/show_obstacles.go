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
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

// page is a node as people read it: its obstacles, its summary, and then the table of its fields.
type page struct {
	obstacles string // lines
	summary   string // lines
	fields    json.RawMessage
}

func readPage(ctx context.Context, api *client.Client, ident string) (page, error) {
	raw, err := api.RawNode(ctx, ident)
	if err != nil {
		return page{}, err
	}
	return pageOf(ctx, api, ident, raw), nil
}

func pageOf(ctx context.Context, api *client.Client, ident string, raw json.RawMessage) page {
	return page{
		obstacles: obstaclesOf(ctx, api, ident),
		summary:   summaryOf(ctx, api, raw) + adviceOf(ctx, api, ident),
		fields:    raw,
	}
}

func (p page) print(out io.Writer, all bool) error {
	if _, err := io.WriteString(out, p.obstacles+p.summary); err != nil {
		return err
	}
	return printNode(out, p.fields, "table", all)
}

// isNotOffered reports whether the service lacks a route, or keeps it from this caller.
func isNotOffered(err error) bool {
	status := client.Status(err)
	return status >= http.StatusBadRequest && status < http.StatusInternalServerError && status != http.StatusTooManyRequests
}

// obstaclesOf describes a node's obstacles; "" = it has none, or the service does not tell them to this caller.
func obstaclesOf(ctx context.Context, api *client.Client, ident string) string {
	list, err := api.Obstacles(ctx, ident)
	switch {
	case isNotOffered(err):
		return ""
	case err != nil: // silence would say that there are none
		return "The node's obstacles are not known: " + ui.OneLine(err) + "\n\n"
	case len(list.Obstacles) == 0:
		return ""
	}
	for i, o := range list.Obstacles {
		list.Obstacles[i].Reason = cmdutil.WithName(o.Reason, &client.Node{UUID: list.Node}, ident)
	}
	text := prose.Count(len(list.Obstacles)+list.Omitted, "obstacle") + ":\n" + cmdutil.ObstacleLines(list.Obstacles)
	if list.Omitted > 0 {
		text += fmt.Sprintf("  and %d more of other nodes\n", list.Omitted)
	}
	return text + "\n"
}

// adviceOf returns the next step for a node that has failed, or "".
func adviceOf(ctx context.Context, api *client.Client, ident string) string {
	advice, _ := api.Advice(ctx, client.Failure{}, ident) // the page is complete without it
	if next, found := advice[ident]; found {
		return batch.NextLine(next, ident) + "\n\n"
	}
	return ""
}
