// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bufio"
	"context"
	"encoding/json"
	"net/http"
	"sync/atomic"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/persistence"
)

// Compactor gives back the space that this conductor's data folder does not need.
type Compactor interface {
	Compact(ctx context.Context, progress persistence.Progress) (persistence.Compaction, error)
}

func compactRoutes() []route {
	return []route{{
		method: post, path: "/x/compact", rule: policy.Must("folder:compact"), handle: strict(compactFolder), local: true, rank: node.RankBulk,
		doc: openapi.Stream("Compact this conductor's data folder", "application/x-ndjson"),
	}}
}

// compactLine is one line of the answer: progress, or at the end the result.
type compactLine struct {
	Step   string                  `json:"step,omitempty"`
	Done   uint64                  `json:"done,omitempty"`
	Total  uint64                  `json:"total,omitempty"`
	Result *persistence.Compaction `json:"result,omitempty"`
	Error  string                  `json:"error,omitempty"`
}

// compactFolder is POST /v1/x/compact (P6). It needs no leader, because a conductor with a full disk has none. The compaction goes on if
// the caller leaves.
func compactFolder(r *request) error {
	folder := r.s.cfg.Compactor
	if folder == nil {
		return errNoRoute
	}
	if err := r.operator(); err != nil {
		return err
	}
	s, conn := r.s, r.ctx.Conn()
	r.ctx.Response.SetStatusCode(http.StatusOK)
	r.ctx.Response.Header.SetContentType("application/x-ndjson")
	r.ctx.SetConnectionClose() // so that every client sees a truncated stream end
	r.ctx.SetBodyStreamWriter(func(w *bufio.Writer) {
		var now atomic.Pointer[compactLine]
		now.Store(&compactLine{Step: "waiting"})
		last := make(chan *compactLine, 1)
		go func() {
			done, err := folder.Compact(s.life, func(step string, done, total uint64) { now.Store(&compactLine{Step: step, Done: done, Total: total}) })
			line := &compactLine{Result: &done}
			if err != nil {
				line.Error = err.Error()
			}
			last <- line
		}()
		out := json.NewEncoder(&patient{s: s, w: w, conn: conn})
		tick := time.NewTicker(200 * time.Millisecond)
		defer tick.Stop()
		for line := now.Load(); out.Encode(line) == nil && w.Flush() == nil && line.Result == nil; {
			select {
			case line = <-last:
			case <-tick.C:
				line = now.Load()
			}
		}
	})
	return nil
}
