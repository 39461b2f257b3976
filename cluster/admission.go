// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"errors"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"ferrite/internal/host/openfiles"
)

// Bounds of the port for requests. A member needs one connection, and keeps a stream open on it.
const (
	handshakeTime   = 3 * time.Second // as at the log's port
	streamlessTime  = 30 * time.Second
	mostConnections = 1024
)

var errPortFull = errors.New("the port holds as many connections as it may")

// bounded returns the options of a server with these credentials and those bounds.
func bounded(c credentials.TransportCredentials) []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.Creds(&admission{TransportCredentials: c, most: min(openfiles.ForSidePort(), mostConnections)}),
		grpc.ConnectionTimeout(handshakeTime),
		grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionIdle: streamlessTime}),
	}
}

// admission refuses connections beyond a number. It does so in the handshake, because protoactor keeps its listener to
// itself.
type admission struct {
	credentials.TransportCredentials
	most int

	mu   sync.Mutex // guards open
	open []syscall.RawConn
}

// ServerHandshake implements credentials.TransportCredentials. After an error, gRPC closes the connection.
func (a *admission) ServerHandshake(c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	if socket, ok := c.(syscall.Conn); ok {
		if err := a.admit(socket); err != nil {
			return nil, nil, err
		}
	}
	return a.TransportCredentials.ServerHandshake(c)
}

func (a *admission) admit(socket syscall.Conn) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.open = slices.DeleteFunc(a.open, socketClosed)
	if len(a.open) >= a.most {
		return errPortFull
	}
	a.open = append(a.open, raw)
	return nil
}

// socketClosed asks the socket itself, because gRPC bypasses a wrapper when it closes one after some failures.
func socketClosed(c syscall.RawConn) bool { return c.Control(func(uintptr) {}) != nil }
