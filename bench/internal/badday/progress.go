// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package badday

import (
	"context"
	"slices"
	"time"

	"ferrite/internal/ctxtime"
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

// backAt returns the end of the first two seconds with most of the usual rate. Without any, it is the end of the progress: the work was
// done by then, or the wait was given up.
func (p progress) backAt(usual float64) time.Time {
	const span, most = int(2 * time.Second / lookEvery), 0.8
	for i := span; i < len(p); i++ {
		if p[i-span].rateUntil(p[i]) >= most*usual {
			return p[i].at
		}
	}
	return p[len(p)-1].at
}
