// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"net"
	"sync"
)

var errInterrupted = errors.New("a command has taken the request's place")

// interrupter lets a command end a reading (S29). A context would cost each reading of the power sync an allocation (P1).
type interrupter struct {
	mu          sync.Mutex // guards below
	conn        net.Conn   // that carries the request now; nil = none
	interrupted bool
}

// Interrupt implements controller.Interrupter.
func (i *interrupter) Interrupt() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.interrupted = true
	if i.conn != nil {
		_ = i.conn.Close()
	}
}

// use names the request's connection, and reports whether it was interrupted before.
func (i *interrupter) use(conn net.Conn) (interrupted bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.conn = conn
	return i.interrupted
}

// reset prepares for a request that has no place yet.
func (i *interrupter) reset() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.interrupted = false
}
