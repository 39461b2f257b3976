// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/google/uuid"

	"ferrite/node"
)

// Config of a Publisher. Feed and Bus are needed.
type Config struct {
	Feed   Feed
	Bus    Bus
	Logger *slog.Logger
	Clock  Clock // nil = the system's
	// Cluster makes message ids differ between clusters that share one NATS: it is mixed into the namespace of the
	// UUIDs. Let it change when a backup is restored, since revisions are then used a second time. "" = those of no cluster.
	Cluster string
	// Takes selects this publisher's events by subject; it skips the others. nil = all but Internal ones.
	Takes func(subject string) bool
	// Receiver is what the log calls the other end of the bus; "" = NATS.
	Receiver string
}

const (
	batchSize   = 256                    // events published before one confirmation
	cursorEvery = time.Second            // the cursor is committed at most this often (N2)
	cursorWait  = 5 * time.Second        // for one commit of the cursor
	lastWait    = time.Second            // for the commit of the cursor when Run ends
	pauseLeast  = 100 * time.Millisecond // first pause after a failure; each further one doubles
	pauseMax    = 5 * time.Second
)

// place is a position in the outbox.
type place struct {
	rev   node.Rev
	index int
}

func placeOf(o Outgoing) place { return place{o.Rev, o.Index} }

// before reports whether a lies before b.
func (a place) before(b place) bool { return a.rev < b.rev || a.rev == b.rev && a.index < b.index }

// Publisher carries events from the log to a bus: in order, at least once (N2). Only the leader of the log runs one.
type Publisher struct {
	feed  Feed
	bus   Bus
	clock Clock
	log   *slog.Logger
	space uuid.UUID
	takes func(subject string) bool
	stats counters

	// Owned by Run.
	done    place     // the last event that NATS confirmed
	saved   place     // the cursor in the log
	savedAt time.Time // when it was last written, or Run began
	reading outage
	sending outage
	saving  outage

	warned map[string]bool // the subjects of unwanted events that the log has named
}

// New returns a publisher; Run starts it.
func New(cfg Config) *Publisher {
	p := &Publisher{feed: cfg.Feed, bus: cfg.Bus, clock: cfg.Clock, log: cfg.Logger, space: spaceOf(cfg.Cluster), takes: cfg.Takes}
	p.warned = map[string]bool{}
	if p.clock == nil {
		p.clock = systemClock{}
	}
	p.log = cmp.Or(p.log, slog.New(slog.DiscardHandler))
	if p.takes == nil {
		p.takes = func(subject string) bool { return !Internal(subject) }
	}
	p.reading = outage{what: "notifications cannot be read from the log", over: "notifications can be read from the log again"}
	receiver := cmp.Or(cfg.Receiver, "NATS")
	p.sending = outage{what: "notifications wait: " + receiver + " does not take them", over: receiver + " takes notifications again"}
	p.saving = outage{what: "the position of the notification publisher cannot be saved: some will come twice", over: "the position of the notification publisher is saved again"}
	return p
}

// Run publishes from the cursor on until ctx ends, then saves the cursor and drops the connection. It may be called
// again afterwards. The error is nil: nothing but ctx ends it.
func (p *Publisher) Run(ctx context.Context) error {
	defer p.bus.Reset()
	p.done.rev, p.done.index = p.feed.Cursor()
	p.saved, p.savedAt = p.done, p.clock.Now()
	p.stats.begin(p.done)
	defer p.stats.end()
	for ctx.Err() == nil {
		if p.cursorDue() <= 0 {
			p.save(ctx, cursorWait)
		}
		batch, err := p.next(ctx)
		if err != nil {
			p.failed(ctx, &p.reading, err)
			continue
		}
		p.worked(&p.reading)
		p.deliver(ctx, batch)
	}
	if p.done != p.saved {
		p.save(context.WithoutCancel(ctx), lastWait)
	}
	return nil
}

// next waits for events, but no longer than until the cursor has to be written; then it returns none.
func (p *Publisher) next(ctx context.Context) ([]Outgoing, error) {
	wait, cancel := context.WithCancel(ctx)
	defer cancel()
	if p.done != p.saved {
		stop := p.clock.AfterFunc(p.cursorDue(), cancel)
		defer stop()
	}
	batch, err := p.feed.Next(wait, p.done.rev, p.done.index, batchSize)
	if err != nil && wait.Err() != nil {
		return nil, nil // the cursor is due, or ctx has ended
	}
	return batch, err
}

// deliver publishes the batch until NATS has confirmed it, however long that takes. Events that NATS has accepted are not resent
// when the rest fails.
func (p *Publisher) deliver(ctx context.Context, batch []Outgoing) {
	if len(batch) == 0 {
		return
	}
	end := placeOf(batch[len(batch)-1])
	batch = p.mine(batch)
	p.stats.lag(len(batch), p.clock.Now())
	for again := false; len(batch) > 0 && ctx.Err() == nil; again = true {
		if again {
			p.stats.retry()
		}
		settled, refused, err := p.attempt(ctx, batch)
		if settled > 0 {
			p.settle(batch[:settled], refused)
			batch = batch[settled:]
			p.stats.lag(len(batch), p.clock.Now())
		}
		if err == nil {
			p.worked(&p.sending)
			break
		}
		p.bus.Reset()
		p.failed(ctx, &p.sending, err)
		if p.cursorDue() <= 0 {
			p.save(ctx, cursorWait)
		}
	}
	if len(batch) == 0 { // the remaining events belong to other consumers
		p.done = end
		p.stats.confirmed(0, 0, 0, end)
	}
}

// settle advances past events that were accepted or permanently refused.
func (p *Publisher) settle(events []Outgoing, refused map[int]error) {
	dropped, skipped := 0, 0
	for i, o := range events {
		switch why := refused[i]; {
		case errors.Is(why, ErrUnwanted):
			skipped++
			p.warnOnce(o.Subject, why)
		case why != nil:
			dropped++
			p.log.Error("notification dropped: it will never be taken", "rev", Place(o.Rev, o.Index), "subject", o.Subject, "node", o.Node, "bytes", len(o.Body), "error", why)
		}
	}
	p.done = placeOf(events[len(events)-1])
	p.stats.confirmed(len(events)-dropped-skipped, dropped, skipped, p.done)
}

// warnOnce names a subject only once, because the site may well mean to leave it out.
func (p *Publisher) warnOnce(subject string, why error) {
	if !p.warned[subject] {
		p.warned[subject] = true
		p.log.Warn("events of Ferrite's own are skipped while NATS does not take their subject", "subject", subject, "error", why)
	}
}

// mine filters out the events of other consumers.
func (p *Publisher) mine(batch []Outgoing) []Outgoing {
	return slices.DeleteFunc(batch, func(o Outgoing) bool { return !p.takes(o.Subject) })
}

// attempt publishes the batch once and waits for the confirmation. settled is how many of its first events need no retry: NATS has
// accepted or permanently refused them. refused lists the latter by index.
func (p *Publisher) attempt(ctx context.Context, batch []Outgoing) (settled int, refused map[int]error, err error) {
	for i, o := range batch {
		taken, err := p.bus.Publish(ctx, seal(p.space, o))
		if errors.Is(err, ErrRefused) {
			if refused == nil {
				refused = make(map[int]error)
			}
			refused[i] = err
		} else if err != nil {
			return settled, refused, err
		}
		if settled == i && (taken || err != nil) {
			settled++
		}
	}
	if settled < len(batch) {
		if err := p.bus.Confirm(ctx); err != nil {
			return settled, refused, err
		}
	}
	return len(batch), refused, nil
}

// cursorDue returns the time until the cursor must be saved; very long if it is up to date.
func (p *Publisher) cursorDue() time.Duration {
	if p.done == p.saved {
		return cursorEvery
	}
	return p.savedAt.Add(cursorEvery).Sub(p.clock.Now())
}

// save commits the cursor. After a failure the next iteration retries.
func (p *Publisher) save(ctx context.Context, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	p.savedAt = p.clock.Now()
	if err := p.feed.SetCursor(ctx, p.done.rev, p.done.index); err != nil {
		p.note(&p.saving, err)
		return
	}
	p.saved = p.done
	p.worked(&p.saving)
}

// outage is a run of failures that is logged when it begins and when it is over.
type outage struct {
	what, over string
	since      time.Time
	tries      int // failures in a row, 0 = no outage
}

// failed records a failure and backs off exponentially, with jitter.
func (p *Publisher) failed(ctx context.Context, o *outage, err error) {
	if ctx.Err() != nil {
		return // shutdown is not a failure
	}
	p.note(o, err)
	pause := pauseMax
	if o.tries <= 6 {
		pause = min(pauseLeast<<(o.tries-1), pauseMax)
	}
	pause = pause/2 + rand.N(pause/2)
	woken := make(chan struct{})
	stop := p.clock.AfterFunc(pause, func() { close(woken) })
	defer stop()
	select {
	case <-woken:
	case <-ctx.Done():
	}
}

func (p *Publisher) note(o *outage, err error) {
	if o.tries == 0 {
		o.since = p.clock.Now()
		p.log.Warn(o.what, "error", err, "from", Place(p.done.rev, p.done.index))
	}
	o.tries++
	p.stats.failed(err, p.clock.Now(), o == &p.sending)
}

func (p *Publisher) worked(o *outage) {
	if o == &p.sending {
		p.stats.up()
	}
	if o.tries == 0 {
		return
	}
	p.log.Info(o.over, "after", p.clock.Now().Sub(o.since), "failures", o.tries)
	o.tries = 0
}
