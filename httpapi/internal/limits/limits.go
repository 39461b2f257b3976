// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"fmt"
	"time"

	"ferrite/internal/config"
	"ferrite/internal/host/openfiles"
)

// Limits bound the resources that clients can consume. A zero field is the default of its setting; the package documentation lists them
// all, with the response that a client gets beyond each.
type Limits struct {
	Page          int           `setting:"api.max_limit"`                   // maximum page size of a list
	Connections   int           `setting:"api.max_connections"`             // open at once; 0 = 8192, at most half of the process's file descriptors
	PerAddress    int           `setting:"api.max_connections_per_address"` // open at once from one address (IPv6: one /64)
	HeldBytes     int64         `setting:"api.max_held_mb*MB"`              // bodies, their parsed form and answers held at once
	CachedBytes   int64         `setting:"api.max_cached_mb*MB"`            // JSON of nodes that is kept between requests
	Working       int           `setting:"api.max_requests_at_work"`        // requests at once that read the store or parse a body
	HeaderTimeout time.Duration `setting:"api.header_timeout"`              // from a request's first byte to its last header line, and for a TLS handshake
	BodyTimeout   time.Duration `setting:"api.body_timeout"`                // from the header to the last byte of the body
	WriteTimeout  time.Duration `setting:"api.write_timeout"`               // for the client to read the response
	IdleTimeout   time.Duration `setting:"api.idle_timeout"`                // between two requests of a connection
}

// Limits returns the limits that apply now. The caller must not change them.
func (g *Gate) Limits() *Limits { return g.limits.Load() }

// Update applies new limits; zero fields mean the defaults. HeaderTimeout and IdleTimeout keep their startup values, as their settings
// document. Open connections stay open. If a limit is invalid, the error names it and nothing changes.
func (g *Gate) Update(l Limits) error {
	most := openfiles.Limit() / 2
	if l.Connections > most {
		return fmt.Errorf("api.max_connections is %d: wanted at most %d, half of the files that the process may open (the store and the BMCs need theirs), or a higher limit of those (LimitNOFILE=)", l.Connections, most)
	}
	if l.Connections <= 0 {
		l.Connections = min(8192, most)
	}
	l = config.Complete(l)
	old := g.Limits()
	if old != nil {
		l = config.Reloaded(*old, l)
	}
	if old == nil || old.Working != l.Working { // running requests release their slots to the old pool
		g.slots.Store(&slots{all: make(chan struct{}, l.Working), bulk: make(chan struct{}, l.Working-l.Working/4)})
	}
	g.limits.Store(&l)
	return nil
}

// Limits of one request. They are fixed, because clients could not discover them.
const (
	maxHeader = 16 << 10 // bytes, request line included: 431
	maxBody   = 1 << 20  // bytes: 413; the log takes half of it in one change
	maxValues = 65536    // JSON values in a body: 400
)

const (
	freeBytes   = 16 << 10         // per request and response, exempt from the budget: the connection limit bounds them
	valueBytes  = 256              // of memory for each value of a parsed body, a generous guess
	maxDiscard  = 96 << 20         // bytes of a refused request to drain, so that the client sees the error: a configdrive of 64 MB in base64
	discardTime = 10 * time.Second // timeout for that draining
	maxRefusing = 64               // refused connections at once that get an answer; others are only closed
	refuseTime  = 2 * time.Second  // timeout for such a response
)
