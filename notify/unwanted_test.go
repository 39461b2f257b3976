// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

const (
	jobEnd     = DefaultTopic + ".info.ferrite.job.end"
	powerError = DefaultTopic + ".error.baremetal.node.power_set.error"
)

// site is a NATS server whose user may publish to all but the denied subjects.
type site struct {
	t   *testing.T
	url string
	js  jetstream.JetStream
}

func newSite(t *testing.T, denied ...string) site {
	limits := &server.Permissions{Publish: &server.SubjectPermission{Deny: denied}}
	s := run(t, &server.Options{JetStream: true, StoreDir: t.TempDir(), Users: []*server.User{{Username: "u", Password: "p", Permissions: limits}}})
	url := strings.Replace(s.ClientURL(), "nats://", "nats://u:p@", 1)

	conn, err := nats.Connect(url)
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn)
	require.NoError(t, err)
	return site{t, url, js}
}

func (s site) keep(streams ...jetstream.StreamConfig) {
	for _, cfg := range streams {
		_, err := s.js.CreateOrUpdateStream(s.t.Context(), cfg)
		require.NoError(s.t, err)
	}
}

func streamOf(name, subjects string) jetstream.StreamConfig {
	return jetstream.StreamConfig{Name: name, Subjects: []string{DefaultTopic + subjects}, Storage: jetstream.MemoryStorage}
}

func withRoomForOne(cfg jetstream.StreamConfig) jetstream.StreamConfig {
	cfg.MaxMsgs, cfg.Discard = 1, jetstream.DiscardNew
	return cfg
}

func outboxOf(subjects ...string) *outbox {
	feed := newOutbox()
	for _, subject := range subjects {
		feed.put(Message{Subject: subject, Body: []byte("{}")})
	}
	return feed
}

func TestAnUnwantedEventOfOursHoldsNothingUp(t *testing.T) { // N2
	all := streamOf("all", ".>")
	perSubject := all
	perSubject.MaxMsgsPerSubject, perSubject.Discard, perSubject.DiscardNewPerSubject = 2, jetstream.DiscardNew, true

	for name, c := range map[string]struct {
		streams []jetstream.StreamConfig
		denied  []string
		skipped uint64
	}{
		"a stream for Ironic's":      {streams: []jetstream.StreamConfig{streamOf("ironic", ".*.baremetal.>")}, skipped: 3},
		"a stream for errors":        {streams: []jetstream.StreamConfig{streamOf("errors", ".error.>")}, skipped: 3},
		"a full stream of their own": {streams: []jetstream.StreamConfig{streamOf("ironic", ".*.baremetal.>"), withRoomForOne(streamOf("ours", ".*.ferrite.>"))}, skipped: 2},
		"a full subject":             {streams: []jetstream.StreamConfig{perSubject}, skipped: 1},
		"forbidden in a stream":      {streams: []jetstream.StreamConfig{all}, denied: []string{jobEnd}, skipped: 3},
		"forbidden":                  {denied: []string{jobEnd}, skipped: 3},
		"allowed":                    {},
	} {
		t.Run(name, func(t *testing.T) {
			s, log := newSite(t, c.denied...), &lines{}
			s.keep(c.streams...)
			feed := outboxOf(jobEnd, powerError, jobEnd, jobEnd, powerError)
			listener := consume(t, s.url)
			p := New(Config{Feed: feed, Bus: connect(t, Link{URL: s.url, JetStream: c.streams != nil}), Logger: log.logger()})
			stop := start(t, p)
			testwait.Until(t, "the end or a failure", func() bool { st := p.Stats(); return st.Published+st.Skipped == 5 || st.Failures > 0 })
			stop()

			st := p.Stats()
			require.Zero(t, st.Failures+st.Refused, st.LastError)
			assert.Equal(t, c.skipped, st.Skipped)
			assert.EqualValues(t, min(c.skipped, 1), log.count("level=WARN"), "one line for a subject")
			places := feed.places()
			assert.Subset(t, listener.places(t, places), []string{places[1], places[4]})
		})
	}
}

func TestOurEventsWaitWithIronics(t *testing.T) { // N2
	all := streamOf("all", ".>")
	for name, streams := range map[string][]jetstream.StreamConfig{"no stream": nil, "a full stream": {withRoomForOne(all)}} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.keep(streams...)
			p := New(Config{Feed: outboxOf(jobEnd, jobEnd, powerError), Bus: connect(t, Link{URL: s.url, JetStream: true})})
			defer start(t, p)()
			testwait.Until(t, "a retry", func() bool { return p.Stats().Retries > 0 })

			s.keep(all)
			testwait.Until(t, "the end", func() bool { st := p.Stats(); return st.Published+st.Skipped == 3 })
			assert.Zero(t, p.Stats().Skipped)
		})
	}
}

func TestAForbiddenEventOfIronicsIsNeverSkipped(t *testing.T) { // N2
	for _, jetStream := range []bool{false, true} {
		s := newSite(t, DefaultTopic+".>")
		s.keep(streamOf("all", ".>"))
		p := New(Config{Feed: outboxOf(powerError, jobEnd), Bus: connect(t, Link{URL: s.url, JetStream: jetStream})})
		stop := start(t, p)
		testwait.Until(t, "a retry", func() bool { return p.Stats().Retries > 0 })
		stop()

		st := p.Stats()
		assert.Zero(t, st.Published+st.Skipped+st.Refused)
		assert.Contains(t, st.LastError, "Permissions Violation")
	}
}
