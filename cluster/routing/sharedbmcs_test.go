// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"strings"
	"testing"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// behind commits a node behind a BMC; address "" deletes the node.
func behind(t *testing.T, s persistence.Store, uuid, address string) {
	t.Helper()
	key := persistence.Key{Kind: persistence.KindNode, ID: uuid}
	tx := persistence.Tx{If: []persistence.Cond{{Key: key}}}
	if n, ok := s.Node(uuid); ok {
		tx.If[0].Rev = n.Rev
	}
	if address == "" {
		tx.Del = []persistence.Key{key}
	} else {
		tx.Put = []persistence.Put{{Key: key, Value: &node.Node{UUID: uuid, Interfaces: map[string]string{"power": "ipmitool"}, DriverInfo: map[string]any{"ipmi_address": address}}}}
	}
	if _, err := s.Commit(context.Background(), tx); err != nil {
		t.Fatal(err)
	}
}

// TestSharedBMCsFollowTheStore: nodes that were there, that come, that move and that go are all counted. // S15
func TestSharedBMCsFollowTheStore(t *testing.T) {
	s := memory.New(memory.Options{})
	t.Cleanup(func() { _ = s.Close() })
	behind(t, s, "a", "192.0.2.1")
	behind(t, s, "b", "192.0.2.1")
	e := NewSharedBMCs(s, skills)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- e.Run(ctx) }()
	counts := func(want int) { t.Helper(); testwait.Until(t, "the count", func() bool { return e.Count() == want }) }
	warns := func(uuid, want string) {
		t.Helper()
		n, _ := s.Node(uuid)
		if got := e.Shared(n); want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("node %s is warned %q; wanted %q", uuid, got, want)
		}
	}
	counts(1)
	warns("a", "192.0.2.1:623 is also that of node b:")
	warns("b", "192.0.2.1:623 is also that of node a:")
	behind(t, s, "c", "192.0.2.1")
	counts(2)
	warns("c", "node a and of 1 more:")
	behind(t, s, "a", "192.0.2.9") // moves away
	counts(1)
	warns("a", "")
	behind(t, s, "b", "") // deleted
	counts(0)
	warns("c", "")
	cancel()
	if err := <-done; err != nil {
		t.Errorf("it ended with %v", err)
	}
}
