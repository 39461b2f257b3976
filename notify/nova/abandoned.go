// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"ferrite/internal/openstack"
)

// repeatAfter is how long Nova may go on with a request that has timed out, and so overwrite a newer update.
const repeatAfter = 3 * time.Minute

// abandoned remembers the nodes of such requests. It is safe for concurrent use.
type abandoned struct {
	mu sync.Mutex
	at map[string]time.Time // of the last timeout, by the node's UUID
}

func (a *abandoned) note(batch []waiting) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.at == nil {
		a.at = map[string]time.Time{}
	}
	for _, w := range batch {
		a.at[w.node] = time.Now()
	}
}

// requeue moves the nodes whose time has come into the backlog. After an error, it keeps them.
func (a *abandoned) requeue(ctx context.Context, backlog Backlog) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	var due []string
	for uuid, at := range a.at {
		if time.Since(at) >= repeatAfter {
			due = append(due, uuid)
		}
	}
	if len(due) == 0 {
		return nil
	}

	if err := backlog.Add(ctx, due); err != nil {
		return err
	}
	for _, uuid := range due {
		delete(a.at, uuid)
	}
	return nil
}

// timedOut reports whether we or a proxy have stopped waiting for an answer.
func timedOut(err error) bool {
	var late interface{ Timeout() bool }
	if errors.As(err, &late) {
		return late.Timeout()
	}
	return openstack.Status(err) == http.StatusGatewayTimeout
}
