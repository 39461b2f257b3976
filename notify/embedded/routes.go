// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package embedded

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"slices"

	"github.com/nats-io/nats-server/v2/server"
)

// clusterName is the NATS cluster name of the embedded servers.
const clusterName = "ferrite"

// routed makes the options of a server that takes routes.
func routed(o *server.Options, cfg Config) error {
	host, port, err := address(cfg.Cluster)
	if err != nil {
		return err
	}
	port = cmp.Or(port, server.RANDOM_PORT)
	o.Cluster = server.ClusterOpts{Name: clusterName, Host: host, Port: port, Username: clusterName, Password: cfg.Secret, NoAdvertise: true, ConnectRetries: 1000}
	if cfg.TLS != nil {
		o.Cluster.TLSConfig, o.Cluster.TLSTimeout = cfg.TLS, 2
	}
	return nil
}

// ClusterAddr is where other servers route to, "" = nowhere.
func (s *Server) ClusterAddr() string {
	a := s.nats.ClusterAddr()
	if a == nil {
		return ""
	}
	return a.String()
}

// Routes makes these servers (host:port) the ones that this one routes to; routes to others end by themselves.
func (s *Server) Routes(to []string) error {
	if s.user == "" {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	slices.Sort(to)
	s.to = slices.Clone(to)
	return s.route()
}

// HasRoute reports whether the server of that name is connected to this one.
func (s *Server) HasRoute(name string) bool {
	all, err := s.nats.Routez(nil)
	return err == nil && slices.ContainsFunc(all.Routes, func(r *server.RouteInfo) bool { return r.RemoteName == name })
}

// SetSecrets sets the secret that this server presents to its peers; it accepts that one and those in also. Routes reconnect when
// secret changes, so for a moment messages do not reach the other servers.
func (s *Server) SetSecrets(secret string, also ...string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.auth == nil || !s.auth.set(secret, also...) {
		return nil
	}
	return s.route()
}

// route makes the routes to s.to.
func (s *Server) route() error {
	to := s.to
	next := s.opts.Clone()
	next.Routes = nil
	for _, at := range to {
		host, port, err := net.SplitHostPort(at)
		if err != nil {
			return fmt.Errorf("a route to %q: %w", at, err)
		}
		next.Routes = append(next.Routes, &url.URL{Scheme: "nats-route", Host: net.JoinHostPort(host, port), User: url.UserPassword(s.user, s.auth.first())})
	}
	if err := s.nats.ReloadOptions(next); err != nil { // it keeps the randomly chosen ports
		return fmt.Errorf("the routes to %v: %w", to, err)
	}
	return nil
}

// SetTLS sets the TLS configuration of new routes. Existing routes are unchanged.
func (s *Server) SetTLS(t *tls.Config) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.opts.Cluster.TLSConfig = t
	return s.route()
}
