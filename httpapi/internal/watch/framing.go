// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"fmt"
	"io"
	"strconv"

	"github.com/gobwas/ws"

	"ferrite/httpapi/internal/socket"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// framing carries the messages of a watch: as server-sent events or over a WebSocket.
type framing interface {
	message(rev node.Rev, json []byte) []byte
	// farewell is the end of the stream; failure may be nil.
	farewell(failure *wire.Refusal) []byte
	// drain reads from the client until it has gone.
	drain(in io.Reader, out io.Writer)
}

func failureJSON(e *wire.Refusal) []byte {
	b := wire.AppendString(fmt.Appendf(nil, `{"error":{"code":%d,"message":`, e.Status), e.Text)
	return fmt.Appendf(b, `,"error_code":%q,"retry":%q}}`, e.ErrorCode(), errcode.RetryOf(e.ErrorCode()))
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

// chunkedStream sends each event as one chunk. That is part of the frame, so watchers share it too.
type chunkedStream struct{ eventStream }

func (f chunkedStream) message(rev node.Rev, json []byte) []byte {
	return chunk(f.eventStream.message(rev, json))
}

func (f chunkedStream) farewell(failure *wire.Refusal) (b []byte) {
	if failure != nil {
		b = chunk(f.eventStream.farewell(failure))
	}
	return append(b, chunk(nil)...) // an empty chunk ends the body
}

func chunk(data []byte) []byte {
	return fmt.Appendf(make([]byte, 0, len(data)+16), "%x\r\n%s\r\n", len(data), data)
}

type webSocket struct{}

func (webSocket) message(_ node.Rev, json []byte) []byte {
	return ws.MustCompileFrame(ws.NewTextFrame(json))
}

func (f webSocket) farewell(failure *wire.Refusal) (b []byte) {
	if failure != nil {
		b = f.message(0, failureJSON(failure))
	}
	return append(b, socket.CloseFrame(ws.StatusNormalClosure, failure)...)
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
