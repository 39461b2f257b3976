// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"bytes"
	"container/heap"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/testkit/slow"
)

var modelRuns = flag.Int("model.runs", 20, "runs of the loss model for each path, loss rate and kind of BMC")

// modelClient puts a Conn on the model's network.
type modelClient struct {
	net    *network
	to     func(packet)
	conn   *Conn
	screen []byte
	marks  int
}

func (c *modelClient) Output(b []byte)     { c.screen = append(c.screen, b...) }
func (c *modelClient) Event(bmc.LineEvent) { c.marks++ }
func (c *modelClient) Busy() bool          { return false }

func (c *modelClient) SendPayload(h Header, chars []byte) {
	c.net.send(packet{h[0], h[1], h[2], h[3], chars}, c.to)
}

func (c *modelClient) SendCommand(rmcp.Request, bool) {
	c.net.send(packet{}, func(p packet) { c.net.send(p, func(packet) { c.conn.Reply(c.net.now, ours) }) })
}

func (c *modelClient) receive(p packet) {
	c.conn.Payload(c.net.now, append([]byte{p.seq, p.ack, p.count, p.op}, p.data...))
}

// runModel prints 400 lines while keys and pastes are typed.
func runModel(w *network, kind string, seed uint64) (screenExact, typedExact, marked bool) {
	c := &modelClient{net: w}
	var b modelBMC = &silent{net: w, to: c.receive, in: 1}
	if kind == "answers" { // with both numbers left over from the session before
		b = &answering{net: w, to: c.receive, seq: byte(1 + seed%15), last: byte(1 + seed%3)}
	}
	var input Input
	var printed, keyed []byte
	p := testParams
	p.Size, p.RoundTrip, c.to = safeSize, w.delay()+w.delay(), b.receive
	c.conn = NewConn(c, &input, p, 0)
	var step func(int)
	step = func(i int) {
		line, keys := fmt.Appendf(nil, "%04d the quick brown fox jumps\r\n", i), fmt.Appendf(nil, "k%d ", i)
		if i%50 == 7 {
			keys = bytes.Repeat([]byte("paste "), 20)
		}
		printed, keyed = append(printed, line...), append(keyed, keys...)
		b.print(line)
		input.Write(keys)
		c.conn.Tick(w.now)
		if i < 399 {
			w.after(30*time.Millisecond, func() { step(i + 1) })
		}
	}
	for step(0); (len(w.queue) > 0 || len(input.keys) > 0) && w.now < 10*time.Minute; {
		if due := c.conn.Due(); len(w.queue) == 0 || due < w.queue[0].at {
			w.now = due
			c.conn.Tick(due)
			continue
		}
		e := heap.Pop(&w.queue).(event)
		w.now = e.at
		e.f()
	}
	return bytes.Equal(c.screen, printed), bytes.Equal(b.typed(), keyed), c.marks > 0
}

// Typed text is always exact. Screens are exact up to 5 % loss, and wrong in at most 1 % of the runs beyond that.
func TestLossModel(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	const ms = time.Millisecond
	for _, loss := range []float64{0, .01, .05, .1, .2} {
		t.Run(fmt.Sprint(loss), func(t *testing.T) {
			runs, allWrong := 0, 0
			for _, way := range [][2]time.Duration{{ms, 4 * ms}, {30 * ms, 40 * ms}, {150 * ms, 30 * ms}} {
				for _, kind := range []string{"answers", "silent"} {
					name := fmt.Sprintf("loss %g, one way %s + %s, %s", loss, way[0], way[1], kind)
					wrong, unmarked := 0, 0
					for seed := range uint64(*modelRuns) {
						screen, typed, marked := runModel(&network{rnd: rand.New(rand.NewPCG(seed, 1)), loss: loss, base: way[0], jitter: way[1]}, kind, seed)
						assert.True(t, typed, "%s, seed %d: typed text", name, seed)
						assert.True(t, screen || loss > .05, "%s, seed %d: screen", name, seed)
						assert.False(t, marked && loss == 0, "%s, seed %d: a marker without loss", name, seed)
						if !screen {
							if wrong++; !marked {
								unmarked++
							}
						}
					}
					runs, allWrong = runs+*modelRuns, allWrong+wrong
					t.Logf("%s: %d of %d screens wrong, %d without a marker", name, wrong, *modelRuns, unmarked)
				}
			}
			assert.LessOrEqual(t, allWrong*100, runs, "wrong screens at loss %g", loss)
		})
	}
}
