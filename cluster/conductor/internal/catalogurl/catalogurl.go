// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package catalogurl follows the API's own URL in Keystone's catalog, so that no machine that boots has to wait for Keystone.
package catalogurl

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"ferrite/internal/openstack"
	"ferrite/internal/sched/ctxtime"
)

const (
	interval   = time.Minute
	retryPause = 5 * time.Second // while no URL is known
)

// Config holds the settings of the lookup.
type Config struct {
	Account   openstack.Account `section:"service_catalog"`
	Preferred bool              `setting:"prefer_catalog_url"`
}

// Follower knows the last URL that the catalog has shown. Its methods are safe for concurrent use.
type Follower struct {
	account openstack.Account
	log     *slog.Logger
	tried   chan struct{} // closed after the first lookup

	mu  sync.Mutex
	url string
	err error // of the last lookup
}

// New returns a follower that contacts nothing until Run is called.
func New(account openstack.Account, log *slog.Logger) *Follower {
	return &Follower{account: account, log: log, tried: make(chan struct{})}
}

// Run repeats the lookup until ctx ends.
func (f *Follower) Run(ctx context.Context) error {
	pause := f.refresh(ctx)
	close(f.tried)

	for ctxtime.Sleep(ctx, pause) {
		pause = f.refresh(ctx)
	}
	return nil
}

// URL waits only for the first lookup. It fails as long as none has succeeded.
func (f *Follower) URL(ctx context.Context) (string, error) {
	select {
	case <-f.tried:
	case <-ctx.Done():
		return "", ctx.Err()
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.url == "" {
		return "", f.err
	}
	return f.url, nil
}

// refresh looks once, and returns the time until the next lookup.
func (f *Follower) refresh(ctx context.Context) time.Duration {
	url, err := f.lookUp(ctx)

	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case err == nil && url != f.url:
		f.url = url
		f.log.Info("agents get the API's URL from Keystone's catalog", "url", url)
	case err != nil && f.err == nil && ctx.Err() == nil:
		f.log.Warn("the API's URL for agents cannot be looked up: correct [service_catalog], or set agent_api_url", "error", err)
	}
	f.err = err

	if f.url == "" && openstack.Temporary(err) {
		return retryPause
	}
	return interval
}

// lookUp signs in anew, because a client keeps its catalog for as long as its token lives.
func (f *Follower) lookUp(ctx context.Context) (string, error) {
	service, err := openstack.New(openstack.BareMetal, f.account)
	if err != nil {
		return "", err
	}
	defer service.Close()

	return service.Endpoint(ctx)
}
