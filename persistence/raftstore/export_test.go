// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/seal"
)

// FilesHolding names the files below dir that hold the text, for the tests of both packages.
func FilesHolding(t *testing.T, dir, text string) (out []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if err == nil && bytes.Contains(data, []byte(text)) {
			out = append(out, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// FingerprintOf is Fingerprint for keys that are known to have one.
func FingerprintOf(t *testing.T, key []byte) string {
	t.Helper()
	f, err := seal.Fingerprint(key)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// IsRefusedAsNoLeader forwards a transaction to a member, and reports whether it answers that it does not lead.
func IsRefusedAsNoLeader(ctx context.Context, t *testing.T, from, to *Store, tx persistence.Tx) bool {
	t.Helper()
	e, err := from.Codec.Prepare(tx)
	require.NoError(t, err)
	require.NoError(t, e.Stamp(time.Now()))
	data, err := e.Pack()
	require.NoError(t, err)
	l, err := from.port.open(string(to.id), time.Minute)
	require.NoError(t, err)
	defer l.end()
	answer, err := l.ask(ctx, callProposeInLine, append(tx.Line.Append(nil), data...))
	if err == nil {
		_, err = decodeOutcome(answer)
	}
	return errors.Is(err, errNotLeader)
}

// SetFree makes a store read its disk's free bytes from a variable.
func SetFree(cfg *Config, free *atomic.Uint64) {
	cfg.free = func(string) (uint64, error) { return free.Load(), nil }
}

// KnowOnly makes a member claim that it knows no later cluster version.
func KnowOnly(v clusterversion.Version) func(*Config) {
	return func(cfg *Config) { cfg.protocol = v }
}

// CommitInOldFormats commits like a member that has not applied the switch yet.
func (s *Store) CommitInOldFormats(ctx context.Context, tx persistence.Tx) error {
	e, err := s.Codec.Prepare(tx)
	if err == nil {
		_, err = s.propose(ctx, e)
	}
	return err
}
