// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"ferrite/console/stream"
)

func consolePath(ident string) string { return "/v1/x/nodes/" + url.PathEscape(ident) + "/console" }

// SetConsole enables or disables a node's console. It returns before the line is open.
func (c *Client) SetConsole(ctx context.Context, ident string, enabled bool) error {
	return c.call(ctx, http.MethodPut, "/v1/nodes/"+url.PathEscape(ident)+"/states/console", map[string]bool{"enabled": enabled}, nil)
}

// WaitConsole waits for the outcome of SetConsole.
func (c *Client) WaitConsole(ctx context.Context, ident string, enabled bool) (*Node, error) {
	return c.wait(ctx, ident, "console_enabled "+strconv.FormatBool(enabled), func(n *Node) (bool, bool) {
		return n.ConsoleEnabled == enabled, n.Reservation == ""
	})
}

// ConsoleStatus returns the state and the viewers of a node's serial console.
func (c *Client) ConsoleStatus(ctx context.Context, ident string) (status stream.Status, err error) {
	err = c.call(ctx, http.MethodGet, consolePath(ident), nil, &status)
	return status, err
}

// TypeOnConsole sends text to a serial console. It ignores WithRetry, because a failed call may have typed the text.
func (c *Client) TypeOnConsole(ctx context.Context, ident, text string) error {
	once := *c
	once.tries = 1
	return once.call(ctx, http.MethodPost, consolePath(ident), map[string]string{"text": text}, nil)
}

// ConsoleLog returns a console's recording from since on; zero = all of it. Unless raw is set, it is safe to write to a terminal.
func (c *Client) ConsoleLog(ctx context.Context, ident string, since time.Time, raw bool) ([]stream.Record, error) {
	v := url.Values{"format": {"records"}, "raw": {strconv.FormatBool(raw)}, "since": {since.UTC().Format(time.RFC3339Nano)}}
	var out struct{ Records []stream.Record }
	err := c.call(ctx, http.MethodGet, consolePath(ident)+"/log?"+v.Encode(), nil, &out)
	return out.Records, err
}

// Consoles lists or searches the serial consoles of the nodes that a selector matches; "" = of all nodes.
func (c *Client) Consoles(ctx context.Context, selector string, q stream.Query) (list stream.Listing, err error) {
	v := url.Values{"selector": {selector}, "grep": {q.Grep}, "lines": {strconv.Itoa(q.Lines)}, "since": {q.Since.UTC().Format(time.RFC3339Nano)}}
	if q.Limit != 0 {
		v.Set("limit", strconv.Itoa(q.Limit))
	}
	err = c.call(ctx, http.MethodGet, "/v1/x/consoles?"+v.Encode(), nil, &list)
	return list, err
}
