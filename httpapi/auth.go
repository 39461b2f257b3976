// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/valyala/fasthttp"
	"golang.org/x/crypto/bcrypt"

	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/wire"
	"ferrite/internal/textfile"
)

// htpasswd knows the users of a file of "user:$2y$..." lines, bcrypt only. The file is read again when it changes.
type htpasswd struct {
	file   string
	log    *slog.Logger
	slots  chan struct{} // bounds bcrypt runs: each takes tens of milliseconds of a core
	secret [32]byte      // keys the hashes in the cache
	guess  *backoff
	turns  limits.Turns[netip.Addr]

	mu    sync.Mutex // guards the fields below
	stamp time.Time
	size  int64
	users map[string][]byte
	cost  int                   // highest of the users' hashes
	shut  bool                  // all sign-ins are refused, and that has been logged
	good  map[[32]byte]struct{} // cache of successful sign-ins
}

// maxRemembered bounds the cache of good sign-ins.
const maxRemembered = 1024

// nobody returns a dummy hash for unknown users, so that checking them takes as long as checking known ones. It has the cost of the file's
// hashes and matches no known password.
func nobody(cost int) []byte {
	const saltAndHash = 53
	return fmt.Appendf(nil, "$2a$%02d$%s", cost, strings.Repeat(".", saltAndHash))
}

func newHtpasswd(file string, log *slog.Logger) *htpasswd {
	h := &htpasswd{file: file, log: log, guess: newBackoff(), slots: make(chan struct{}, max(2, runtime.GOMAXPROCS(0)))}
	_, _ = rand.Read(h.secret[:]) // never fails (crypto/rand)
	return h
}

// usable returns an error at startup if no user could sign in.
func (h *htpasswd) usable() error {
	if _, _, err := textfile.ReadUsers(h.file); err != nil {
		return fmt.Errorf("htpasswd_file: %w", err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.loadLocked()
	return nil
}

// loadLocked reloads the file if it changed. An unreadable file blocks all sign-ins. Each change is logged once.
func (h *htpasswd) loadLocked() {
	info, err := os.Stat(h.file)
	if err != nil {
		h.close(err)
		return
	}
	if h.users != nil && info.ModTime().Equal(h.stamp) && info.Size() == h.size {
		return
	}
	text, err := textfile.Read(h.file)
	if err != nil {
		h.close(err)
		return
	}
	began := h.users == nil && !h.shut // the first load, which the operator sees at startup
	h.stamp, h.size, h.good, h.shut = info.ModTime(), info.Size(), map[[32]byte]struct{}{}, false
	users, remarks := textfile.Users(text)
	h.users, h.cost = map[string][]byte{}, textfile.MinCost
	for _, u := range users {
		h.users[u.Name], h.cost = []byte(u.Hash), max(h.cost, u.Cost)
	}
	if !began {
		textfile.Tell(h.log, "htpasswd_file", h.file, remarks)
	}
	switch {
	case began:
	case len(h.users) == 0:
		h.log.Warn("htpasswd_file has no user: nobody can sign in", "file", h.file)
	default:
		h.log.Info("users are read again", "file", h.file, "users", len(h.users))
	}
}

// close blocks all sign-ins while the file cannot be read.
func (h *htpasswd) close(err error) {
	h.users, h.good, h.stamp = nil, nil, time.Time{}
	if !h.shut {
		h.shut = true
		h.log.Warn("htpasswd_file cannot be read: nobody can sign in", "error", err)
	}
}

// from is check with a backoff per address. wait > 0 means that the address sent too many wrong passwords and this one was not checked.
// Cached sign-ins bypass the backoff. Checks from one address are serialized, so that each sees the earlier failures: many connections
// guess no faster than one, and do not delay other addresses.
func (h *htpasswd) from(a netip.Addr, user, password string) (ok bool, wait time.Duration) {
	if _, _, good := h.remembered(user, password); good {
		return true, 0
	}
	if wait := h.guess.wait(a); wait > 0 {
		return false, wait
	}
	leave, _ := h.turns.Enter(limits.AddressKey(a), 0)
	defer leave()
	if _, _, good := h.remembered(user, password); good {
		return true, 0
	}
	if wait := h.guess.wait(a); wait > 0 {
		return false, wait
	}
	if !h.check(user, password) {
		h.guess.failed(a)
		return false, 0
	}
	h.guess.succeeded(a)
	return true, 0
}

// remembered looks a sign-in up in the cache. An unknown user gets the dummy hash.
func (h *htpasswd) remembered(user, password string) (hash []byte, known, good bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.loadLocked()
	if hash, known = h.users[user]; !known {
		return nobody(h.cost), false, false
	}
	_, good = h.good[h.key(user, password, hash)]
	return hash, known, good
}

// knows reports whether the file has a user.
func (h *htpasswd) knows(user string) bool {
	_, known, _ := h.remembered(user, "")
	return known
}

// check reports whether the password is the user's. The comparison takes as long for unknown users as for known ones.
func (h *htpasswd) check(user, password string) bool {
	hash, known, good := h.remembered(user, password)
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
	if len(h.good) >= maxRemembered {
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

// credentials reads an Authorization header.
func credentials(header string) (user, password string, err error) {
	scheme, value, _ := strings.Cut(header, " ")
	if !strings.EqualFold(scheme, "basic") {
		return "", "", fmt.Errorf("Unsupported authorization type: %s", scheme) // for clients, as Ironic words it
	}
	raw, err := base64.StdEncoding.DecodeString(strings.TrimSpace(value))
	user, password, ok := strings.Cut(string(raw), ":")
	if err != nil || !ok {
		return "", "", errors.New("Could not decode authorization header") // for clients, as Ironic words it
	}
	return user, password, nil
}

// remote is the address that a request comes from.
func remote(ctx *fasthttp.RequestCtx) netip.Addr {
	a, _ := netip.AddrFromSlice(ctx.RemoteIP())
	return a
}

// signIn checks the credentials of a request and answers it when they are missing or wrong.
func (s *Server) signIn(r *request) (stop bool) {
	header := string(r.ctx.Request.Header.Peek("Authorization"))
	if header == "" {
		if user, ok := r.sessionUser(); ok {
			r.user, r.who = user, s.roles.of(user)
			r.header("Cache-Control", "private") // shared caches know Authorization, but not our cookie
			return false
		}
		return s.unauthorized(r, http.StatusUnauthorized, "Authorization required")
	}
	user, password, err := credentials(header)
	if err != nil {
		return s.unauthorized(r, http.StatusBadRequest, err.Error())
	}
	ok, wait := s.auth.from(remote(r.ctx), user, password)
	if wait > 0 {
		r.fail(&wire.Refusal{
			Status: http.StatusTooManyRequests, Form: wire.AppendAuth, Reason: limits.ReasonPassword, RetryAfter: int(wait.Seconds()) + 1,
			Text: "Too many wrong passwords from this address; wait as long as Retry-After says",
		})
		return true
	}
	if !ok {
		return s.unauthorized(r, http.StatusUnauthorized, "Incorrect username or password")
	}
	r.user, r.who = user, s.roles.of(user)
	return false
}

// unauthorized answers in form C.
func (s *Server) unauthorized(r *request, status int, text string) bool {
	if status == http.StatusUnauthorized {
		r.challenge(`Basic realm="Baremetal API"`)
	}
	r.json(status, wire.AppendAuth(r.buffer(), status, text))
	return true
}
