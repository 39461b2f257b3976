// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"math"
	"strings"

	"ferrite/node"
	"ferrite/persistence/raftstore"
)

// mostEvents bounds the notifications of one takeover that are read.
const mostEvents = 200_000

// logState is what a member's log says about a takeover.
type logState struct {
	Term    uint64 `json:"term"`
	Applied int    `json:"applied"`
	Pairs   int    `json:"pairs"`  // nodes with one console_restore.start, then one end, and nothing else
	Others  int    `json:"others"` // nodes with any other sequence of console_restore
}

// readLog counts the restores after a revision, if the member sends notifications; 0 = none are counted.
func (m *member) readLog(ctx context.Context, after node.Rev) (logState, error) {
	store := m.c.Store().(*raftstore.Store)
	state := logState{Term: store.LogFigures().Term, Applied: int(store.Applied())}
	if after == 0 || !m.s.Consoles {
		return state, nil
	}

	events, err := store.Outbox(ctx, after, math.MaxInt16, mostEvents)
	sequences := map[string]string{}
	for _, e := range events {
		if _, status, is := strings.Cut(e.Subject, "console_restore"); is {
			sequences[e.Node] += status
		}
	}

	for _, sequence := range sequences {
		if sequence == ".start.end" {
			state.Pairs++
		} else {
			state.Others++
		}
	}
	return state, err
}

// watchLog is called before a kill. The function that it returns adds the elections and restores since then to a row.
func (s *site) watchLog(victim, survivor int) (func(*Row) error, error) {
	lost, err := s.at[victim].ask(request{Do: "consoles"})
	if err != nil {
		return nil, err
	}
	before, err := s.at[survivor].ask(request{Do: "log"})

	return func(row *Row) error {
		after, err := s.at[survivor].ask(request{Do: "log", From: before.Log.Applied})
		if err != nil {
			return err
		}

		row.add("elections", float64(after.Log.Term-before.Log.Term))
		if s.open > 0 {
			row.add("lost_consoles", float64(lost.Count))
			row.add("restore_pairs", float64(after.Log.Pairs))
			row.add("other_restores", float64(after.Log.Others))
		}
		return nil
	}, err
}
