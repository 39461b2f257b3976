// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/internal/testkit/memnet"
)

// newMemoryCrowd is newCrowd for a test in a synctest bubble, whose clock stands still while a goroutine waits on a real socket.
func newMemoryCrowd(t *testing.T) *crowd {
	c := newCrowd(t)
	c.inMemory = true
	t.Cleanup(func() { time.Sleep(time.Minute) }) // Calls that were under way at the end run into their timeouts.
	return c
}

// memoryPorts maps addresses to listeners in memory. No address is used twice, so tests do not meet.
var (
	memoryPorts    sync.Map
	lastMemoryPort atomic.Int64
)

// memoryAddr has no port, so that nobody can dial it over TCP by mistake.
type memoryAddr string

func (memoryAddr) Network() string  { return "memory" }
func (a memoryAddr) String() string { return string(a) }

type memoryListener struct {
	*memnet.Listener
	addr memoryAddr
}

func (l memoryListener) Addr() net.Addr { return l.addr }

// listen opens a port that the crowd's members can reach.
func (c *crowd) listen() net.Listener {
	if !c.inMemory {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			c.t.Fatal(err)
		}
		return ln
	}
	ln := memoryListener{memnet.Listen(), memoryAddr(fmt.Sprint("memory-", lastMemoryPort.Add(1)))}
	memoryPorts.Store(ln.addr.String(), ln)
	c.t.Cleanup(func() { memoryPorts.Delete(ln.addr.String()) })
	return ln
}

// dial connects to a port that listen has opened.
func (c *crowd) dial(ctx context.Context, at string) (net.Conn, error) {
	if !c.inMemory {
		return new(net.Dialer).DialContext(ctx, "tcp", at)
	}
	ln, ok := memoryPorts.Load(at)
	if !ok {
		return nil, fmt.Errorf("nothing listens at %s", at)
	}
	return ln.(memoryListener).DialContext(ctx)
}

// dialer is the Dial of the crowd's members. On loopback they use the store's own.
func (c *crowd) dialer() func(context.Context, string) (net.Conn, error) {
	if !c.inMemory {
		return nil
	}
	return c.dial
}
