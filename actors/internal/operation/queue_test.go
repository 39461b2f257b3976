// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/actors/internal/permit"
	"ferrite/bmc"
	"ferrite/internal/sched/queuetime"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/gate"
)

func TestTheGateIsAskedAgainOnlyBeforeTheFirstChange(t *testing.T) { // G1, S9
	for protectedAfter, want := range map[time.Duration]int{30 * time.Second: 0, 90 * time.Second: 2} {
		bubble.Test(t, func(t *testing.T) {
			n := &node.Node{UUID: "n", Intent: &node.Intent{ID: "op"}}
			r := runner(t.Context(), &bmc.Driver{Caps: bmc.Capabilities{Queues: true}}, oneNode{n: n})
			r.Permits.Valid = permitTime
			r.Permits.Grant(n, permit.Now())
			began := time.Now()
			admit := func(ctx context.Context) (gate.Pass, error) {
				if time.Since(began) > protectedAfter {
					return gate.Pass{}, errors.New("protected")
				}
				return r.unprotected(n).admit(ctx)
			}

			sent := 0
			r.On(n, gate.SwitchesOff, admit).Step(func(ctx context.Context, p bmc.Permit) error {
				for ; sent < 2; sent++ {
					resume := queuetime.Of(ctx).Stop()
					time.Sleep(time.Minute)
					resume()
					if err := bmc.CheckPermit(ctx, p); err != nil {
						return err
					}
				}
				return nil
			})
			require.Equal(t, want, sent)
		})
	}
}
