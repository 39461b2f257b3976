// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package look

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"ferrite/bmc/internal/controller"
	"ferrite/bmc/redfish/resource"
)

type object = resource.Object

// errStopped ends a scout.
var errStopped = errors.New("nothing more is read ahead")

// Look holds the answers of one BMC.
type Look struct {
	places   chan struct{} // for requests in flight; the others wait here, and not before other callers in the BMC's queue
	budget   atomic.Int64  // bytes of answers that it still takes
	troubled atomic.Bool   // a request has failed in a way that may pass
	plain    atomic.Bool   // $expand is not used

	mu      sync.Mutex
	answers map[key]*answer
}

type key struct {
	path     string
	allPages bool
}

type answer struct {
	done  chan struct{} // closed when the rest is set
	value object
	err   error
}

// New returns a look that takes answers of some bytes in all.
func New(bytes int) *Look {
	l := &Look{places: make(chan struct{}, controller.PerSystem), answers: map[key]*answer{}}
	l.budget.Store(int64(bytes))
	return l
}

// read returns a copy of the answer for a key. If there is none yet, it asks the BMC, provided that this is still wanted by its turn.
func (l *Look) read(s *Source, k key, wanted func() bool) (object, error) {
	a, _ := l.find(k, false)
	if a == nil {
		select {
		case l.places <- struct{}{}:
		case <-s.Context.Done():
			return nil, context.Cause(s.Context)
		}
		var isNew bool
		if a, isNew = l.find(k, wanted()); isNew {
			l.fetch(s, k, a)
		}
		<-l.places
	}
	if a == nil {
		return nil, errStopped
	}

	select {
	case <-a.done:
		return a.value.Clone(), a.err
	case <-s.Context.Done():
		return nil, context.Cause(s.Context)
	}
}

func (l *Look) find(k key, add bool) (a *answer, isNew bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if a = l.answers[k]; a != nil || !add {
		return a, false
	}
	a = &answer{done: make(chan struct{})}
	l.answers[k] = a
	return a, true
}

// fetch shares a failure that may pass only with those who are waiting for it.
func (l *Look) fetch(s *Source, k key, a *answer) {
	defer close(a.done)
	read := s.Get
	if k.allPages {
		read = s.AllPages
	}
	before := int(l.budget.Load())
	left := before
	a.value, a.err = read(k.path, &left)
	l.budget.Add(int64(left - before))

	switch {
	case a.err == nil && isExpanded(k.path):
		l.keepParts(a.value)
	case a.err != nil && !s.IsFinal(a.err):
		l.troubled.Store(true)
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.answers, k)
	}
}

// keepParts takes the members and drives of an expanded resource for answers. One without an Id is only a link.
func (l *Look) keepParts(whole object) {
	for _, part := range append(whole.Objects("Members"), whole.Objects("Drives")...) {
		if !part.Has("Id") || part.IsError() {
			continue
		}
		if a, isNew := l.find(key{path: part.Link()}, true); isNew {
			a.value = part
			close(a.done)
		}
	}
}
