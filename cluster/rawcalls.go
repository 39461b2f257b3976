// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"net"

	"google.golang.org/grpc/credentials"

	"ferrite/internal/netutil/rawtcp"
)

// rawCalls gives gRPC's connections cheaper system calls. The handshake is the one place where protoactor lets us reach both ends.
type rawCalls struct {
	credentials.TransportCredentials
}

// ClientHandshake implements credentials.TransportCredentials.
func (r rawCalls) ClientHandshake(ctx context.Context, authority string, c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return r.TransportCredentials.ClientHandshake(ctx, authority, rawtcp.Wrap(c))
}

// ServerHandshake implements credentials.TransportCredentials.
func (r rawCalls) ServerHandshake(c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return r.TransportCredentials.ServerHandshake(rawtcp.Wrap(c))
}

// Clone implements credentials.TransportCredentials.
func (r rawCalls) Clone() credentials.TransportCredentials {
	return rawCalls{r.TransportCredentials.Clone()}
}
