// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"

	weighted "golang.org/x/sync/semaphore"

	"ferrite/internal/sched/queuetime"
)

// Bounds in bytes of answers. With its buffers and its decoded form, an answer takes about six times its size.
const (
	largeAnswers = 48 << 20         // of all readings together
	mostShare    = largeAnswers / 2 // that one reading is charged, so that a slow BMC leaves room for others
	smallAnswers = 64 << 10         // a reading with no more is not charged, and never waits
)

var errNoMemory = errors.New("the answer was dropped for lack of memory")

// memory is the budget for large answers.
type memory struct {
	bytes      *weighted.Weighted
	background semaphore // only one health check stands in line, so that a user's request does not wait behind hundreds
}

func newMemory() *memory { return &memory{weighted.NewWeighted(largeAnswers), make(semaphore, 1)} }

// share is one reading's part of the memory. It belongs to that reading's goroutine.
type share struct {
	memory *memory
	held   int // of memory.bytes
	kept   int // in the pages of collections; any other answer counts only until the next one
	lacked int // what the reading would have needed; 0 = it has dropped no answer
}

// InMemory runs a reading whose answers may be large. It must only read, and use the caller that it is given. by needs a Budget.
//
// A reading that finds no memory for an answer drops it, and is run again when its turn has come. It waits with neither memory nor a
// place at its BMC, so it cannot hold up another reading for ever, or a command at all.
func (c *Client) InMemory(ctx context.Context, by Caller, read func(Caller) error) error {
	budget := *by.Budget
	run := func(held int) error {
		by.share, *by.Budget = &share{memory: c.e.memory, held: held}, budget
		defer func() { c.e.memory.bytes.Release(int64(by.share.held)) }()
		return read(by)
	}

	err := run(0)
	for by.share.isShort() {
		wanted := min(2*by.share.lacked, mostShare) // for further pages, or a health check's second look
		if by.priority == urgent && by.share.kept == 0 {
			wanted = min(by.share.lacked*17/16, mostShare) // one answer is probably all, and it may have grown
		}
		if c.e.memory.await(ctx, by.priority, wanted) != nil {
			return fmt.Errorf("other large answers have left no memory for this one: %w", context.Cause(ctx))
		}
		err = run(wanted)
	}
	return err
}

func (m *memory) await(ctx context.Context, prio priority, bytes int) error {
	defer queuetime.Of(ctx).Stop()()
	if prio == periodic {
		if err := m.background.acquire(ctx); err != nil {
			return err
		}
		defer m.background.release()
	}
	return m.bytes.Acquire(ctx, int64(bytes))
}

// fits reports whether the present answer may grow to a size. It does not wait, and passes no reading that does.
func (s *share) fits(size int) bool {
	needed := min(s.kept+size, mostShare)
	switch {
	case needed <= max(s.held, smallAnswers):
	case s.lacked == 0 && s.memory.bytes.TryAcquire(int64(needed-s.held)):
		s.held = needed
	default:
		s.lacked = max(s.lacked, needed)
	}
	return s.lacked == 0
}

func (s *share) isShort() bool { return s != nil && s.lacked > 0 }
