// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import "time"

// learn notes what an outcome shows of its system.
func (q *Queue) learn(p Place, o Outcome) {
	s := p.system
	if o == Answered || o == Refused {
		s.hangs = false
	}
	if !p.began.IsZero() {
		s.used = time.Now()
		took := s.used.Sub(p.began)
		s.hangs = s.hangs || o == Failed && took >= hangTime
		if o == Answered {
			s.took = took
		}
		if o == Answered && p.request.Reading {
			s.reading = Request{Reading: true, Password: p.request.Password}
		}
		q.tidy(s.used)
	}

	if !s.exists && (o == Answered || s.hangs) {
		s.exists = true
		q.proven++
	}
}

// tidy forgets the systems that are no longer asked for.
func (q *Queue) tidy(now time.Time) {
	if now.Sub(q.tidied) < time.Minute {
		return
	}
	q.tidied = now
	q.proven = 0
	for name, s := range q.systems {
		if s.users == 0 && now.Sub(s.used) > forgetTime {
			delete(q.systems, name)
		} else if s.exists {
			q.proven++
		}
	}
}

// Load returns how long a shared controller needs to read each sound system once, and how many systems hang.
func (q *Queue) Load() (round time.Duration, hung int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.shared() {
		return 0, 0
	}
	for _, s := range q.systems {
		switch {
		case s.hangs:
			hung++
		case s.reading.Reading && q.single:
			round += s.took
		case s.reading.Reading:
			round += s.took / time.Duration(q.width(s.reading)-1)
		}
	}
	return round, hung
}
