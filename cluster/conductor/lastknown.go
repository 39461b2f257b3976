// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"sync"
	"time"
)

// lastKnown reads a figure whose source may wait for the disk. The zero value is ready for use.
type lastKnown[T any] struct {
	mu      sync.Mutex // guards the fields below
	value   T
	reading chan struct{} // is closed when the running read has ended; nil = none runs
}

// figureWait is how long a scrape waits for such a figure.
const figureWait = 500 * time.Millisecond

// get returns what read returns, or the previous value if that takes too long. Only one read runs at a time.
func (l *lastKnown[T]) get(read func() T) T {
	select {
	case <-l.refresh(read):
	case <-time.After(figureWait):
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.value
}

func (l *lastKnown[T]) refresh(read func() T) <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reading == nil {
		l.reading = make(chan struct{})
		go func() {
			value := read()
			l.mu.Lock()
			defer l.mu.Unlock()
			close(l.reading)
			l.value, l.reading = value, nil
		}()
	}
	return l.reading
}
