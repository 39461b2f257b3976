// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"crypto/tls"
	"net"

	"google.golang.org/grpc/credentials"
)

// renewed are gRPC's credentials over TLS, made again for each connection.
type renewed struct{ now func() *tls.Config }

var _ credentials.TransportCredentials = renewed{}

// ClientHandshake implements credentials.TransportCredentials.
func (r renewed) ClientHandshake(ctx context.Context, authority string, c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return credentials.NewTLS(r.now()).ClientHandshake(ctx, authority, c)
}

// ServerHandshake implements credentials.TransportCredentials.
func (r renewed) ServerHandshake(c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return credentials.NewTLS(r.now()).ServerHandshake(c)
}

// Info implements credentials.TransportCredentials.
func (r renewed) Info() credentials.ProtocolInfo { return credentials.NewTLS(r.now()).Info() }

// Clone implements credentials.TransportCredentials.
func (r renewed) Clone() credentials.TransportCredentials { return r }

// OverrideServerName implements credentials.TransportCredentials; each member is called by its own address.
func (renewed) OverrideServerName(string) error { return nil }
