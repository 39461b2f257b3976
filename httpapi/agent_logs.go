// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/semaphore"

	"ferrite/deploy/ramdisklogs/logbundle"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
)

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
			return errcode.Mark(errcode.Overloaded,
				refuse(node.Unavailable, "Too many ramdisk logs are being read: try again."))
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
