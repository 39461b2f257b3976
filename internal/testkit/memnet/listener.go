// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package memnet

import (
	"context"
	"net"
)

// Listener accepts the connections that its DialContext makes.
type Listener struct {
	conns chan net.Conn
	life  context.Context
	end   context.CancelFunc
}

// Listen returns a new listener.
func Listen() *Listener {
	life, end := context.WithCancel(context.Background())
	return &Listener{make(chan net.Conn), life, end}
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.life.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. Connections stay open.
func (l *Listener) Close() error { l.end(); return nil }

// Addr implements net.Listener. The address cannot be dialed over a real network.
func (*Listener) Addr() net.Addr { return &net.UnixAddr{Net: "memory", Name: "memory"} }

// DialContext waits until the listener accepts the connection. Each direction buffers 64 writes, or 256 KB.
func (l *Listener) DialContext(ctx context.Context) (net.Conn, error) {
	return l.connect(ctx, l.Addr(), l.Addr())
}

func (l *Listener) connect(ctx context.Context, from, to net.Addr) (net.Conn, error) {
	client, a := net.Pipe()
	b, server := net.Pipe()
	select {
	case l.conns <- &conn{server, to, from}:
	case <-l.life.Done():
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	relay(a, b)
	relay(b, a)
	return &conn{client, from, to}, nil
}

// conn is one end of a connection.
type conn struct {
	net.Conn
	local, remote net.Addr
}

// LocalAddr implements net.Conn.
func (c *conn) LocalAddr() net.Addr { return c.local }

// RemoteAddr implements net.Conn.
func (c *conn) RemoteAddr() net.Addr { return c.remote }

// relay copies through a buffer, and closes the destination after the last byte.
func relay(to, from net.Conn) {
	chunks := make(chan []byte, 64)
	go func() {
		defer close(chunks)
		for {
			b := make([]byte, 4<<10)
			n, err := from.Read(b)
			if err != nil {
				return
			}
			chunks <- b[:n]
		}
	}()
	go func() {
		defer to.Close()
		for b := range chunks {
			_, _ = to.Write(b) // What is sent to a closed peer is dropped, until the other direction has ended the connection.
		}
	}()
}
