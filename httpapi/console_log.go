// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"regexp"
	"slices"
	"time"

	"ferrite/console/stream"
	"ferrite/httpapi/internal/ops"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

const (
	maxGrep     = 1000   // bytes of an expression
	maxConsoles = 50_000 // in one listing
	maxScreens  = 500    // in one listing with lines
)

// sinceArg reads ?since= as an age or a time.
func (r *request) sinceArg() (time.Time, error) {
	text, ok := r.arg("since")
	if age, err := time.ParseDuration(text); err == nil && age > 0 {
		return time.Now().Add(-age), nil
	}
	since, err := time.Parse(time.RFC3339, text)
	if ok && err != nil {
		return since, invalid("Invalid since: wanted an age like 90m or a time like 2026-03-01T12:00:00Z, found %.80q.", text)
	}
	return since, nil
}

// conductorNames includes dead conductors, so that an answer can say whose recordings it lacks.
func (s *Server) conductorNames() []string {
	names := []string{s.cfg.Members.Self()}
	for _, c := range s.cfg.Members.Conductors() {
		names = append(names, c.Hostname)
	}
	return names
}

// showConsoleLog is GET /v1/x/nodes/{node}/console/log.
func showConsoleLog(ctx context.Context, r *request) error {
	if err := r.allow("since", "format", "raw"); err != nil {
		return err
	}
	format, _ := r.arg("format")
	if !slices.Contains([]string{"", "text", "records", "cast"}, format) {
		return invalid("Invalid format: wanted text, records or cast, found %.40q.", format)
	}
	rawText, _ := r.arg("raw")
	raw, badRaw := wire.ParseBool("raw", cmp.Or(rawText, "false"))
	since, badSince := r.sinceArg()
	n, err := r.theNode()
	if err := cmp.Or(badRaw, badSince, err); err != nil {
		return err
	}
	records, err := r.s.cfg.Consoles.Log(ctx, r.s.conductorNames(), n.UUID, since)
	if err != nil {
		return errcode.Mark(errcode.Overloaded,
			refuse(node.Unavailable, "Too many console logs are being read: try again."))
	}
	if !raw {
		records = stream.Sanitize(records)
	}
	r.header("X-Content-Type-Options", "nosniff")
	switch {
	case format == "records":
		return r.marshal(http.StatusOK, map[string]any{"records": records})
	case format == "cast":
		r.header("Content-Disposition", `attachment; filename="`+n.UUID+`.cast"`)
		r.ctx.Success("application/x-asciicast", stream.Cast(cmp.Or(n.Name, n.UUID), records))
	case raw:
		r.ctx.Success("application/octet-stream", stream.Raw(records))
	default:
		r.ctx.Success("text/plain; charset=utf-8", stream.Text(records))
	}
	return nil
}

func (r *request) consoleQuery() (q stream.Query, err error) {
	if q.Grep, _ = r.arg("grep"); len(q.Grep) > maxGrep {
		return q, invalid("Invalid grep: wanted at most %d bytes, found %d.", maxGrep, len(q.Grep))
	}
	if _, err := regexp.Compile(q.Grep); err != nil {
		return q, invalid("Invalid grep: %s.", err)
	}
	if q.Since, err = r.sinceArg(); err != nil {
		return q, err
	}
	if q.Lines, err = r.intArg("lines", 12, 0, 100); err != nil {
		return q, err
	}
	most := maxScreens
	if q.Lines == 0 {
		most = maxConsoles
	}
	q.Limit, err = r.intArg("limit", 48, 1, most)
	return q, err
}

// listConsoles is GET /v1/x/consoles.
func listConsoles(ctx context.Context, r *request) error {
	q, err := r.consoleQuery()
	if err := cmp.Or(r.allow("grep", "since", "lines", "limit", "selector"), err); err != nil {
		return err
	}
	selected := func(*node.Node) bool { return true }
	if text, _ := r.arg("selector"); text != "" {
		if selected, err = selectorFilter(r, text); err != nil {
			return err
		}
	}
	var nodes []*node.Node
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		hasOutput := (n.ConsoleEnabled || !q.Since.IsZero()) && r.s.cfg.HasSerialLine(n)
		readable := hasOutput && ops.Finds(r.who, n) && r.route.rule.Allows(r.who, targetOf(n))
		if readable && selected(n) {
			nodes = append(nodes, n)
		}
		return true
	})
	return r.marshal(http.StatusOK, r.s.cfg.Consoles.List(ctx, r.s.conductorNames(), nodes, q))
}
