// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strconv"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/internal/errcode"
	"ferrite/internal/host/openfiles"
	"ferrite/internal/netutil/rawtcp"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// listener admits its connections through the gate. It may be closed twice: by Shutdown and by fasthttp.
type listener struct {
	net.Listener
	gate  *Gate
	close func() error
}

// Close closes the listener the first time.
func (l *listener) Close() error { return l.close() }

// Accept waits for an admitted connection. When descriptors run out it closes an idle one; further clients stay in the kernel's queue.
func (l *listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		switch {
		case errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE):
			l.gate.log.Error("no free file descriptor for an API client: raise the limit (LimitNOFILE=)", "err", err)
			if l.gate.evict() {
				l.gate.refusedConns.add(closedForFiles)
			} else {
				time.Sleep(50 * time.Millisecond) // until some request ends
			}
			continue
		case err != nil:
			return nil, err
		}
		openfiles.Opened()
		if in := l.gate.admit(c); in != nil {
			return in, nil
		}
	}
}

// admit registers a new connection, or refuses it and returns nil.
func (g *Gate) admit(raw net.Conn) net.Conn {
	c, l := &Conn{Conn: raw, rw: rawtcp.Wrap(raw), gate: g, from: remoteKey(raw)}, g.limits.Load()
	g.mu.Lock()
	if c.from.IsValid() && g.from[c.from] >= l.PerAddress {
		g.mu.Unlock()
		g.refusedConns.add(refusedAddress)
		g.refuse(raw, "Too many connections from "+c.from.String()+": wanted at most "+strconv.Itoa(l.PerAddress)+". Close some, or use them for more than one request.")
		return nil
	}
	var out *Conn
	if len(g.conns) >= l.Connections {
		if out = g.removeOldestLocked(); out == nil {
			g.mu.Unlock()
			g.refusedConns.add(refusedTotal)
			g.refuse(raw, "Too many connections: all "+strconv.Itoa(l.Connections)+" are at work. Try again later.")
			return nil
		}
	}
	g.conns[c] = struct{}{}
	if c.from.IsValid() {
		g.from[c.from]++
	}
	c.idle = g.waiting.PushBack(c)
	g.mu.Unlock()
	if out != nil {
		g.refusedConns.add(closedIdle)
		_ = out.Conn.Close() // its goroutine ends
	}
	return c
}

// evict closes the connection that has waited longest.
func (g *Gate) evict() bool {
	g.mu.Lock()
	out := g.removeOldestLocked()
	g.mu.Unlock()
	return out != nil && out.Conn.Close() == nil
}

// removeOldestLocked unregisters the connection that has waited longest.
func (g *Gate) removeOldestLocked() *Conn {
	first := g.waiting.Front()
	if first == nil {
		return nil
	}
	c := first.Value.(*Conn)
	g.removeLocked(c)
	return c
}

// removeLocked unregisters a connection, once.
func (g *Gate) removeLocked(c *Conn) {
	if c.closed {
		return
	}
	c.closed = true
	delete(g.conns, c)
	if c.from.IsValid() {
		if g.from[c.from]--; g.from[c.from] == 0 {
			delete(g.from, c.from)
		}
	}
	g.markBusyLocked(c)
}

func (g *Gate) markBusyLocked(c *Conn) {
	if c.idle != nil {
		g.waiting.Remove(c.idle)
		c.idle = nil
	}
}

// state is fasthttp's ConnState callback. Once a response is sent, it releases the connection's bytes and marks it as idle.
func (g *Gate) state(nc net.Conn, state fasthttp.ConnState) {
	c := ConnOf(nc)
	if c == nil || state != fasthttp.StateIdle {
		return
	}
	c.Release()
	g.mu.Lock()
	defer g.mu.Unlock()
	if !c.closed && c.idle == nil {
		c.idle = g.waiting.PushBack(c)
	}
}

// refuse tells a client why its connection is closed.
func (g *Gate) refuse(raw net.Conn, text string) {
	select {
	case g.refusing <- struct{}{}:
	default:
		_ = raw.Close()
		return
	}
	go func() {
		defer func() { _ = raw.Close(); <-g.refusing }()
		if g.tls != nil {
			return
		}
		_ = raw.SetDeadline(time.Now().Add(refuseTime))
		wait := "Retry-After: " + strconv.Itoa(RetryAfter(node.RankRecord, 0)) + "\r\n"
		response := closingResponse(http.StatusServiceUnavailable, errcode.Overloaded, text, wait)
		if _, err := raw.Write(response); err == nil {
			discard(raw, refuseTime)
		}
	}()
}

// discard reads what the client still sends: a connection closed over unread bytes is reset, and the client would not
// see its answer.
func discard(c net.Conn, limit time.Duration) {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
	if c.SetReadDeadline(time.Now().Add(limit)) == nil {
		_, _ = io.CopyN(io.Discard, c, maxDiscard)
	}
}

// closingResponse builds a response after which the connection is closed.
func closingResponse(status int, code, text, header string) []byte {
	header += errcode.Header + ": " + code + "\r\n" + errcode.RetryHeader + ": " + errcode.RetryOf(code) + "\r\n"
	body := wire.AppendFlat(nil, status, text)
	return append([]byte("HTTP/1.1 "+strconv.Itoa(status)+" "+http.StatusText(status)+"\r\nContent-Type: application/json\r\n"+header+
		"Connection: close\r\nContent-Length: "+strconv.Itoa(len(body))+"\r\n\r\n"), body...)
}

// remoteKey returns the AddressKey of a TCP client, and the zero address for any other.
func remoteKey(c net.Conn) netip.Addr {
	t, _ := c.RemoteAddr().(*net.TCPAddr)
	return AddressKey(t.AddrPort().Addr())
}

// AddressKey returns the key that a client is counted by: its IPv4 address, or its IPv6 /64, since one host has the whole prefix.
func AddressKey(a netip.Addr) netip.Addr {
	if a = a.Unmap(); a.Is6() {
		return netip.PrefixFrom(a, 64).Masked().Addr()
	}
	return a
}
