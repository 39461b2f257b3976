// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/testwait"
)

var keyA, keyB, keyC = bytes.Repeat([]byte("a"), 32), bytes.Repeat([]byte("b"), 32), bytes.Repeat([]byte("c"), 32)

func withKeys(secrets ...[]byte) func(*Config) {
	return func(c *Config) { c.Keys = keysOf(secrets...) }
}

func setKeys(t *testing.T, m *Membership, secrets ...[]byte) {
	t.Helper()
	if err := m.SetKeys(keysOf(secrets...)); err != nil {
		t.Fatal(err)
	}
	if err := m.TellKeys(); err != nil {
		t.Fatal(err)
	}
}

// told keeps what is logged.
type told struct{ syncBuffer }

func (w *told) wait(t *testing.T, text string) {
	t.Helper()
	if !testwait.Poll(testwait.Timeout, func() bool { return strings.Contains(w.String(), text) }) {
		t.Fatalf("not told: %s\n%s", text, w.String())
	}
}

// L3: the key of a running gossip is replaced member by member, and no member drops out; then the old key opens nothing.
func TestKeysAreReplaced(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		start := inMemory(t)
		a := start(t, "a", 1, withKeys(keyA))
		b := start(t, "b", 2, func(c *Config) { withKeys(keyA)(c); peers(a)(c) })
		sees(t, a, "a", "b")
		incarnations := func() (out []uint64) {
			for _, m := range a.View().Members {
				out = append(out, m.Incarnation)
			}
			return out
		}
		was := incarnations()
		for _, keys := range [][][]byte{{keyA, keyB}, {keyB, keyA}, {keyB}} {
			for _, m := range []*Membership{a, b} {
				setKeys(t, m, keys...)
				sees(t, a, "a", "b")
				sees(t, b, "a", "b")
			}
			testwait.Until(t, fmt.Sprintf("a to hear that b knows %d keys", len(keys)), func() bool {
				x, _ := a.View().Find("b") // Its new metadata arrives, so the keys match.
				return x.Keys == ids(keysOf(keys...))
			})
		}
		if got := incarnations(); !slices.Equal(got, was) {
			t.Errorf("somebody was lost meanwhile: %v, then %v", was, got)
		}
		c := start(t, "c", 3, func(c *Config) { withKeys(keyA)(c); peers(a)(c) })
		d := start(t, "d", 4, func(c *Config) { withKeys(keyB)(c); peers(a)(c) })
		sees(t, d, "a", "b", "d")
		sees(t, c, "c")
	})
}

// A member that knows both keys but begins with the one that the others have dropped joins after a while; a member that knows the old one
// alone is rejected by all, although members that still know it too could decrypt its gossip, and both sides say which key is missing.
func TestWhoKnowsTheKeyIsHeard(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		start := inMemory(t)
		var log told
		logged := func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) }
		a := start(t, "a", 1, func(c *Config) { withKeys(keyB, keyA)(c); logged(c) })
		b := start(t, "b", 2, func(c *Config) { withKeys(keyA)(c); peers(a)(c); logged(c) })
		log.wait(t, `a conductor does not know the cluster key in use`)
		log.wait(t, "name=b")
		log.wait(t, "its_keys=61616161 wanted=62626262")
		log.wait(t, "keys_here=61616161")
		sees(t, b, "b")
		sees(t, a, "a")
		setKeys(t, a, keyB)
		c := start(t, "c", 3, func(c *Config) { withKeys(keyA, keyB)(c); peers(a)(c) })
		sees(t, c, "a", "c")
		sees(t, a, "a", "c")
	})
}

// Whatever set is asked for, the ring holds it and nothing else, the first one first.
func TestKeyring(t *testing.T) {
	var k keyring
	if ring, err := k.fill(nil); ring != nil || err != nil || k.primary() != "" {
		t.Errorf("no keys make %v, %v", ring, err)
	}
	if err := k.set(keysOf(keyA)); err == nil || !strings.Contains(err.Error(), "in clear") {
		t.Errorf("a key for gossip in clear: %v", err)
	}
	ring, err := k.fill(keysOf(keyA))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range [][][]byte{{keyA, keyB, keyC}, {keyC, keyA}, {keyB}, {keyA, keyB, keyC}, {keyB, keyC}, {keyA}} {
		if err := k.set(keysOf(want...)); err != nil {
			t.Fatal(err)
		}
		if got := ring.GetKeys(); len(got) != len(want) || !bytes.Equal(got[0], want[0]) || k.primary() != keysOf(want[0])[0].ID {
			t.Errorf("%q became %q", want, got)
		}
	}
	if err := k.set(nil); err == nil {
		t.Error("no key was taken")
	}
	if err := k.set(keysOf(keyA, []byte("short"))); err == nil {
		t.Error("a short key was taken")
	}
}
