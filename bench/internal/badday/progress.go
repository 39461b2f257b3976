// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package badday

import (
	"context"
	"slices"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// mark is one look at the progress of the script.
type mark struct {
	at       time.Time
	finished int
	memory   int64
}

// progress is marks in the order of time.
type progress []mark

const lookEvery = 500 * time.Millisecond

// follow looks at the site until all of the script's machines are on, or the limit has passed.
func (s *site) follow(ctx context.Context, limit time.Duration) (p progress) {
	for end := time.Now().Add(limit); time.Now().Before(end) && ctxtime.Sleep(ctx, lookEvery); {
		finished, err := s.running(ctx)
		if err != nil {
			continue // the next look shows what has happened meanwhile
		}
		p = append(p, mark{time.Now(), finished, s.memory()})
		if finished >= s.Machines {
			break
		}
	}
	return p
}

func (p progress) finished() int {
	if len(p) == 0 {
		return 0
	}
	return p[len(p)-1].finished
}

func (p progress) peakMemory() (most int64) {
	for _, m := range p {
		most = max(most, m.memory)
	}
	return most
}

// rate returns the operations finished each second. It counts from the first that it sees end, because the time until then is latency.
func (p progress) rate() float64 {
	first := slices.IndexFunc(p, func(m mark) bool { return m.finished > p[0].finished })
	if first < 0 || first == len(p)-1 {
		return 0
	}
	return p[first].rateUntil(p[len(p)-1])
}

func (m mark) rateUntil(later mark) float64 {
	return float64(later.finished-m.finished) / later.at.Sub(m.at).Seconds()
}

// lastingTime is how long a rate must hold to count. Single seconds vary by a factor of three.
const lastingTime = 30 * time.Second

// withoutStragglers ends when nine tenths of the work are done. The rest waits for the pauses of refused clients.
func (p progress) withoutStragglers(machines int) progress {
	most := machines - (machines-p[0].finished)/10
	if i := slices.IndexFunc(p, func(m mark) bool { return m.finished >= most }); i >= 0 {
		return p[:i+1]
	}
	return p
}

// lastingRate returns the mean over lastingTime, or over all marks if they end sooner. whole is false then.
func (p progress) lastingRate() (rate float64, whole bool) {
	for _, m := range p[1:] {
		rate = p[0].rateUntil(m)
		if m.at.Sub(p[0].at) >= lastingTime {
			return rate, true
		}
	}
	return rate, false
}

// backAt returns when a lasting rate of most of the usual one begins. Without any, it is the end of the progress: the
// work was done by then, or the wait was given up.
func (p progress) backAt(usual float64) time.Time {
	const most = 0.8
	for i := range p {
		if rate, whole := p[i:].lastingRate(); whole && rate >= most*usual {
			return p[i].at
		}
	}
	return p[len(p)-1].at
}

// levelMemory reads the memory until it has stayed within 5 % for a span, or five spans have passed.
func levelMemory(ctx context.Context, span time.Duration, read func() int64) int64 {
	const looksPerSpan, mostSpans, within = 12, 5, 1.05

	seen := []int64{read()}
	for len(seen) <= mostSpans*looksPerSpan && ctxtime.Sleep(ctx, span/looksPerSpan) {
		seen = append(seen, read())
		last := seen[max(0, len(seen)-1-looksPerSpan):]
		if len(last) > looksPerSpan && float64(slices.Max(last)) <= within*float64(slices.Min(last)) {
			break
		}
	}
	return seen[len(seen)-1]
}
