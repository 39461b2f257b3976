// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"cmp"
	"errors"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"

	"ferrite/bmc"
)

// keepAlive is the time between two probes, and the time for the answer to one.
const keepAlive = 20 * time.Second

var errUnknownShell = errors.New("this console can only be watched, because the keys that lead to its BMC's shell " +
	"are unknown; use the console interface ipmitool-socat to type")

// Line implements bmc.Line and bmc.GuardedLine, once it is attached.
type Line struct {
	conn    ssh.Conn
	channel ssh.Channel
	way     Way
	prompts chan struct{} // signals a prompt before the line is attached; closed when the session has ended

	delivery sync.Mutex   // orders the calls of the sink, and guards these two
	sink     bmc.LineSink // nil = not attached yet
	held     []byte       // the output since the last prompt, until then

	mu     sync.Mutex // guards the rest; never held while the sink or the network is called
	filter escapeFilter
	queue  [][]byte // the first is being sent; nil stands for a break
	queued int      // bytes in the queue
	ended  bool
	reason string // of the end; "" = Close was called
}

// Refuses implements bmc.GuardedLine.
func (l *Line) Refuses(trusted bool) error {
	switch {
	case !l.way.TakesInput():
		return errUnknownShell
	case !l.way.Direct && !trusted:
		return bmc.ErrShell
	default:
		return nil
	}
}

// Write implements bmc.Line. All viewers pass the one filter, so two cannot put an escape together.
func (l *Line) Write(b []byte) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended {
		return 0
	}

	b = b[:min(len(b), bmc.LineQueue-l.queued)]
	if passed := l.filter.append(nil, b); passed != nil {
		l.enqueue(passed)
	}
	return len(b)
}

// Break implements bmc.Line.
func (l *Line) Break() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.ended && len(l.queue) < bmc.LineQueue {
		l.enqueue(nil)
	}
}

// enqueue needs l.mu.
func (l *Line) enqueue(input []byte) {
	l.queue = append(l.queue, input)
	l.queued += len(input)
	if len(l.queue) == 1 {
		go l.send(input)
	}
}

// send empties the queue, whose first entry it gets.
func (l *Line) send(input []byte) {
	for more := true; more; input, more = l.next() {
		var err error
		if input == nil {
			_, err = l.channel.SendRequest("break", false, ssh.Marshal(struct{ Milliseconds uint32 }{500}))
		} else {
			_, err = l.channel.Write(input)
		}
		if err != nil {
			l.end("the SSH connection has broken")
			return
		}
	}
}

func (l *Line) next() (input []byte, more bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queued -= len(l.queue[0])
	l.queue = l.queue[1:]
	if len(l.queue) == 0 {
		return nil, false
	}
	return l.queue[0], true
}

// Close implements bmc.Line.
func (l *Line) Close() { l.end("") }

// end closes the connection, and returns the event of the first reason for that.
func (l *Line) end(reason string) bmc.LineEvent {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.ended {
		l.ended, l.reason = true, reason
		_ = l.conn.Close() // it sends nothing
	}
	return bmc.LineEvent{Kind: bmc.LineLost, Reason: l.reason, Unconfirmed: l.queued}
}

func (l *Line) read() {
	watch := promptWatch{prompt: l.way.Shell.Prompt, tail: []byte("\n")}
	buf := make([]byte, 1024)
	reason := ""
	for reason == "" {
		n, err := l.channel.Read(buf)
		if err != nil {
			break
		}
		if !l.deliver(buf[:n], watch.finds(buf[:n])) {
			reason = "the BMC has left the console for its own shell"
		}
	}
	lost := l.end(cmp.Or(reason, "the SSH session has ended"))

	l.delivery.Lock()
	defer l.delivery.Unlock()
	close(l.prompts)
	if l.sink != nil && lost.Reason != "" {
		l.sink.Event(lost)
	}
}

// deliver reports false if an attached line is back at the prompt.
func (l *Line) deliver(output []byte, hasPrompt bool) bool {
	l.delivery.Lock()
	defer l.delivery.Unlock()
	switch {
	case l.sink != nil && hasPrompt:
		return false
	case l.sink != nil:
		l.sink.Output(output)
	case hasPrompt:
		l.held = nil
		if len(l.prompts) == 0 {
			l.prompts <- struct{}{}
		}
	case len(l.held) < maxHeld:
		l.held = append(l.held, output...)
	}
	return true
}

// probe ends the line if a server that has answered before falls silent. Any other is left to TCP's keepalive.
func (l *Line) probe(hasAnswered bool) {
	if hasAnswered {
		limit := time.AfterFunc(keepAlive, func() { l.end("the BMC stopped answering") })
		defer limit.Stop()
	}
	if _, _, err := l.conn.SendRequest("keepalive@openssh.com", true, nil); err == nil {
		time.AfterFunc(keepAlive, func() { l.probe(true) })
	}
}
