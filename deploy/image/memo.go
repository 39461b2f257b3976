// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

const (
	memoFresh = 30 * time.Second
	memoMax   = 256
)

// memo caches a server's responses, so that a thousand deployments of one image ask it once.
type memo[T any] struct {
	calls singleflight.Group
	mu    sync.Mutex
	known map[string]remembered[T]
}

type remembered[T any] struct {
	value T
	at    time.Time
}

// get returns a fresh answer. While the server is unreachable the last answer stands, so that cached images stay usable.
func (m *memo[T]) get(key string, ask func() (T, error)) (T, error) {
	answer, err, _ := m.calls.Do(key, func() (any, error) {
		m.mu.Lock()
		last, ok := m.known[key]
		m.mu.Unlock()
		if ok && time.Since(last.at) < memoFresh {
			return last.value, nil
		}
		value, err := ask()
		if ok && isTransient(err) {
			value, err = last.value, nil
		}
		if err == nil {
			m.put(key, value)
		}
		return value, err
	})
	value, _ := answer.(T)
	return value, err
}

func (m *memo[T]) put(key string, value T) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.known == nil {
		m.known = map[string]remembered[T]{}
	}
	maps.DeleteFunc(m.known, func(string, remembered[T]) bool { return len(m.known) >= memoMax })
	m.known[key] = remembered[T]{value, time.Now()}
}

// forget drops an answer that led to an error: the user may correct the file and try again at once.
func (m *memo[T]) forget(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.known, key)
}
