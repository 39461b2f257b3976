// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"fmt"
	"io"
	"strconv"

	"github.com/gobwas/ws"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/wire"
	"ferrite/node"
)

// framing carries the messages of a watch: as server-sent events or over a WebSocket.
type framing interface {
	message(rev node.Rev, json []byte) []byte
	// farewell is the end of the stream; failure may be nil.
	farewell(failure *wire.Refusal) []byte
	// drain reads from the client until it has gone.
	drain(in io.Reader, out io.Writer)
}

func (r *request) wantsWebSocket() bool {
	return bytes.EqualFold(r.ctx.Request.Header.Peek("Upgrade"), []byte("websocket"))
}

// chooseFraming gives the framing that the client asks for, and the HTTP response header that starts it.
func (r *request) chooseFraming() (framing, []byte, error) {
	id := "Openstack-Request-Id: " + r.id + "\r\n"
	if !r.wantsWebSocket() {
		return eventStream{}, []byte("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nCache-Control: no-store\r\n" +
			"X-Accel-Buffering: no\r\nConnection: close\r\n" + id + "\r\n"), nil
	}
	if err := auth.CheckOrigin(r.ctx, r.base); err != nil {
		return nil, nil, err
	}
	var answer bytes.Buffer
	isBinary := func(name []byte) bool { return string(name) == "binary" } // older VNC clients insist on this subprotocol
	_, err := ws.Upgrader{Protocol: isBinary, Header: ws.HandshakeHeaderString(id)}.Upgrade(struct {
		io.Reader
		io.Writer
	}{bytes.NewReader(r.ctx.Request.Header.Header()), &answer})
	if err != nil {
		r.header("Sec-WebSocket-Version", "13")
		return nil, nil, invalid("Invalid WebSocket request: %s.", err)
	}
	return webSocket{}, answer.Bytes(), nil
}

func failureJSON(e *wire.Refusal) []byte {
	return append(wire.AppendString(fmt.Appendf(nil, `{"error":{"code":%d,"message":`, e.Status), e.Text), "}}"...)
}

type eventStream struct{}

func (eventStream) message(rev node.Rev, json []byte) []byte {
	b := strconv.AppendUint(append(make([]byte, 0, len(json)+40), "id: "...), uint64(rev), 10)
	return append(append(append(b, "\ndata: "...), json...), "\n\n"...)
}

func (eventStream) farewell(failure *wire.Refusal) []byte {
	if failure == nil {
		return nil
	}
	return fmt.Appendf(nil, "data: %s\n\n", failureJSON(failure))
}

func (eventStream) drain(in io.Reader, _ io.Writer) { _, _ = in.Read(make([]byte, 1)) }

type webSocket struct{}

// privateCloseCodes is where the close codes of applications begin: HTTP's 410 becomes 4410.
const privateCloseCodes = 4000

func (webSocket) message(_ node.Rev, json []byte) []byte {
	return ws.MustCompileFrame(ws.NewTextFrame(json))
}

func (f webSocket) farewell(failure *wire.Refusal) []byte {
	var b []byte
	code := ws.StatusNormalClosure
	if failure != nil {
		b, code = f.message(0, failureJSON(failure)), ws.StatusCode(privateCloseCodes+failure.Status) //nolint:gosec // an HTTP status
	}
	return append(b, ws.MustCompileFrame(ws.NewCloseFrame(ws.NewCloseFrameBody(code, "")))...)
}

// drain answers pings. A watch takes no input, so short messages are ignored and long ones end it.
func (webSocket) drain(in io.Reader, out io.Writer) {
	for {
		h, err := ws.ReadHeader(in)
		if err != nil || h.Length > ws.MaxControlFramePayloadSize || ws.CheckHeader(h, ws.StateServerSide) != nil {
			return
		}
		payload := make([]byte, h.Length)
		if _, err := io.ReadFull(in, payload); err != nil || h.OpCode == ws.OpClose {
			return
		}
		if h.OpCode == ws.OpPing {
			ws.Cipher(payload, h.Mask, 0)
			if _, err := out.Write(ws.MustCompileFrame(ws.NewPongFrame(payload))); err != nil {
				return
			}
		}
	}
}
