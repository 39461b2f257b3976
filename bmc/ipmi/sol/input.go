// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"sync"

	"ferrite/bmc"
)

// breakKey stands for a serial break in the queue.
const breakKey = 0x100

// Input holds typed characters until the BMC has accepted them. The zero value is an empty queue.
type Input struct {
	mu     sync.Mutex
	keys   []uint16
	closed bool
}

// Write queues as much of b as fits and returns that count.
func (in *Input) Write(b []byte) int {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.closed {
		return 0
	}
	n := max(0, min(len(b), bmc.LineQueue-len(in.keys)))
	for _, c := range b[:n] {
		in.keys = append(in.keys, uint16(c))
	}
	return n
}

// Break queues a serial break. A full queue has room for one.
func (in *Input) Break() {
	in.mu.Lock()
	defer in.mu.Unlock()
	if !in.closed && len(in.keys) <= bmc.LineQueue {
		in.keys = append(in.keys, breakKey)
	}
}

// Close empties the queue permanently and returns how many characters it held.
func (in *Input) Close() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	n := len(in.keys)
	in.keys, in.closed = nil, true
	return n
}

// peek returns the content of the next packet: up to size characters appended to buf, or a break alone.
func (in *Input) peek(buf []byte, size int) (chars []byte, flags byte) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if len(in.keys) > 0 && in.keys[0] == breakKey {
		return buf, flagBreak
	}
	for _, k := range in.keys[:min(size, len(in.keys))] {
		if k == breakKey {
			break
		}
		buf = append(buf, byte(k))
	}
	return buf, 0
}

// discard removes up to n entries from the front and returns their count.
func (in *Input) discard(n int) int {
	in.mu.Lock()
	defer in.mu.Unlock()
	n = min(n, len(in.keys))
	if in.keys = in.keys[n:]; len(in.keys) == 0 {
		in.keys = nil
	}
	return n
}
