// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"maps"
	"slices"
	"sync"
	"time"

	"ferrite/node"
)

// lossMemory is how long a conductor that does not return is remembered.
const lossMemory = 24 * time.Hour

// losses has the conductors that this one has seen go.
type losses struct {
	mu    sync.Mutex // guards the fields below
	alive []node.Owner
	at    map[string]time.Time // by name
}

// note takes the conductors that are alive, and reports whether one has gone or restarted since the last call.
func (l *losses) note(alive []node.Owner, now time.Time) (hasLost bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.at == nil {
		l.at = map[string]time.Time{}
	}
	for _, o := range l.alive {
		if !slices.Contains(alive, o) {
			l.at[o.Name], hasLost = now, true
		}
	}
	l.alive = alive
	for _, o := range alive {
		delete(l.at, o.Name)
	}
	maps.DeleteFunc(l.at, func(_ string, at time.Time) bool { return now.Sub(at) > lossMemory })
	return hasLost
}

// during is node.Facts.LostConductors.
func (l *losses) during(n *node.Node) (names []string) {
	if n == nil || n.Paused == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, at := range l.at {
		if at.After(n.Paused.Since) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
