// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"sync/atomic"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/persistence"
)

// HeaderStale is the header by which a request accepts a stale answer, and an answer gives its age in seconds.
const HeaderStale = "Ferrite-Stale"

const (
	leaderLost  = time.Second            // a request that accepts stale data does not wait for a leader that has been silent this long
	leaderGrace = 100 * time.Millisecond // except for this grace period: this process may have been paused while the leader was up
	probePause  = 50 * time.Millisecond  // between two quorum probes
)

// Log is what a Checker asks of the store.
type Log interface {
	ReadIndex(ctx context.Context) (node.Rev, error)
	LeaderContact() time.Time
}

// Checker confirms that the replica is fresh.
type Checker struct {
	Log        Log
	Wait       time.Duration   // how long a read index may take
	StaleAfter time.Duration   // reads are served stale once the leader has been silent this long
	Started    time.Time       // stands in for the last contact until there is one
	Life       context.Context // ends the probes for a quorum
	Logger     *slog.Logger
	FullDisks  func() []string // names the conductors whose disks leave the log without a majority; may be nil

	timeout     sharedTimeout
	probing     atomic.Bool               // a probe loop is running
	probeFailed atomic.Pointer[time.Time] // when the last probe failed; nil = none did
}

// Confirm waits until the local replica holds every write acknowledged before this request (R1, R2). A GET may skip the wait: at once if it
// asks for that, and when the leader has been silent for StaleAfter (R4). It then gets the value of HeaderStale for its answer.
func (c *Checker) Confirm(requestID string, get, asked bool) (stale string, err error) {
	asked = asked && get
	if failed := c.probeFailed.Load(); get && failed != nil && time.Since(*failed) < 2*c.Wait {
		if silent := c.Silence(); silent > c.StaleAfter || asked && silent > leaderLost {
			return seconds(silent), nil
		}
	}
	began := time.Now()
	if err = c.readIndex(asked); err == nil {
		return "", nil
	}
	c.startProbing()
	took, silent := time.Since(began), c.Silence()
	late := silent > c.StaleAfter && took < 2*c.Wait // a pause of this process also looks like silence
	if get && (late || asked) && !errors.Is(err, persistence.ErrClosed) {
		return seconds(max(silent, took)), nil
	}
	c.Logger.Debug("no read index", "request_id", requestID, "err", err)
	what := "The answer cannot be confirmed now: "
	if !get {
		what = "Nothing can be changed now: "
	}
	return "", &node.Error{Op: "read", Kind: node.Unavailable, Outcome: node.NotDone, Text: what + c.explain(err, silent, get)}
}

// explain returns the error text and advice for a failed read index.
func (c *Checker) explain(err error, silent time.Duration, get bool) string {
	within := "within " + c.Wait.String()
	switch {
	case errors.Is(err, persistence.ErrClosed):
		return "this conductor ends. Ask another one."
	case silent < leaderLost && !expired(err) && !errors.Is(err, persistence.ErrNoQuorum):
		return err.Error() + ". Try again."
	case silent < leaderLost:
		return "the leader of the log has not confirmed it " + within + ", or this conductor's copy is behind. Try again."
	}
	text := fmt.Sprintf("no leader of the log %s, the last one was heard %s ago: too few conductors are there, or this one is cut off from them. Try again, or ask another one", within, silent.Round(time.Second))
	if c.FullDisks != nil {
		if full := c.FullDisks(); len(full) > 0 {
			text = "the log has no leader, because the disk is full on " + prose.And(full) + ". Free some space there"
		}
	}
	if get {
		text += fmt.Sprintf("; the header \"%s: 1\" brings an answer that may be old", HeaderStale)
	}
	return text + "."
}

func expired(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

func seconds(d time.Duration) string { return strconv.Itoa(max(0, int(d/time.Second))) }

// readIndex runs a read index. A request that accepts stale data waits only while there is a leader.
func (c *Checker) readIndex(acceptsStale bool) error {
	ctx := c.timeout.after(c.Wait)
	if acceptsStale {
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(ctx)
		defer cancel()
		done := ctx.Done()
		go func() {
			for {
				select {
				case <-done:
					return
				case <-time.After(max(leaderLost-c.Silence(), leaderGrace)):
					if c.Silence() >= leaderLost {
						cancel()
					}
				}
			}
		}()
	}
	_, err := c.Log.ReadIndex(ctx)
	return err
}

// Silence returns the time since the last contact with the leader. The replica may lack writes from that period.
func (c *Checker) Silence() time.Duration {
	heard := c.Log.LeaderContact()
	if heard.IsZero() { // no contact yet; a server is created when its log has a leader
		heard = c.Started
	}
	return time.Since(heard)
}

// startProbing probes for a lost quorum, so that each read need not wait for it separately. It ends when the quorum returns, or with Life.
func (c *Checker) startProbing() {
	if c.Life.Err() != nil || !c.probing.CompareAndSwap(false, true) {
		return
	}
	go func() {
		defer c.probing.Store(false)
		for c.Life.Err() == nil {
			began := time.Now()
			ctx, cancel := context.WithTimeout(c.Life, c.Wait)
			_, err := c.Log.ReadIndex(ctx)
			cancel()
			if err == nil {
				c.probeFailed.Store(nil)
				return
			}
			if now := time.Now(); now.Sub(began) < 2*c.Wait { // else the process was paused, and the probe proves nothing
				c.probeFailed.Store(&now)
			}
			ctxtime.Sleep(c.Life, probePause)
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
