// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/tls"
	"net"
	"sync/atomic"

	"ferrite/httpapi"
	"ferrite/httpapi/bulk"
	"ferrite/httpapi/policy"
	"ferrite/notify"
)

// A Conductor holds its two largest parts by interfaces. A package that names a type compiles all generic code that
// the type's fields and methods lead to, also the private ones, and these two lead to several seconds of it.

// apiServer is what a conductor needs of an [httpapi.Server].
type apiServer interface {
	bulk.Sender
	Serve(net.Listener) error
	Update(httpapi.Limits) error
	UsePolicyFiles(policy.Files) error
	PolicyFiles() policy.Files
	Leave()
	Shutdown(context.Context) error

	KeepTokens(context.Context) error
	KeepPeople(context.Context) error
	ExpireReceipts(context.Context) error
	ReportUserFiles(context.Context) error
	UserFiles() []httpapi.UserFile

	Stats() httpapi.Stats
	UnconfirmedTokens() int
}

// natsServer is what a conductor needs of the server of package embedded.
type natsServer interface {
	notify.Local
	ClientURL() string

	ClusterAddr() string
	Routes(to []string) error
	HasRoute(name string) bool
	SetSecrets(secret string, also ...string) error
	SetTLS(*tls.Config) error
}

// front holds the API server.
type front struct{ server atomic.Value }

// Load returns nil until the server has been made.
func (f *front) Load() apiServer {
	s, _ := f.server.Load().(apiServer)
	return s
}

func (f *front) Store(s apiServer) { f.server.Store(s) }
