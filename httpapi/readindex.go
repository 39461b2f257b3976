// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"ferrite/node"
	"ferrite/persistence"
)

// HeaderStale in a request asks for an answer from the local replica at once, even when it cannot be confirmed; in a response it gives the
// seconds since the last contact with the leader (R4).
const HeaderStale = "Ferrite-Stale"

const (
	leaderLost = time.Second            // a request that accepts stale data does not wait for a leader that has been silent this long
	lastGlance = 100 * time.Millisecond // except for this grace period: this process may have been paused while the leader was up
	lookPause  = 50 * time.Millisecond  // between two quorum probes
)

// fresh waits until the local replica holds every write acknowledged before this request (R1, R2). A GET may skip the wait: at once if it
// asks for that, and when the leader has been silent for StaleAfter (R4).
func (s *Server) fresh(r *request) error {
	get := r.method() == http.MethodGet
	asked := get && len(r.ctx.Request.Header.PeekCanonical([]byte(HeaderStale))) > 0
	if get && s.out.lost(2*s.cfg.ReadWait) {
		if silent := s.silence(); silent > s.cfg.StaleAfter || asked && silent > leaderLost {
			r.stale(silent)
			return nil
		}
	}
	began := time.Now()
	err := s.confirm(asked)
	if err == nil {
		return nil
	}
	s.lookOut()
	took, silent := time.Since(began), s.silence()
	late := silent > s.cfg.StaleAfter && took < 2*s.cfg.ReadWait // a pause of this process also looks like silence
	if get && (late || asked) && !errors.Is(err, persistence.ErrClosed) {
		r.stale(max(silent, took))
		return nil
	}
	s.cfg.Logger.Debug("no read index", "request_id", r.id, "err", err)
	what := "The answer cannot be confirmed now: "
	if !get {
		what = "Nothing can be changed now: "
	}
	return &node.Error{Op: "read", Kind: node.Unavailable, Text: what + s.why(err, silent, get)}
}

// startTime is the usual upper bound of a startup.
const startTime = 5 * time.Second

// begun returns nil once the components that a request needs have started. It waits for a normal, short startup. A startup that waits for
// other conductors may take hours, and then begun fails at once.
func (s *Server) begun(t *route) error {
	if s.cfg.Waits == nil || t.always {
		return nil
	}
	reads := t.method == http.MethodGet && !t.asks && !t.local
	for ; ; time.Sleep(lookPause) {
		err := s.cfg.Waits(reads)
		if err == nil || time.Since(s.began) > startTime || s.life.Err() != nil {
			return err
		}
	}
}

// why returns the error text and advice for a failed read index.
func (s *Server) why(err error, silent time.Duration, get bool) string {
	within := "within " + s.cfg.ReadWait.String()
	switch {
	case errors.Is(err, persistence.ErrClosed):
		return "this conductor ends. Ask another one."
	case silent < leaderLost && !expired(err) && !errors.Is(err, persistence.ErrNoQuorum):
		return err.Error() + ". Try again."
	case silent < leaderLost:
		return "the leader of the log has not confirmed it " + within + ", or this conductor's copy is behind. Try again."
	}
	text := fmt.Sprintf("no leader of the log %s, the last one was heard %s ago: too few conductors are there, or this one is cut off from them. Try again, or ask another one", within, silent.Round(time.Second))
	if get {
		text += fmt.Sprintf("; the header \"%s: 1\" brings an answer that may be old", HeaderStale)
	}
	return text + "."
}

func expired(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// stale marks an answer as one that could not be confirmed.
func (r *request) stale(d time.Duration) {
	r.header(HeaderStale, strconv.Itoa(max(0, int(d/time.Second))))
}

// confirm runs a read index. A request that accepts stale data waits only while there is a leader.
func (s *Server) confirm(hasty bool) error {
	ctx := s.readWait.after(s.cfg.ReadWait)
	if hasty {
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(ctx)
		defer cancel()
		done := ctx.Done()
		go func() {
			for {
				select {
				case <-done:
					return
				case <-time.After(max(leaderLost-s.silence(), lastGlance)):
					if s.silence() >= leaderLost {
						cancel()
					}
				}
			}
		}()
	}
	_, err := s.cfg.Reader.ReadIndex(ctx)
	return err
}

// silence returns the time since the last contact with the leader. The replica may lack writes from that period.
func (s *Server) silence() time.Duration {
	heard := s.cfg.Reader.LeaderContact()
	if heard.IsZero() { // no contact yet; a server is created when its log has a leader
		heard = s.began
	}
	return time.Since(heard)
}

// lookout probes for a lost quorum, so that each read need not wait for it separately.
type lookout struct {
	at    atomic.Bool               // a probe loop is running
	blind atomic.Pointer[time.Time] // when the last probe failed; nil = none did
}

// lost reports whether a quorum probe failed within the given time.
func (l *lookout) lost(moment time.Duration) bool {
	at := l.blind.Load()
	return at != nil && time.Since(*at) < moment
}

// lookOut starts probing until the quorum returns or the server shuts down.
func (s *Server) lookOut() {
	if s.life.Err() != nil || !s.out.at.CompareAndSwap(false, true) {
		return
	}
	go func() {
		defer s.out.at.Store(false)
		for s.life.Err() == nil {
			began := time.Now()
			ctx, cancel := context.WithTimeout(s.life, s.cfg.ReadWait)
			_, err := s.cfg.Reader.ReadIndex(ctx)
			cancel()
			if err == nil {
				s.out.blind.Store(nil)
				return
			}
			if now := time.Now(); now.Sub(began) < 2*s.cfg.ReadWait { // else the process was paused, and the probe proves nothing
				s.out.blind.Store(&now)
			}
			select {
			case <-s.life.Done():
			case <-time.After(lookPause):
			}
		}
	}()
}

// sharedTimeout gives requests that arrive at about the same time one context, because a timer costs more than most read indexes.
type sharedTimeout struct{ current atomic.Pointer[timeout] }

type timeout struct {
	ctx    context.Context
	cancel context.CancelFunc // not needed: the deadline releases the context
	until  time.Time          // later requests need a new one
}

// after returns a context that ends in d, or up to a tenth later: each expiry wakes an idle process. d must be the same in all calls.
func (s *sharedTimeout) after(d time.Duration) context.Context {
	t := s.current.Load()
	if t == nil || time.Until(t.until) < 0 {
		t = &timeout{until: time.Now().Add(d / 10)}
		t.ctx, t.cancel = context.WithDeadline(context.Background(), t.until.Add(d))
		s.current.Store(t)
	}
	return t.ctx
}
