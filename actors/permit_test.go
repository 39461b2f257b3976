// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/gate"
)

// An operation of several commands, with a pause between them that is longer than valid, does not restart for ever: a permit is
// renewed when the BMC's turn has come. One whose operation has another owner is not.
func TestAnOldPermitIsRenewedWhenItsTurnHasCome(t *testing.T) { // S9, S10
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Policy.Valid = time.Second })
		id := w.create(nil)
		w.must(id, node.SetProvision{Verb: "manage"})
		w.wait(id, "manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable && idle(n) })
		begun := 0
		again, stolen := make(chan error, 1), make(chan error, 1)
		w.m.set(func() {
			w.m.hold = func(p bmc.Permit) {
				if begun++; begun > 1 {
					return
				}
				ends := func() {
					for p.Live() {
						time.Sleep(time.Millisecond)
					}
				}
				ends()
				again <- p.OK(context.Background())
				ends()
				n, _ := w.store.Node(id)
				foreign := *n
				foreign.Owner.Incarnation++
				pass, _ := gate.Check[any](id, gate.Reads, gate.Accepted, nil)
				_, err := w.f.permits.Take(context.Background(), &foreign, gate.Reads, pass)
				stolen <- err
			}
		})
		w.must(id, node.SetPower{Target: node.PowerOn})
		if err := <-again; err != nil {
			t.Errorf("a permit whose operation goes on was not renewed: %v", err)
		}
		if err := <-stolen; !errors.Is(err, bmc.ErrPermit) {
			t.Errorf("a permit whose operation is another owner's gave %v: wanted it refused", err)
		}
		w.wait(id, "power on", func(n *node.Node) bool { return n.PowerState == node.PowerOn && idle(n) })
		if got := w.m.sent(); got != "[on]" || begun != 1 {
			t.Errorf("sent %s, begun %d times: wanted one power on", got, begun)
		}
	})
}
