// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func backupRoutes() []route {
	return []route{{
		method: get, path: "/x/backup", rule: policy.Must("backup:get"), handle: strict(writeBackup), rank: node.RankBulk,
		doc: openapi.Stream("Download a backup", "application/octet-stream"),
	}}
}

// writeBackup is GET /v1/x/backup (P6). It streams the backup, which ends with a checksum so that a client can detect truncation.
func writeBackup(r *request) error {
	if err := r.operator(); err != nil {
		return err
	}
	if r.mayBeBlocked() {
		return refuse(node.Unavailable, "This conductor has no contact to a leader, so it cannot know whether you are blocked or signed out. "+
			"Ask another conductor, or take the backup with the password of an admin in htpasswd_file.")
	}

	s, conn, id := r.s, r.ctx.Conn(), r.id
	remote := r.ctx.RemoteAddr().String()
	r.auditLine("method", r.method(), "path", r.path(), "request_id", id)
	r.ctx.Response.SetStatusCode(http.StatusOK)
	r.ctx.Response.Header.SetContentType("application/octet-stream")
	r.ctx.SetConnectionClose() // so that every client sees a truncated stream end
	body, feed := io.Pipe()
	r.ctx.SetBodyStream(body, -1) // the server closes it when the response ends
	go func() {
		w := bufio.NewWriter(feed)
		rev, err := s.cfg.Store.Backup(&patient{s: s, w: w, conn: conn})
		if err == nil {
			err = w.Flush()
		}
		if err != nil {
			s.cfg.Logger.Warn("a backup did not finish", "request_id", id, "remote", remote, "error", err)
			feed.CloseWithError(errBackupBroke)
			return
		}
		s.cfg.Logger.Info("backup written", "revision", rev, "request_id", id, "remote", remote)
		_ = feed.Close() // a pipe always closes
	}()
	return nil
}

// errBackupBroke ends a body without its last chunk, so that every client sees that it is incomplete. The cause itself might be io.EOF.
var errBackupBroke = errors.New("the backup broke off")

// patient extends the write deadline for each chunk of a long response, until the server shuts down.
type patient struct {
	s    *Server
	w    io.Writer
	conn net.Conn
}

func (p *patient) Write(b []byte) (int, error) {
	if p.s.life.Err() != nil {
		return 0, errors.New("the conductor is shutting down")
	}
	if err := p.conn.SetWriteDeadline(time.Now().Add(p.s.gate.Limits().WriteTimeout)); err != nil {
		return 0, err
	}
	return p.w.Write(b)
}

// operator restricts a request to operators: authenticated callers or, without authentication, callers on the same host.
func (r *request) operator() error {
	if r.s.auth.Required {
		return nil
	}
	switch a := r.ctx.RemoteAddr().(type) {
	case *net.TCPAddr:
		if a.IP.IsLoopback() {
			return nil
		}
	case *net.UnixAddr:
		return nil
	}
	return &wire.Refusal{Status: http.StatusForbidden, Text: "With auth_strategy noauth this is answered to requests from the conductor's own machine alone: ask there (127.0.0.1), or set auth_strategy http_basic."}
}
