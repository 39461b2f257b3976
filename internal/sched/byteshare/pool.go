// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package byteshare

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// Pool hands out bytes. It must not be copied after its first use.
type Pool struct {
	Share int64

	mu       sync.Mutex // guards the fields below
	projects *semaphore.Weighted
	shares   map[string]*share
}

// share exists while it has callers.
type share struct {
	*semaphore.Weighted
	callers int
}

// Take waits until a project may hold size more bytes. A size above the share takes the whole share. Call release once.
func (p *Pool) Take(ctx context.Context, project string, size int64) (release func(), err error) {
	size = min(size, p.Share)
	own, all := p.join(project)
	if err := own.Acquire(ctx, size); err != nil {
		p.leave(project)
		return nil, err
	}
	common := size
	if project == "" {
		common = 0
	} else if err := all.Acquire(ctx, common); err != nil {
		own.Release(size)
		p.leave(project)
		return nil, err
	}
	return func() {
		all.Release(common)
		own.Release(size)
		p.leave(project)
	}, nil
}

func (p *Pool) join(project string) (own *share, all *semaphore.Weighted) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shares == nil {
		p.shares, p.projects = map[string]*share{}, semaphore.NewWeighted(2*p.Share)
	}
	if own = p.shares[project]; own == nil {
		own = &share{Weighted: semaphore.NewWeighted(p.Share)}
		p.shares[project] = own
	}
	own.callers++
	return own, p.projects
}

func (p *Pool) leave(project string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shares[project].callers--; p.shares[project].callers == 0 {
		delete(p.shares, project)
	}
}
