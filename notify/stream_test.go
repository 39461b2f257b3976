// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"ferrite/internal/testkit/testwait"
)

// shared is a NATS server with a stream that takes all notifications, as others use it.
type shared struct {
	t      *testing.T
	url    string
	conn   *nats.Conn
	stream jetstream.Stream
}

func share(t *testing.T, window time.Duration) *shared {
	t.Helper()
	s := run(t, &server.Options{JetStream: true, StoreDir: t.TempDir()})
	conn, err := nats.Connect(s.ClientURL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "N", Subjects: []string{DefaultTopic + ".>"}, Duplicates: window})
	if err != nil {
		t.Fatal(err)
	}
	return &shared{t, s.ClientURL(), conn, stream}
}

// strange writes a foreign message, which is in the stream when it returns.
func (s *shared) strange(subject string) {
	s.t.Helper()
	if _, err := s.conn.Request(subject, []byte("{}"), patience); err != nil {
		s.t.Fatal(err)
	}
}

// holds returns the positions of our messages, in the stream's order.
func (s *shared) holds() (places []string) {
	s.t.Helper()
	info, err := s.stream.Info(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	for seq := info.State.FirstSeq; seq <= info.State.LastSeq; seq++ {
		m, err := s.stream.GetMsg(s.t.Context(), seq)
		if err != nil {
			s.t.Fatal(err)
		}
		if at := m.Header.Get(headerPlace); at != "" {
			places = append(places, at)
		}
	}
	return places
}

// before calls a function before each packet.
type before struct {
	Bus
	call func()
}

func (b before) Publish(ctx context.Context, p Packet) (bool, error) {
	b.call()
	return b.Bus.Publish(ctx, p)
}

// Another publisher writes a message to the stream before each of ours, on our subject too: none of them costs a further try, and
// ours are there once and in order.
func TestAStrangerInTheStreamHoldsNothingUp(t *testing.T) {
	s := share(t, 0)
	feed := newOutbox()
	for range 100 {
		feed.add(3)
	}
	n := 0
	bus := before{connect(t, Link{URL: s.url, JetStream: true}), func() {
		n++
		s.strange([]string{DefaultTopic + ".info.other", DefaultTopic + ".info.baremetal.node.power_set.end"}[n%2])
	}}
	p := New(Config{Feed: feed, Bus: bus})
	stop := start(t, p)
	testwait.Until(t, "all acknowledged", func() bool { return p.Stats().Published == 300 })
	stop()
	if st := p.Stats(); st.Retries != 0 || st.Failures != 0 {
		t.Errorf("%+v", st)
	}
	if got := s.holds(); !slices.Equal(got, feed.places()) {
		t.Errorf("the stream holds %v", got)
	}
}

// A publisher that was deposed without noticing keeps running beside its successor, and the stream has forgotten the ids: first
// deliveries stay in order despite duplicates.
func TestTwoPublishersKeepTheOrder(t *testing.T) {
	const window = 100 * time.Millisecond
	s := share(t, window)
	feed := newOutbox()
	feed.add(12)
	deposed, successor := connect(t, Link{URL: s.url, JetStream: true}), connect(t, Link{URL: s.url, JetStream: true})
	publish := func(bus Bus, from, to int) {
		t.Helper()
		for _, o := range feed.events[from:to] {
			if _, err := bus.Publish(t.Context(), seal(space, o)); err != nil {
				t.Fatal(err)
			}
		}
	}
	publish(deposed, 0, 6)
	publish(successor, 2, 4) // from an older cursor
	publish(deposed, 6, 8)
	time.Sleep(2 * window) // the ids are forgotten, and the deposed one sleeps
	publish(successor, 4, 10)
	publish(deposed, 8, 12)
	publish(successor, 10, 12)
	var first []string
	for _, at := range s.holds() {
		if !slices.Contains(first, at) {
			first = append(first, at)
		}
	}
	if !slices.Equal(first, feed.places()) {
		t.Errorf("for the first time came %v", first)
	}
}

// After a pause a publisher looks up what the stream has: its successor may have published meanwhile.
func TestWhoHasSleptDoublesNothing(t *testing.T) {
	const window = 100 * time.Millisecond
	s := share(t, window)
	feed := newOutbox()
	feed.add(6)
	sleeper, other := connect(t, Link{URL: s.url, JetStream: true}), connect(t, Link{URL: s.url, JetStream: true})
	for i, bus := range []Bus{sleeper, other, other, other} {
		if _, err := bus.Publish(t.Context(), seal(space, feed.events[i])); err != nil {
			t.Fatal(err)
		}
	}
	time.Sleep(2 * window)
	for _, o := range feed.events[1:] {
		if _, err := sleeper.Publish(t.Context(), seal(space, o)); err != nil {
			t.Fatal(err)
		}
	}
	if got := s.holds(); !slices.Equal(got, feed.places()) {
		t.Errorf("the stream holds %v", got)
	}
}

// sure is a bus that acknowledges each packet at once.
type sure struct {
	wire
	broken func(p Packet) bool
}

func (s *sure) Publish(_ context.Context, p Packet) (bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case p.Place == s.refuse:
		return false, fmt.Errorf("%w: too big", ErrRefused)
	case s.broken(p):
		return false, errors.New("the line is gone")
	}
	s.taken = append(s.taken, p.Place)
	return true, nil
}

// If the connection breaks within a batch, the acknowledged part is not resent and the cursor advances past it.
func TestWhatWasAcknowledgedIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		feed, log := newOutbox(), &lines{}
		feed.add(200)
		away := true
		bus := &sure{wire: wire{refuse: "10.50"}, broken: func(p Packet) bool { return away && p.Place == "10.100" }}
		p := New(Config{Feed: feed, Bus: bus, Logger: log.logger()})
		stop := start(t, p)
		time.Sleep(time.Minute)
		synctest.Wait()
		if st := p.Stats(); st.Published != 99 || st.Refused != 1 || st.Lag != 100 || st.Waits.IsZero() || feed.cursor != (place{10, 99}) {
			t.Errorf("while NATS is away: %+v, cursor %v", st, feed.cursor)
		}
		bus.mu.Lock()
		away = false
		bus.mu.Unlock()
		time.Sleep(time.Minute)
		stop()
		if want := slices.DeleteFunc(feed.places(), func(at string) bool { return at == bus.refuse }); !slices.Equal(bus.got(), want) {
			t.Errorf("published %v", bus.got())
		}
		if st := p.Stats(); st.Published != 199 || st.Refused != 1 || st.Lag != 0 || !st.Waits.IsZero() || log.count("level=ERROR") != 1 {
			t.Errorf("%+v, log %s", st, log.b.String())
		}
	})
}
