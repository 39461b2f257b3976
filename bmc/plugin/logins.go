// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/lockout"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

var (
	loginPolicy = lockout.Policy{BackOff: 5 * time.Minute, Rest: 4 * time.Hour}

	errOtherLogins = errors.New("the device has refused other logins lately, and one more refusal could lock its accounts")
)

// logins applies package lockout to the devices of one program.
type logins struct {
	mu      sync.Mutex // guards below, and each login
	known   table[login]
	watched map[string]map[key]int // by device and login: the nodes in the power sync that have logged in there (A6)
}

// login is what is known of one user and password at one device.
type login struct {
	tried   bool          // by this conductor, so the nodes' records no longer count
	refusal *node.Refusal // nil = none since it was accepted
	request any           // that has caused the refusal
	shared  *lockout.Shared
}

func (m *machine) loginKey() key { return keyOf(m.endpoint(), m.Username, m.Password) }

func (l login) works() bool { return l.tried && l.refusal == nil }

func (l login) budget() (b lockout.Budget) {
	if l.refusal != nil {
		b.Spend(l.refusal.At.UnixNano(), l.refusal.Times)
	}
	return b
}

// recall takes over the refusal in a node's record, so that a restart keeps the pause.
func (all *logins) recall(m *machine, recorded *node.Refusal) {
	if recorded == nil {
		return
	}
	all.mu.Lock()
	defer all.mu.Unlock()

	l := all.known[m.loginKey()]
	isNewer := l.refusal == nil || recorded.At.After(l.refusal.At)
	if !l.tried && isNewer {
		all.known.put(m.loginKey(), login{refusal: recorded})
	}
}

// watch counts the nodes of a login. One that no node uses any more does not hold up its correction.
func (all *logins) watch(m *machine, change int) {
	all.mu.Lock()
	defer all.mu.Unlock()
	nodes := all.watched[m.endpoint()]
	if nodes == nil {
		nodes = map[key]int{}
		all.watched[m.endpoint()] = nodes
	}

	nodes[m.loginKey()] += change
	if nodes[m.loginKey()] == 0 {
		delete(nodes, m.loginKey())
	}
	if len(nodes) == 0 {
		delete(all.watched, m.endpoint())
	}
}

// forbid returns why a call must not try its login; nil = it may.
func (all *logins) forbid(q request) *bmc.Error {
	all.mu.Lock()
	defer all.mu.Unlock()
	l, now := all.known[q.loginKey()], time.Now()

	if l.refusal != nil && now.Before(l.refusal.Until) {
		budget := l.budget()
		isAnswered := l.shared.Answers(q.System, q.asker, now.Sub(l.refusal.At))
		if !isAnswered && budget.MayRetry(now.UnixNano(), q.asker, l.request, q.Call == callBoot) {
			return nil
		}
		cause := fmt.Errorf("%w. It is tried again at %s, or at once for a power command or a changed login",
			bmc.ErrLogin, clockTime(l.refusal.Until))
		return &bmc.Error{Err: cause, Auth: true, Unasked: true, Refused: l.refusal}
	}

	if l.works() || q.asker != nil {
		return nil
	}
	var device lockout.Budget
	for other := range all.watched[q.endpoint()] {
		device.Merge(all.known[other].budget())
	}
	if device.Spent(now.UnixNano()) {
		return &bmc.Error{Err: errOtherLogins, Unasked: true, Cause: health.RefusesLogin}
	}
	return nil
}

// works reports whether the machine's login has been accepted, and not refused since.
func (all *logins) works(m *machine) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.known[m.loginKey()].works()
}

// note learns from an answer, and returns the refusal if it is one.
func (all *logins) note(q request, result failure) *node.Refusal {
	if result != "" && result != badLogin {
		return nil
	}
	all.mu.Lock()
	defer all.mu.Unlock()

	l := login{tried: true}
	if result == badLogin {
		l.refusal = loginPolicy.Refuse(all.known[q.loginKey()].refusal, time.Now(), lockout.Ordinary)
	}
	if result == badLogin && q.asker != nil {
		l.request, l.shared = q.asker, &lockout.Shared{}
		l.shared.Answers(q.System, q.asker, 0)
	}
	all.known.put(q.loginKey(), l)
	return l.refusal
}

func clockTime(t time.Time) string { return t.UTC().Format(time.TimeOnly + "Z") }
