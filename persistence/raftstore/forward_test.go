// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

// A leader that accepts a connection but never responds, like a paused one, does not block the search for the next leader.
func TestASilentLeaderHoldsUpNobody(t *testing.T) {
	mute, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer mute.Close()
	own, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ring, err := seal.NewRing(storetest.GoldenKey)
	if err != nil {
		t.Fatal(err)
	}
	s := &Store{log: slog.New(slog.DiscardHandler), Replica: state.NewReplica(state.NewCodec(ring), state.Bounds{}, storage.NewTree(), nil)}
	unlocked := func() bool {
		if !s.leader.mu.TryLock() {
			return false
		}
		s.leader.mu.Unlock()
		return true
	}
	// lineTo starts the dial just before it unlocks. The dial waits for that, so a lock that is held later belongs to the dial.
	address := func(string) (string, bool) {
		if !testwait.Poll(10*time.Second, unlocked) {
			t.Error("the line to the leader is locked before the dial begins")
		}
		return mute.Addr().String(), true
	}
	s.cfg = Config{Name: "c1", Net: &Net{Listener: own, Address: address}}
	s.Keys, s.Members = &Keyring{s: s}, &Members{s: s}
	s.life, s.end = context.WithCancel(context.Background())
	s.port = newPort(s)
	var leads atomic.Bool
	leads.Store(true)
	got := make(chan *line, 1)
	go func() { got <- s.lineTo("c9", leads.Load) }()
	conn, err := mute.Accept()
	if err != nil {
		t.Fatal(err)
	}
	if !unlocked() {
		t.Error("the line to the leader is locked while a silent one is dialled")
	}
	leads.Store(false)
	if l := <-got; l != nil {
		t.Error("a line to who says nothing")
	}
	_ = conn.Close()
	s.end()
	s.leader.close()
	s.port.close()
}

// A leader's permanent refusal reaches the caller as that error, not as an unknown outcome.
func TestRefusalsAreToldAsSuch(t *testing.T) {
	for _, want := range []error{persistence.ErrUnreadable, persistence.ErrNoCondition, persistence.ErrTooBig, ErrNoMember} {
		told := fmt.Errorf("%w: because", want)
		rev, err := decodeOutcome(encodeOutcome(0, told))
		var refused *refusal
		if rev != 0 || !errors.Is(err, want) || !errors.As(err, &refused) || err.Error() != told.Error() {
			t.Errorf("%v came as %d, %v", told, rev, err)
		}
	}
	if _, err := decodeOutcome([]byte{99, 1, 'x'}); err == nil || err.Error() != "x" {
		t.Errorf("a code of a later version came as %v", err)
	}
}

func TestAFormerLeadersRefusalIsToldOnce(t *testing.T) {
	_, err := decodeOutcome(encodeOutcome(0, errNotLeader))
	if !errors.Is(err, errNotLeader) || err.Error() != errNotLeader.Error() {
		t.Errorf("%v, wanted %v", err, errNotLeader)
	}
}
