// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"ferrite/internal/testkit/testwait"
	"ferrite/notify"
	"ferrite/notify/embedded"
)

// outbox is the API of a conductor that keeps no notifications.
func outbox(t *testing.T, level string) (api string) {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Ferrite-To", "119")
		w.Header().Set("Ferrite-Notification-Level", level)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func natsAt(t *testing.T, listen string) *embedded.Server {
	t.Helper()
	s, err := embedded.Start(embedded.Config{Listen: listen, Name: "test"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Shutdown)
	return s
}

// speech collects a command's standard error.
type speech struct {
	mu  sync.Mutex
	all strings.Builder
}

func (s *speech) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all.Write(p)
}

// wait waits for a text in the output since the last call.
func (s *speech) wait(t *testing.T, what string) {
	t.Helper()
	var text string
	if !testwait.Poll(testwait.Timeout, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		if text = s.all.String(); !strings.Contains(text, what) {
			return false
		}
		s.all.Reset()
		return true
	}) {
		t.Fatalf("never said: %q; said: %s", what, text)
	}
}

// The connection breaks before and after the first notification: each time tail prints the replay command.
func TestTailNamesWhatItMissed(t *testing.T) {
	s := natsAt(t, "127.0.0.1:0")
	at := strings.TrimPrefix(s.ClientURL(), "nats://")
	root, errs := newRoot(), &speech{}
	root.SetArgs([]string{"notifications", "tail", "--nats-url", s.ClientURL(), "--api", outbox(t, "info"), "--count", "2"})
	root.SetOut(io.Discard)
	root.SetErr(errs)
	ended := make(chan error, 1)
	go func() { ended <- root.ExecuteContext(t.Context()) }()
	errs.wait(t, "listening to")
	again := func(wanted string) {
		t.Helper()
		s.Shutdown()
		errs.wait(t, "connection lost")
		s = natsAt(t, at)
		errs.wait(t, "back; missed: ferrite notifications replay --from "+wanted+"\n")
	}
	tell := func(place string) {
		t.Helper()
		bus, err := notify.Connect(notify.Link{InProcess: s})
		if err != nil {
			t.Fatal(err)
		}
		defer bus.Reset()
		if _, err := bus.Publish(t.Context(), notify.Packet{Subject: notify.DefaultTopic + ".info.x", ID: place, Place: place, Body: []byte("{}")}); err != nil {
			t.Fatal(err)
		}
		if err := bus.Confirm(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
	again("120")
	tell("130.4")
	again("130.5")
	tell("131.0")
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// Notifications may be redelivered after a crash or republished: each is printed once, and a replay starts after the newest.
func TestTailPrintsEachOnce(t *testing.T) {
	s := natsAt(t, "127.0.0.1:0")
	root, errs, out := newRoot(), &speech{}, &bytes.Buffer{}
	root.SetArgs([]string{"notifications", "tail", "--nats-url", s.ClientURL(), "--api", outbox(t, "info"), "--count", "3", "-o", "json"})
	root.SetOut(out)
	root.SetErr(errs)
	ended := make(chan error, 1)
	go func() { ended <- root.ExecuteContext(t.Context()) }()
	errs.wait(t, "listening to")
	bus, err := notify.Connect(notify.Link{InProcess: s})
	if err != nil {
		t.Fatal(err)
	}
	defer bus.Reset()
	want := ""
	for i, place := range []string{"130.0", "130.1", "130.0", "130.1", "90.0"} {
		body := fmt.Sprintf(`{"message_id": %q, "event_type": "ferrite.x", "timestamp": "2026-01-02T03:04:05Z"}`, place)
		if _, err := bus.Publish(t.Context(), notify.Packet{Subject: notify.DefaultTopic + ".info.x", ID: place, Place: place, Body: []byte(body)}); err != nil {
			t.Fatal(err)
		}
		if i != 2 && i != 3 {
			want += body + "\n"
		}
	}
	if err := <-ended; err != nil || out.String() != want {
		t.Errorf("%v\n%swanted\n%s", err, out, want)
	}
}

// A subscriber that ends while disconnected is told what was missed, too.
func TestTailNamesWhatItMissedAtItsEnd(t *testing.T) {
	s := natsAt(t, "127.0.0.1:0")
	ctx, cancel := context.WithCancel(t.Context())
	root, errs := newRoot(), &speech{}
	root.SetArgs([]string{"notifications", "tail", "--nats-url", s.ClientURL(), "--api", outbox(t, "info")})
	root.SetOut(io.Discard)
	root.SetErr(errs)
	ended := make(chan error, 1)
	go func() { ended <- root.ExecuteContext(ctx) }()
	errs.wait(t, "listening to")
	s.Shutdown()
	errs.wait(t, "connection lost")
	cancel()
	errs.wait(t, "missed: ferrite notifications replay --from 120\n")
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// The user is warned if the conductor publishes no notifications.
func TestWhoTellsNothingIsNamed(t *testing.T) {
	broken := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(broken.Close)
	s := natsAt(t, "127.0.0.1:0")
	for line, wanted := range map[string]string{
		"tail --nats-url " + s.ClientURL() + " --api " + outbox(t, "none"): "notification_level is none at http://",
		"tail --nats-url " + s.ClientURL() + " --api " + broken.URL:        "nothing comes from a conductor whose notification_level is none",
		"replay --from oldest --api " + outbox(t, "none"):                  "notification_level is none at http://",
		"replay --from oldest --api " + outbox(t, "info"):                  "nothing to show: no such notification is kept\n",
	} {
		ctx, cancel := context.WithCancel(t.Context())
		root, errs := newRoot(), &speech{}
		root.SetArgs(strings.Fields("notifications " + line))
		root.SetOut(io.Discard)
		root.SetErr(errs)
		ended := make(chan error, 1)
		go func() { ended <- root.ExecuteContext(ctx) }()
		errs.wait(t, wanted)
		cancel()
		if err := <-ended; err != nil {
			t.Error(fmt.Errorf("%s: %w", line, err))
		}
	}
}
