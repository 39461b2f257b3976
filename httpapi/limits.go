// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"fmt"
	"syscall"
	"time"

	"ferrite/internal/config"
)

// Limits bound what clients can make the API hold. A zero field is the default of its setting; the package documentation
// lists them all, with the answer that a client gets beyond each.
type Limits struct {
	Page          int           `setting:"api.max_limit"`                   // the largest one of a list
	Connections   int           `setting:"api.max_connections"`             // open at once; 0 = 8192, at most half of the process's file descriptors
	PerAddress    int           `setting:"api.max_connections_per_address"` // open at once from one address (IPv6: one /64)
	HeldBytes     int64         `setting:"api.max_held_mb*MB"`              // bodies, their parsed form and answers held at once
	CachedBytes   int64         `setting:"api.max_cached_mb*MB"`            // JSON of nodes that is kept between requests
	Working       int           `setting:"api.max_requests_at_work"`        // requests at once that read the store or parse a body
	HeaderTimeout time.Duration `setting:"api.header_timeout"`              // from a request's first byte to its last header line, and for a TLS handshake
	BodyTimeout   time.Duration `setting:"api.body_timeout"`                // from the header to the last byte of the body
	WriteTimeout  time.Duration `setting:"api.write_timeout"`               // for the client to take the answer
	IdleTimeout   time.Duration `setting:"api.idle_timeout"`                // between two requests of a connection
}

// check names the limit that cannot be.
func (l Limits) check() error {
	if most := descriptors() / 2; l.Connections > most {
		return fmt.Errorf("api.max_connections is %d: wanted at most %d, half of the files that the process may open (the store and the BMCs need theirs), or a higher limit of those (LimitNOFILE=)", l.Connections, most)
	}
	return nil
}

// Update takes other limits from now on; zero fields are the defaults. HeaderTimeout and IdleTimeout stay as they were at
// the start, as their settings say. A connection that is open stays so. An error names the limit that cannot be, and
// changes nothing.
func (s *Server) Update(l Limits) error {
	l = l.withDefaults()
	if err := l.check(); err != nil {
		return err
	}
	s.take(config.Reloaded(s.cfg.Limits, l))
	return nil
}

func (s *Server) take(l Limits) {
	s.gate.budget.bound(l.HeldBytes)
	if now := s.working.Load(); now == nil || cap(now.all) != l.Working {
		s.working.Store(newPlaces(l.Working)) // those at work give their place back where they took it
	}
	s.limits.Store(&l)
}

// Limits of one request: they are not configured, since clients could not know.
const (
	maxHeader = 16 << 10 // bytes, request line included: 431
	maxBody   = 1 << 20  // bytes: 413; the log takes half of it in one change
	maxValues = 65536    // JSON values in a body: 400
)

const (
	freeBytes   = 16 << 10         // of a request and of its answer are held without asking: the number of connections bounds them
	valueBytes  = 256              // of memory for each value of a parsed body, a generous guess
	maxDiscard  = 96 << 20         // bytes of a refused request that are read, so that the client gets to see why: a configdrive of 64 MB in base64
	discardTime = 10 * time.Second // for those
	maxRefusing = 64               // refused connections at once that get an answer; others are only closed
	refuseTime  = 2 * time.Second  // for such an answer
)

func (l Limits) withDefaults() Limits {
	if l.Connections <= 0 {
		l.Connections = min(8192, descriptors()/2)
	}
	return config.Complete(l)
}

// descriptors is how many files the process may open; the store and the BMCs need theirs whatever clients do.
func descriptors() int {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil || l.Cur > 1<<20 {
		return 1 << 20
	}
	return int(l.Cur) //nolint:gosec // at most 1<<20
}
