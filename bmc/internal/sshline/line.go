// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"

	"ferrite/bmc"
)

const (
	keepAlive = 20 * time.Second // between two probes, and for the answer to one
	quietTime = 2 * time.Second  // without output after a prompt, until the line ends

	leftConsole = "the BMC has left the console for its own shell"
	howToType   = "to type, use the console interface ipmitool-socat, or, if the login shows a shell with a prompt, " +
		"describe that in redfish.ssh_shells_file"
)

var errWatchOnly = errors.New("this console can only be watched")

// Line implements bmc.Line and bmc.GuardedLine, once it is attached.
type Line struct {
	conn     ssh.Conn
	wire     *wire
	channel  ssh.Channel
	way      Way
	arrivals chan struct{} // signals output before the line is attached; closed when the session has ended

	delivery sync.Mutex   // orders the calls of the sink, and guards these two
	sink     bmc.LineSink // nil = not attached yet, or lost
	held     []byte       // the output since the last command, until then

	mu     sync.Mutex // guards the rest; never held while the sink or the network is called
	guard  guard
	quiet  *time.Timer // ends the line after a prompt
	told   time.Time   // when viewers last heard of a dropped key
	queue  [][]byte    // the first is being sent; nil stands for a break
	queued int         // bytes in the queue
	ended  bool
	reason string // of the end; "" = Close was called
}

// Refuses implements bmc.GuardedLine.
func (l *Line) Refuses(trusted bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.refuses(trusted)
}

// refuses needs l.mu.
func (l *Line) refuses(trusted bool) error {
	switch sign := l.guard.shell.Sign; {
	case l.way.Direct:
		return nil
	case sign == "":
		return fmt.Errorf("%w, because no sign is known that tells it from the BMC's shell; %s", errWatchOnly, howToType)
	case !l.guard.signed:
		return fmt.Errorf("%w, because the BMC's shell has not printed %q; %s", errWatchOnly, sign, howToType)
	case !l.way.knowsQuitKey():
		return fmt.Errorf("%w, because the BMC's quit key %.80q is not understood; %s", errWatchOnly, l.way.QuitKey, howToType)
	case !trusted:
		return bmc.ErrShell
	default:
		return nil
	}
}

// takesKeys needs l.mu.
func (l *Line) takesKeys() bool { return !l.ended && !l.guard.sawPrompt && l.refuses(true) == nil }

// Write implements bmc.Line. All viewers pass the one filter, so two cannot put an escape together.
func (l *Line) Write(b []byte) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.guard.sawPrompt { // the output may never pause
		l.hangUp(leftConsole)
	}
	if !l.takesKeys() {
		return 0
	}

	b = b[:min(len(b), bmc.LineQueue-l.queued)]
	passed := l.guard.filter.append(nil, b)
	if passed != nil {
		l.enqueue(passed)
	}

	if len(passed) < len(b) && time.Since(l.told) > time.Second {
		l.told = time.Now()
		go l.tell("a key was dropped, because it would lead to the BMC's shell")
	}
	return len(b)
}

func (l *Line) tell(text string) {
	l.delivery.Lock()
	defer l.delivery.Unlock()
	if l.sink != nil {
		l.sink.Event(bmc.LineEvent{Kind: bmc.LineNote, Reason: text})
	}
}

// Break implements bmc.Line.
func (l *Line) Break() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.takesKeys() && len(l.queue) < bmc.LineQueue {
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
	isCut := l.ended || l.wire.broken.Load() // else the BMC has ended the session, perhaps for a person
	l.hangUp(reason)
	return bmc.LineEvent{Kind: bmc.LineLost, Reason: l.reason, Unconfirmed: l.queued, MayLinger: isCut && !l.guard.sawPrompt}
}

// hangUp needs l.mu.
func (l *Line) hangUp(reason string) {
	if !l.ended {
		l.ended, l.reason = true, reason
		_ = l.conn.Close() // it sends nothing
	}
}

func (l *Line) read() {
	buf := make([]byte, 1024)
	for {
		n, err := l.channel.Read(buf)
		if err != nil || !l.deliver(buf[:n]) {
			break
		}
	}
	lost := l.end("the SSH session has ended")

	l.delivery.Lock()
	defer l.delivery.Unlock()
	close(l.arrivals)
	if l.sink != nil && lost.Reason != "" {
		l.sink.Event(lost)
	}
	l.sink = nil
}

// deliver reports whether more output is wanted.
func (l *Line) deliver(output []byte) bool {
	l.delivery.Lock()
	defer l.delivery.Unlock()
	if l.sink == nil {
		l.held = append(l.held, output...)
		if len(l.arrivals) == 0 {
			l.arrivals <- struct{}{}
		}
		return len(l.held) < maxHeld
	}

	hasSign, ended := l.watch(output)
	l.sink.Output(output)
	if hasSign {
		l.sink.Event(bmc.LineEvent{Kind: bmc.LineNote, Reason: "the BMC has attached the console"})
	}
	return !ended
}

// watch shows output to the guard. After a prompt, the line ends once the output pauses, because that may be the machine's.
func (l *Line) watch(output []byte) (hasSign, ended bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.guard
	l.guard.see(output)

	keysWait := len(l.queue) > 1
	switch {
	case !l.guard.sawPrompt:
	case keysWait:
		l.hangUp(leftConsole)
	case l.quiet == nil:
		l.quiet = time.AfterFunc(quietTime, func() { l.end(leftConsole) })
	default:
		l.quiet.Reset(quietTime)
	}
	return l.guard.signed && !before.signed, l.ended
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
