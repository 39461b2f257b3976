// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
)

// In virtual time: however its requests fail, a call spends command_retry_timeout on repeating them, all together.
func TestTheRequestsOfACallShareOneTimeForRetries(t *testing.T) {
	type answer struct {
		Status     int
		RetryAfter time.Duration
	}
	rapid.Check(t, func(r *rapid.T) {
		answers := rapid.SliceOfN(rapid.Custom(func(r *rapid.T) answer {
			return answer{
				rapid.SampledFrom([]int{200, 429, 500, 502, 503, 503}).Draw(r, "status"),
				rapid.SampledFrom([]time.Duration{0, 0, time.Second, time.Hour}).Draw(r, "Retry-After"),
			}
		}), 1, 12).Draw(r, "answers")
		cfg, ctx := Defaults(), context.Background()
		limit, shared := cfg.Retry, rapid.Bool().Draw(r, "the caller has begun before")
		var took time.Duration
		sent := 0
		const requests = 30
		synctest.Test(t, func(*testing.T) {
			began := time.Now()
			if shared {
				limit /= 3
				ctx = bmc.RetryUntil(ctx, began.Add(limit))
			}
			m := &machine{ctx: ctx, cfg: &cfg}
			for range requests { // as a call that can do without each of them
				_ = m.whileBusy(func() error {
					a := answers[sent%len(answers)]
					if sent++; a.Status == http.StatusOK {
						return nil
					}
					return &resource.Error{Status: a.Status, RetryAfter: a.RetryAfter}
				})
			}
			took = time.Since(began)
		})
		if most := requests + int(limit/time.Second); took > limit || sent > most {
			r.Fatalf("%d requests in %s: wanted %d in %s at most", sent, took, most, limit)
		}
	})
}

func TestRetriesBackOffAndTheErrorCountsThem(t *testing.T) {
	for _, c := range []struct {
		err  resource.Error
		want string
	}{
		{resource.Error{Status: http.StatusServiceUnavailable}, "gave up after 1m30s and 18 tries"},
		{resource.Error{Status: http.StatusServiceUnavailable, RetryAfter: 30 * time.Second}, "gave up after 1m30s and 4 tries"},
		{resource.Error{Status: http.StatusInternalServerError}, "gave up after 43s and 10 tries"},
	} {
		synctest.Test(t, func(t *testing.T) {
			cfg := Defaults()
			err := (&machine{ctx: t.Context(), cfg: &cfg}).whileBusy(func() error { return &c.err })
			says(t, err, c.want)
			equal(t, "the cause is kept", errors.Is(err, &c.err), true)
		})
	}
}
