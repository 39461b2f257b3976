// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"
)

const (
	maxWait = 60 // seconds of Prefer: wait; the server cannot see that a waiting client has gone

	// A waiting request rests pollRest times as long as its last run took, so an expensive list cannot occupy a core.
	pollRest    = 20
	maxPollRest = 2 * time.Second
)

// PreferredWait reads the seconds of "Prefer: wait=N". RFC 7240 has servers ignore preferences that they do not understand.
func PreferredWait(lines [][]byte) int {
	for _, line := range lines {
		for item := range strings.SplitSeq(string(line), ",") {
			item, _, _ = strings.Cut(item, ";")
			name, value, _ := strings.Cut(item, "=")
			if !strings.EqualFold(strings.TrimSpace(name), "wait") {
				continue
			}
			seconds, err := strconv.ParseUint(strings.Trim(value, "\" \t"), 10, 16)
			if err != nil && !errors.Is(err, strconv.ErrRange) {
				return 0
			}
			return int(min(seconds, maxWait))
		}
	}
	return 0
}

// Poll runs a request again after commits, until run reports that the answer is final or the time is up. Before each wait it calls
// rest, which drops the last answer.
func (h *Hub) Poll(project string, wait time.Duration, run func() (final bool), rest func()) error {
	leave, err := h.Join(project)
	if err != nil {
		return err
	}
	defer leave()
	ctx, cancel := context.WithTimeout(h.life, wait)
	defer cancel()
	for {
		seen, began := h.now(), time.Now()
		if run() || ctx.Err() != nil || h.cfg.Position().Leaving {
			return nil
		}
		rest()
		ctxtime.Sleep(ctx, min(pollRest*time.Since(began), maxPollRest))
		select {
		case <-ctx.Done():
		case <-seen.outdated[h.group()]:
		}
	}
}
