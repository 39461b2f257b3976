// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/jobs"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/internal/listcache"
	"ferrite/httpapi/internal/nodefields"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/httpapi/internal/replica"
	"ferrite/httpapi/internal/router"
	"ferrite/httpapi/internal/watch"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Server is the API of one conductor.
type Server struct {
	cfg      Config
	kinds    []kind // resources that are served
	router   *router.Tree[route]
	openAPI  func() ([]byte, error)
	auth     *auth.Strategy
	blind    auth.BlindAccounts
	policy   atomic.Pointer[policy.Policy]
	metrics  fasthttp.RequestHandler // nil = none
	requests sync.Pool               // *request
	markers  listcache.Markers
	repeats  limits.Turns[string] // by the ID of a receipt
	gate     *limits.Gate
	quota    *quota.Quota
	site     *ops.Site
	jobs     *jobs.Service
	began    time.Time
	replica  *replica.Checker
	life     context.Context // ends with Shutdown
	end      context.CancelFunc

	ownerOf func(*node.Node) string // Members.OwnerOf, bound once
	encoded listcache.Nodes
	tags    listcache.Tags
	indexes *listcache.Indexes
	watches *watch.Hub

	networkTraits inventory.NetworkTraits

	leaving atomic.Bool // responses ask clients to close their connections
}

// New makes a server; it answers once Serve is called. An error names the invalid setting.
func New(cfg Config) (*Server, error) {
	if cfg.Commands == nil || cfg.Store == nil || cfg.Hardware == nil || cfg.Members == nil {
		return nil, errors.New("httpapi: Commands, Store, Hardware and Members are needed, one of them is nil")
	}
	s := &Server{cfg: cfg.withDefaults(), began: time.Now()}
	s.life, s.end = context.WithCancel(context.Background())
	s.ownerOf, s.indexes = cfg.Members.OwnerOf, listcache.NewIndexes(cfg.Store.Nodes, cfg.Store)
	s.cfg.Lookups = nodefields.NewLookups(cfg.Lookups, cfg.Store, cfg.Hardware.Drivers, cfg.Baselines)
	s.quota = quota.New(cfg.Store, s.cfg.Guards.ProjectStorage)
	s.kinds = nodesKinds
	if cfg.Resources != nil {
		s.kinds = slices.Concat(nodesKinds, freeKinds)
	}
	s.router = newRouter(s.routes())
	s.openAPI = sync.OnceValues(s.openAPIDocument)
	err := s.UsePolicyFiles(cfg.PolicyFiles)
	if err != nil {
		return nil, err
	}
	if s.gate, err = limits.NewGate(cfg.Limits, cfg.TLS, s.cfg.Logger, s.Handler); err != nil {
		return nil, err
	}
	s.encoded.Placement, s.encoded.MaxBytes = cfg.Placement, func() int64 { return s.gate.Limits().CachedBytes }
	s.replica = &replica.Checker{Log: cfg.Store, Wait: s.cfg.ReadWait, StaleAfter: s.cfg.StaleAfter, Started: s.began, Life: s.life, Logger: s.cfg.Logger, FullDisks: cfg.FullDisks}
	s.site = s.newSite()
	s.watches = watch.NewHub(s.life, watch.Config{Changes: cfg.Store, Position: s.position, OwnerOf: s.ownerOf, Limits: s.gate.Limits, Logger: s.cfg.Logger})
	s.requests.New = func() any { return &request{s: s} }
	if s.auth, err = s.strategy(); err != nil {
		return nil, err
	}
	s.jobs = s.newJobs()
	if cfg.NetworkTraits != "" {
		if s.networkTraits, err = ReadNetworkTraits(cfg.NetworkTraits); err != nil {
			return nil, fmt.Errorf("trait_based_networking_config_file: %w", err)
		}
	}
	if err := CheckPlace(cfg.Place); err != nil {
		return nil, err
	}
	if cfg.Metrics != nil {
		s.metrics = fasthttpadaptor.NewFastHTTPHandler(cfg.Metrics)
	}
	return s, nil
}

// Serve answers on ln until Shutdown; then it returns nil. After Shutdown it serves nothing.
func (s *Server) Serve(ln net.Listener) error { return s.gate.Serve(ln) }

// Leave makes every response close its connection, so that no client sends a request on a keep-alive connection just as Shutdown closes it.
// Requests are still served.
func (s *Server) Leave() { s.leaving.Store(true) }

// Shutdown takes no new connections and waits for requests under way, at most until ctx ends.
func (s *Server) Shutdown(ctx context.Context) error {
	s.end()
	if s.auth.Close != nil {
		defer s.auth.Close()
	}
	defer s.encoded.Clear()
	defer s.indexes.Clear()
	return s.gate.Shutdown(ctx)
}
