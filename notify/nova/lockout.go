// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"errors"
	"net/http"
	"sync"
	"time"

	"ferrite/openstack"
)

// Keystone locks an account after lockout_failure_attempts wrong passwords in a row, however far apart they are, and by default for half
// an hour. Tries during the lock do not prolong it, but the next few lock it again. So the pauses must outgrow the lock.
const (
	firstSignInPause   = time.Minute
	longestSignInPause = time.Hour
)

// lockout spaces the sign-ins that Keystone refuses. It is safe for concurrent use.
type lockout struct {
	mu      sync.Mutex
	refusal error // the last one
	until   time.Time
	pause   time.Duration // after that refusal; 0 = Nova has answered since
}

// check returns the last refusal while its pause lasts.
func (l *lockout) check() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Now().Before(l.until) {
		return l.refusal
	}
	return nil
}

// refused begins the next pause, and returns its length.
func (l *lockout) refused(refusal error) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now := time.Now(); !now.Before(l.until) { // concurrent requests share one sign-in
		l.pause = min(max(4*l.pause, firstSignInPause), longestSignInPause)
		l.refusal, l.until = refusal, now.Add(l.pause)
	}
	return l.pause
}

func (l *lockout) accepted() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pause = 0
}

// refusedByKeystone reports whether a request has failed for a wrong password or a locked account, which look the same.
func refusedByKeystone(err error) bool {
	e, ok := errors.AsType[*openstack.Error](errors.Unwrap(err))
	return ok && e.Service == "Keystone" && e.Status == http.StatusUnauthorized
}
