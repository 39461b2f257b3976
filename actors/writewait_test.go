// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// lateLooks shows no write, and answers all looks at the same moment.
type lateLooks struct{ at time.Time }

func (l lateLooks) FindWrite(context.Context, *node.Node) node.FirmwareWrite {
	time.Sleep(time.Until(l.at))
	return node.FirmwareWrite{}
}

func TestStartsWhoseLooksEndTogetherTakeTurns(t *testing.T) { // P10, P12
	bubble.Test(t, func(t *testing.T) {
		looks := lateLooks{time.Now().Add(time.Minute + time.Second/2)}
		w := newWorld(t, func(c *Config) {
			c.Policy.ForcePower = true
			c.PowerOnEvery = time.Second
			c.Drivers["ipmitool"].Writes = looks
		})
		var ids []string
		for range 3 {
			id := w.create(nil)
			w.must(id, node.SetPower{Target: node.PowerOn})
			w.wait(id, "power on", idle)
			w.must(id, node.SetProvision{Verb: "manage"})
			w.wait(id, "manageable", idle)
			ids = append(ids, id)
		}

		var starts atomic.Int32
		w.m.set(func() {
			w.m.power = node.PowerOff
			w.m.deaf = true
			w.m.check = func(*node.Node, bmc.Action) { starts.Add(1) }
		})
		w.round(ids[2])

		time.Sleep(time.Until(looks.at))
		for i := range ids {
			time.Sleep(time.Second)
			assert.EqualValues(t, i+1, starts.Load())
		}
	})
}
