// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sim/toyshell"
	"ferrite/node"
)

// outputPace is the shortest time between two deliveries of a running command's output.
const outputPace = 10 * time.Millisecond

// line is a serial line to a toy shell. It has a timer only while there is something to deliver.
type line struct {
	driver *driver
	uuid   string
	sink   bmc.LineSink

	delivering sync.Mutex // serializes the calls of the sink

	mu      sync.Mutex // guards below
	machine toyshell.Machine
	timer   *time.Timer
	queued  int // bytes written since the last delivery
	evicted bool
	closed  bool
}

// OpenLine connects to a toy shell at its prompt. The shell follows the node's power if the power interface is fake too.
func (f *driver) OpenLine(ctx context.Context, n *node.Node, p bmc.Permit, s bmc.LineSink, force bool) (bmc.Line, error) {
	if err := permitted(ctx, p); err != nil {
		return nil, err
	}
	if text, _ := n.DriverInfo[ConsoleError].(string); text != "" {
		return nil, errors.New(text)
	}
	l := &line{driver: f, uuid: n.UUID, sink: s, machine: toyshell.Machine{Name: cmp.Or(n.Name, n.UUID)}}
	f.mu.Lock()
	defer f.mu.Unlock()
	if old := f.lines[n.UUID]; old != nil {
		if !force {
			return nil, bmc.ErrLineTaken
		}
		old.change(func() { old.evicted = true })
	}
	f.lines[n.UUID] = l
	if n.PowerState != node.PowerOff || n.Interfaces["power"] != "fake" {
		l.machine.Resume()
		l.Write([]byte("\r"))
	}
	return l, nil
}

// switchMachine passes a power action on to the node's shell, if its line is open.
func (f *driver) switchMachine(n *node.Node, a bmc.Action) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch l := f.lines[n.UUID]; {
	case l == nil:
	case a == bmc.Off || a == bmc.SoftOff:
		l.change(l.machine.Off)
	default:
		l.change(func() { l.machine.Boot(time.Now(), devices[0]) })
	}
}

// Write types at the shell.
func (l *line) Write(b []byte) (n int) {
	l.change(func() {
		n = min(len(b), bmc.LineQueue-l.queued)
		l.queued += n
		l.machine.Type(b[:n])
	})
	return n
}

// Break sends a serial break.
func (l *line) Break() { l.change(l.machine.Break) }

// Close ends the line and its shell.
func (l *line) Close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.driver.mu.Lock()
	defer l.driver.mu.Unlock()
	if l.driver.lines[l.uuid] == l {
		delete(l.driver.lines, l.uuid)
	}
}

// change runs do under the lock of an open line and schedules a delivery.
func (l *line) change(do func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.evicted {
		return
	}
	do()
	if l.timer == nil {
		l.timer = time.AfterFunc(0, l.deliver)
	} else {
		l.timer.Reset(0)
	}
}

func (l *line) deliver() {
	defer func() {
		if p := recover(); p != nil {
			l.driver.log.Error("the receiver of a fake console failed", "node", l.uuid, "panic", p)
		}
	}()
	l.delivering.Lock()
	defer l.delivering.Unlock()
	out, evicted := l.collect()
	if len(out) > 0 {
		l.sink.Output(out)
	}
	if evicted {
		l.sink.Event(bmc.LineEvent{Kind: bmc.LineLost, Reason: "another session took the line"})
	}
}

func (l *line) collect() (out []byte, evicted bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, false
	}
	out, next := l.machine.Run(time.Now())
	if !next.IsZero() {
		l.timer.Reset(max(time.Until(next), outputPace))
	}
	l.queued, l.closed = 0, l.evicted
	return out, l.evicted
}
