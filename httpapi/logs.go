// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"

	"ferrite/console/stream"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/wire"
	"ferrite/internal/logbundle"
	"ferrite/node"
	"ferrite/policy"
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
		return refuse(node.Unavailable, "Too many console logs are being read: try again.")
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
	r.s.cfg.Reader.Nodes(nil, func(n *node.Node) bool {
		if (n.ConsoleEnabled || !q.Since.IsZero()) && r.s.cfg.HasSerialLine(n) && r.attachment(n).Mode != "" && selected(n) {
			nodes = append(nodes, n)
		}
		return true
	})
	return r.marshal(http.StatusOK, r.s.cfg.Consoles.List(ctx, r.s.conductorNames(), nodes, q))
}

// RamdiskLogs are the kept logs of agents' ramdisks in the whole cluster.
type RamdiskLogs interface {
	// Inspected takes the archive that came with an accepted inventory; n is the node before that.
	Inspected(n *node.Node, archive string)
	List(ctx context.Context, conductors []string, n *node.Node) logbundle.Listing
	Archive(ctx context.Context, conductors []string, n *node.Node, id string) ([]byte, error)
}

var readRamdiskLogs = policy.Must("node:ramdisk_logs:get")

// ramdiskLogFile is a file of a bundle as the API lists it.
type ramdiskLogFile struct {
	Name string `json:"name"`
	Size int    `json:"size"`
	Cut  bool   `json:"cut"` // only its end was kept
}

func ramdiskLogRoutes() []route {
	const path = "/x/nodes/{node}/logs"
	about := openapi.For[logbundle.About]("RamdiskLog")
	list := openapi.Object("logs!", openapi.Array(about), "not_asked!", openapi.Array(openapi.For[logbundle.NotAsked]("ConductorNotAsked")),
		"warnings!", openapi.Array(openapi.Schema{"type": "string"}))
	files := openapi.Object("log!", about, "files!", openapi.Array(openapi.For[ramdiskLogFile]("RamdiskLogFile")))
	return []route{{
		method: get, path: path, rule: readRamdiskLogs, handle: withRamdiskLogs(listRamdiskLogs), rank: node.RankBulk,
		doc: openapi.OK("List the kept logs of a node's ramdisks", list),
	}, {
		method: get, path: path + "/{log}", rule: readRamdiskLogs, handle: withRamdiskLog(showRamdiskLog), rank: node.RankBulk,
		doc: openapi.OK("List the files of a ramdisk's logs", files),
	}, {
		method: get, path: path + "/{log}/file", rule: readRamdiskLogs, handle: withRamdiskLog(showRamdiskLogFile), rank: node.RankBulk,
		doc: openapi.OK("Read one file of a ramdisk's logs", openapi.Object("name!", "string", "text!", "string"), "name"),
	}, {
		method: get, path: path + "/{log}/archive", rule: readRamdiskLogs, handle: withRamdiskLog(sendRamdiskLog), rank: node.RankBulk,
		doc: openapi.Stream("Download a ramdisk's logs as a gzipped tar archive", "application/gzip"),
	}}
}

// withRamdiskLogs finds the node and sets the deadline of the calls to other conductors.
func withRamdiskLogs(handle func(context.Context, *request, *node.Node) error) func(*request) error {
	return strict(withNode(func(r *request, n *node.Node) error {
		if r.s.cfg.RamdiskLogs == nil {
			return errNoRoute
		}
		ctx, cancel := context.WithTimeout(r.s.life, r.s.cfg.CommandWait)
		defer cancel()
		r.leave()
		return handle(ctx, r, n)
	}))
}

// hidesRamdiskLog keeps a project from reading what was logged while another project, or none, owned the node.
func (r *request) hidesRamdiskLog(about logbundle.About) bool {
	return !readRamdiskLogs.Allows(r.who, policy.Target{Owner: about.Owner})
}

func listRamdiskLogs(ctx context.Context, r *request, n *node.Node) error {
	list := r.s.cfg.RamdiskLogs.List(ctx, r.s.conductorNames(), n)
	list.Logs = slices.DeleteFunc(list.Logs, r.hidesRamdiskLog)
	return r.document(list)
}

// ramdiskLog is a bundle that the caller may read.
type ramdiskLog struct {
	about   logbundle.About
	files   []logbundle.File
	archive []byte
}

// unpacking bounds the bundles that are unpacked at a time, because their requests have left their work slots.
var unpacking = semaphore.NewWeighted(8)

// withRamdiskLog reads the bundle in the path from the conductor that has it.
func withRamdiskLog(handle func(*request, ramdiskLog) error) func(*request) error {
	return withRamdiskLogs(func(ctx context.Context, r *request, n *node.Node) (err error) {
		missing := refuse(node.NotFound, "Node %s has no ramdisk logs %.60q: they may have been removed. List the node's logs again.", n.UUID, r.param(1))
		if unpacking.Acquire(ctx, 1) != nil {
			return refuse(node.Unavailable, "Too many ramdisk logs are being read: try again.")
		}
		defer unpacking.Release(1)
		var log ramdiskLog
		if log.archive, err = r.s.cfg.RamdiskLogs.Archive(ctx, r.s.conductorNames(), n, r.param(1)); errors.Is(err, logbundle.ErrRemoved) {
			return missing
		} else if err != nil {
			return refuse(node.Unavailable, "The ramdisk logs %.60q were not found, but %s.", r.param(1), err)
		}
		log.about, log.files, err = logbundle.Open(log.archive)
		switch {
		case r.hidesRamdiskLog(log.about):
			return missing
		case err != nil:
			return refuse(node.Internal, "The stored ramdisk logs %.60q are damaged: %s.", r.param(1), err)
		}
		return handle(r, log)
	})
}

func showRamdiskLog(r *request, log ramdiskLog) error {
	files := make([]ramdiskLogFile, len(log.files))
	for i, f := range log.files {
		files[i] = ramdiskLogFile{f.Name, len(f.Text), f.Cut}
	}
	return r.document(map[string]any{"log": log.about, "files": files})
}

func showRamdiskLogFile(r *request, log ramdiskLog) error {
	name, _ := r.arg("name")
	if name == "" {
		return invalid("Missing name: wanted the name of a file in these logs, like journal.")
	}
	i := slices.IndexFunc(log.files, func(f logbundle.File) bool { return f.Name == name })
	if i < 0 {
		return refuse(node.NotFound, "The ramdisk logs %s have no file %.100q: list their files to see the names.", log.about.ID, name)
	}
	return r.document(map[string]any{"name": name, "text": log.files[i].Text})
}

func sendRamdiskLog(r *request, log ramdiskLog) error {
	r.header("X-Content-Type-Options", "nosniff")
	r.header("Content-Disposition", `attachment; filename="ramdisk-logs-`+log.about.ID+`.tar.gz"`)
	r.ctx.Success("application/gzip", log.archive)
	return nil
}
