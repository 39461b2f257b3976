// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"ferrite/console/stream"
)

const (
	consoleSilence = 20 * time.Second // a conductor pings every 5 s
	consoleConnect = 45 * time.Second
	maxConsoleRead = 1 << 20
	consoleFrame   = 32 << 10
)

// ConsoleOptions say how to connect to a console.
type ConsoleOptions struct {
	Mode stream.Mode     // "" = write if the user may
	From stream.Position // of an earlier connection; zero = start with the recent output
}

// Console is a connection to a serial console. It stays open when the node's owner changes. One goroutine calls Next and
// Position; any may call the other methods.
type Console struct {
	path     string
	close    context.CancelFunc
	frames   wsutil.Reader
	position stream.Position

	writing sync.Mutex
	conn    io.Writer
}

// Console connects to a node's serial console until ctx ends or Close is called.
func (c *Client) Console(ctx context.Context, ident string, o ConsoleOptions) (*Console, error) {
	v := url.Values{"from": {o.From.String()}}
	if o.Mode != "" {
		v.Set("mode", string(o.Mode))
	}
	ctx, cancel := context.WithCancel(ctx)
	defer time.AfterFunc(consoleConnect, cancel).Stop()
	conn, err := c.upgrade(ctx, consolePath(ident)+"?"+v.Encode())
	if err != nil {
		cancel()
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	return &Console{path: consolePath(ident), close: cancel, conn: conn, position: o.From, frames: *wsutil.NewClientSideReader(bufio.NewReader(conn))}, nil
}

// upgrade opens a WebSocket through the HTTP client, so that its TLS and proxy settings apply.
func (c *Client) upgrade(ctx context.Context, path string) (io.ReadWriteCloser, error) {
	if c.baseErr != nil {
		return nil, c.baseErr
	}
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base.String()+path, nil)
	if err != nil {
		return nil, err
	}
	for name, value := range map[string]string{
		"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", headerVersion: c.version, "User-Agent": c.agent,
		"Sec-WebSocket-Key": base64.StdEncoding.EncodeToString([]byte(rand.Text()[:16])),
	} {
		q.Header.Set(name, value)
	}
	c.sign(q)
	long := *c.http
	long.Timeout = 0
	r, err := long.Do(q)
	if err != nil {
		return nil, err
	}
	if conn, ok := r.Body.(io.ReadWriteCloser); ok && r.StatusCode == http.StatusSwitchingProtocols {
		return conn, nil
	}
	defer r.Body.Close()
	if r.StatusCode == http.StatusOK {
		return nil, fmt.Errorf("GET %s: wanted a WebSocket, found a plain answer: a proxy must pass the Upgrade header on", path)
	}
	b, _ := io.ReadAll(io.LimitReader(r.Body, maxConsoleRead)) // the status says enough
	return nil, readError(http.MethodGet, path, r, b)
}

// Next waits for an event. An *Error means that the conductor has refused to continue. After other errors, connect again from Position.
func (c *Console) Next() (stream.Event, error) {
	for {
		op, data, err := c.readMessage()
		switch {
		case err != nil:
			return stream.Event{}, err
		case op == ws.OpClose:
			return stream.Event{}, io.EOF
		case op == ws.OpPing && c.writing.TryLock(): // a long paste must not hold up the output
			_ = ws.WriteFrame(c.conn, ws.MaskFrame(ws.NewPongFrame(data))) // the next read reports a broken connection
			c.writing.Unlock()
		case op == ws.OpBinary:
			c.position.Offset += uint64(len(data))
			return stream.Event{Type: stream.OutputEvent, Data: data}, nil
		case op == ws.OpText:
			return c.decode(data)
		}
	}
}

func (c *Console) readMessage() (ws.OpCode, []byte, error) {
	defer time.AfterFunc(consoleSilence, c.close).Stop()
	h, err := c.frames.NextFrame()
	if err != nil {
		return 0, nil, err
	}
	data, err := io.ReadAll(io.LimitReader(&c.frames, maxConsoleRead))
	if len(data) == maxConsoleRead {
		err = wsutil.ErrFrameTooLarge
	}
	return h.OpCode, data, err
}

func (c *Console) decode(data []byte) (stream.Event, error) {
	var m struct {
		stream.Event
		Error streamError
	}
	if err := json.Unmarshal(data, &m); err != nil {
		return m.Event, fmt.Errorf("GET %s: wanted a console event, found %q: %w", c.path, clip(string(data)), err)
	}
	if m.Error.Code != 0 {
		return m.Event, m.Error.at(c.path)
	}
	if m.Position.Epoch != 0 {
		c.position = m.Position
	}
	return m.Event, nil
}

// Position is where the next output begins.
func (c *Console) Position() stream.Position { return c.position }

// Write types b. A marker reports input that the machine did not get.
func (c *Console) Write(b []byte) (n int, err error) {
	for chunk := range slices.Chunk(b, consoleFrame) {
		if err := c.writeFrame(ws.NewBinaryFrame(chunk)); err != nil {
			return n, err
		}
		n += len(chunk)
	}
	return n, nil
}

// Send sends a command, such as a break. A marker reports a refusal.
func (c *Console) Send(command stream.Command) error {
	b, err := json.Marshal(command)
	if err != nil {
		return err
	}
	return c.writeFrame(ws.NewTextFrame(b))
}

func (c *Console) writeFrame(f ws.Frame) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	_, err := c.conn.Write(ws.MustCompileFrame(ws.MaskFrame(f)))
	return err
}

// Close ends the connection. The console stays enabled.
func (c *Console) Close() { c.close() }
