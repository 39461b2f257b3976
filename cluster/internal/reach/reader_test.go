// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

func TestAnAnsweredPingProvesNothing(t *testing.T) { // S21
	onSite(t, 18, func(t *testing.T, s *site) {
		s.failWith(health.UntrustedCertificate)
		s.pass(time.Minute, allOfC1)
		assert.Equal(t, c1Aside, s.outcome())
		assert.Contains(t, s.watchers["c1"].Report().String(), "c1 rejects certificates")
	})
	onSite(t, 600, func(t *testing.T, s *site) {
		s.failWith(health.ExpiredCertificate)
		s.pass(30*time.Second, everything)
		assert.Equal(t, outcome{failed: 600}, s.outcome())

		const owners, subnets, readers = 3, 4, 3
		assert.Equal(t, owners*subnets*sampleSize*readers, locked(s, func() int { return s.logins }))
	})
}

func TestALossyLinkStaysNamedAndHidesNoDeadBMC(t *testing.T) {
	onSite(t, 90, func(t *testing.T, s *site) {
		s.failWith(health.Silent)
		own := slices.DeleteFunc(s.nodesOf("c1"), func(uuid string) bool { return uuid[0] != 'a' })
		for _, unlucky := range own[:lossyLapses] {
			assert.Zero(t, s.outcome())
			s.pass(15*time.Second, func(c, uuid string) bool { return c == "c1" && uuid == unlucky })
			s.pass(time.Minute, nothing)
		}
		assert.Equal(t, outcome{named: "c1"}, s.outcome())
		assert.Contains(t, s.watchers["c1"].Report().String(), "loses packets")

		s.pass(10*time.Second, func(_, uuid string) bool { return uuid == own[0] })
		s.pass(lapseLasts, nothing)
		assert.Equal(t, outcome{failed: 1}, s.outcome())
	})
}

func TestNobodyRepeatsALoginThatAPeerWasRefused(t *testing.T) {
	onSite(t, 12, func(t *testing.T, s *site) {
		tries := 0
		s.change(func() {
			s.fault = func(conductor string) health.Contact {
				if conductor == "c1" {
					return health.Silent
				}
				tries++
				return health.RefusesLogin
			}
		})

		changed := s.nodesOf("c1")[0]
		s.pass(10*time.Minute, func(_, uuid string) bool { return uuid == changed })
		assert.Equal(t, 1, locked(s, func() int { return tries }))
		assert.Equal(t, []string{changed}, locked(s, func() []string { return s.counted }))
		assert.Equal(t, outcome{failed: 1}, s.outcome())
	})
}

func TestAReadingIsLateOnlyIfThePeersAreQuicker(t *testing.T) {
	taking := func(r Reader, d time.Duration) Reader {
		r.Read = func(ctx context.Context, _ string) health.Contact {
			ctxtime.Sleep(ctx, d)
			return health.Answers
		}
		return r
	}
	for atPeers, want := range map[time.Duration]finding{time.Second: missed, 8 * time.Second: reached} {
		onSite(t, 0, func(t *testing.T, s *site) {
			cfg := s.config(0, "c1")
			cfg.Reader = taking(cfg.Reader, 12*time.Second)
			cfg.Call = func(ctx context.Context, peer string, body []byte) ([]byte, error) {
				return s.watchers[peer].Serve(taking(cfg.Reader, atPeers), nil)(ctx, body), nil
			}
			assert.Equal(t, want, cfg.compare(t.Context(), []string{"a0"}, refusals{}).of("a0"))
		})
	}
}

func TestThisConductorMayTryAsLongAsAPeerHasNeeded(t *testing.T) {
	onSite(t, 0, func(t *testing.T, s *site) {
		cfg := s.config(0, "c1")
		cfg.Call = func(context.Context, string, []byte) ([]byte, error) {
			return []byte(`read BMCs: {"Readings":{"a0":{"Contact":1,"Took":3000000000}},"Misses":0}`), nil // as 0.7.0 answers
		}
		luckAt := time.Now().Add(steadyReadings * 3 * time.Second)
		cfg.Read = func(context.Context, string) health.Contact {
			if time.Now().Before(luckAt) {
				return health.Silent
			}
			return health.Answers
		}
		assert.Equal(t, reached, cfg.compare(t.Context(), []string{"a0"}, refusals{}).of("a0"))
	})
}

// loggingBMC lists what a driver is asked.
type loggingBMC struct {
	bmc.Power
	bmc.Handle
	calls []string
}

func (b *loggingBMC) Prepare(*node.Node) (bmc.Handle, error) { return b, nil }

func (b *loggingBMC) Close() { b.calls = append(b.calls, "logout") }

func (b *loggingBMC) PowerState(_ context.Context, n *node.Node) (node.PowerState, error) {
	if n.Intent != nil {
		b.calls = append(b.calls, "insist")
	}
	b.calls = append(b.calls, "read")
	return node.PowerOn, nil
}

func TestAReadingSparesRefusedLoginsAndKeepsNoSession(t *testing.T) {
	b := &loggingBMC{}
	d := &bmc.Driver{Power: b, Poller: b}
	assert.Equal(t, health.Untried, ReadOnce(t.Context(), d, &node.Node{Refused: &node.Refusal{}}))
	assert.Equal(t, health.Answers, ReadOnce(t.Context(), d, &node.Node{Intent: &node.Intent{}}))
	assert.Equal(t, []string{"read", "logout"}, b.calls)
}
