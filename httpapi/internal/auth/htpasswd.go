// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"

	"golang.org/x/crypto/bcrypt"

	"ferrite/httpapi/internal/limits"
	"ferrite/internal/text/textfile"
)

// htpasswd knows the users of a file of "user:$2y$..." lines, bcrypt only. The file is read again when it changes.
type htpasswd struct {
	file    string
	log     *slog.Logger
	slots   chan struct{} // bounds bcrypt runs: each takes tens of milliseconds of a core
	secret  [32]byte      // keys the hashes in the cache
	backoff *backoff
	turns   limits.Turns[netip.Addr]

	mu      sync.Mutex // guards the fields below
	looked  time.Time  // when has began its last look at the file
	stamp   time.Time
	size    int64
	users   map[string][]byte
	cost    int                   // highest of the users' hashes
	blocked bool                  // all sign-ins are refused, and that has been logged
	good    map[[32]byte]struct{} // cache of successful sign-ins
}

// maxCached bounds the cache of good sign-ins.
const maxCached = 1024

// dummyHash returns a dummy hash for unknown users, so that checking them takes as long as checking known ones. It has the cost of the file's
// hashes and matches no known password.
func dummyHash(cost int) []byte {
	const saltAndHash = 53
	return fmt.Appendf(nil, "$2a$%02d$%s", cost, strings.Repeat(".", saltAndHash))
}

func newHtpasswd(file string, log *slog.Logger) *htpasswd {
	h := &htpasswd{file: file, log: log, backoff: newBackoff(), slots: make(chan struct{}, max(2, runtime.GOMAXPROCS(0)))}
	_, _ = rand.Read(h.secret[:]) // never fails (crypto/rand)
	return h
}

// loadLocked reloads the file if it changed. An unreadable file blocks all sign-ins. Each change is logged once.
func (h *htpasswd) loadLocked() {
	info, err := os.Stat(h.file)
	if err != nil {
		h.block(err)
		return
	}
	if h.users != nil && info.ModTime().Equal(h.stamp) && info.Size() == h.size {
		return
	}
	text, err := textfile.Read(h.file)
	if err != nil {
		h.block(err)
		return
	}
	first := h.users == nil && !h.blocked // the first load, which the operator sees at startup
	h.stamp, h.size, h.good, h.blocked = info.ModTime(), info.Size(), map[[32]byte]struct{}{}, false
	users, remarks := textfile.Users(text)
	h.users, h.cost = map[string][]byte{}, textfile.MinCost
	for _, u := range users {
		h.users[u.Name], h.cost = []byte(u.Hash), max(h.cost, u.Cost)
	}
	if !first {
		textfile.Tell(h.log, "htpasswd_file", h.file, remarks)
	}
	switch {
	case first:
	case len(h.users) == 0:
		h.log.Warn("htpasswd_file has no user: nobody can sign in", "file", h.file)
	default:
		h.log.Info("users are read again", "file", h.file, "users", len(h.users))
	}
}

// block refuses all sign-ins while the file cannot be read.
func (h *htpasswd) block(err error) {
	h.users, h.good, h.stamp = nil, nil, time.Time{}
	if !h.blocked {
		h.blocked = true
		h.log.Warn("htpasswd_file cannot be read: nobody can sign in", "error", err)
	}
}

// checkFrom is check with a backoff per address. wait > 0 means that the address sent too many wrong passwords and this one was not checked.
// Cached sign-ins bypass the backoff. Checks from one address are serialized, so that each sees the earlier failures: many connections
// guess no faster than one, and do not delay other addresses.
func (h *htpasswd) checkFrom(a netip.Addr, user, password string) (ok bool, wait time.Duration) {
	if _, _, good := h.lookup(user, password); good {
		return true, 0
	}
	if wait := h.backoff.wait(a); wait > 0 {
		return false, wait
	}
	leave, _ := h.turns.Enter(limits.AddressKey(a), 0)
	defer leave()
	if _, _, good := h.lookup(user, password); good {
		return true, 0
	}
	if wait := h.backoff.wait(a); wait > 0 {
		return false, wait
	}
	if !h.check(user, password) {
		h.backoff.failed(a)
		return false, 0
	}
	h.backoff.succeeded(a)
	return true, 0
}

// lookup finds a user, and a sign-in in the cache. An unknown user gets the dummy hash.
func (h *htpasswd) lookup(user, password string) (hash []byte, known, good bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.loadLocked()
	if hash, known = h.users[user]; !known {
		return dummyHash(h.cost), false, false
	}
	_, good = h.good[h.key(user, password, hash)]
	return hash, known, good
}

// has reports whether the file has a user, and whether it has any. Requests that have waited together share one look at the file.
func (h *htpasswd) has(user string, arrived time.Time) (known, usable bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.looked.After(arrived) {
		h.looked = time.Now()
		h.loadLocked()
	}
	_, known = h.users[user]
	return known, len(h.users) > 0
}

// all returns the hashes by user. The caller must not change them; a reload makes a new map.
func (h *htpasswd) all() map[string][]byte {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.loadLocked()
	return h.users
}

// lacks reports whether a user is known to be missing. A file that cannot be used says nothing.
func (h *htpasswd) lacks(user string) bool {
	known, usable := h.has(user, time.Now())
	return usable && !known
}

// check reports whether the password is the user's. The comparison takes as long for unknown users as for known ones.
func (h *htpasswd) check(user, password string) bool {
	hash, known, good := h.lookup(user, password)
	if good {
		return true
	}
	key := h.key(user, password, hash)
	h.slots <- struct{}{}
	err := bcrypt.CompareHashAndPassword(hash, []byte(password))
	<-h.slots
	if err != nil || !known {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.good) >= maxCached {
		clear(h.good)
	}
	if h.good != nil {
		h.good[key] = struct{}{}
	}
	return true
}

// key returns the cache key of a user, password and hash. It reveals nothing without the process's secret.
func (h *htpasswd) key(user, password string, hash []byte) (out [32]byte) {
	m := hmac.New(sha256.New, h.secret[:])
	for _, part := range []string{user, password, string(hash)} {
		m.Write([]byte(part))
		m.Write([]byte{0})
	}
	m.Sum(out[:0])
	return out
}
