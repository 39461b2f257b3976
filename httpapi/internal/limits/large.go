// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/node/inventory/wire"
)

const (
	maxDrive = 96 << 20 // bytes of a provision request: a config drive of 64 MiB takes 87 MiB in base64 with line breaks
	// MaxBesideDrive bounds the rest of such a request.
	MaxBesideDrive = maxBody
	slowestLink    = 128 << 10 // bytes per second
)

// TransferTime is the time that a config drive of this size adds to a deadline.
func TransferTime(size int) time.Duration { return time.Duration(size) * time.Second / slowestLink }

// ErrLargeBody says that ReadBody has left a body unread, wholly or in part, because only an authorized caller may send so much.
var ErrLargeBody = errors.New("the body is large")

// ErrDriveSize rejects a provision request that is too large. It has the form that clients show.
var ErrDriveSize = &wire.Refusal{Status: http.StatusRequestEntityTooLarge, Reason: refusedSize, Text: fmt.Sprintf(
	"Request body too large: wanted at most %d bytes, and at most %d beside the configdrive. A configdrive may have 64 MiB before it is packed.", maxDrive, MaxBesideDrive)}

var errNoDriveRoom = &wire.Refusal{
	Status: http.StatusServiceUnavailable, Reason: refusedMemory, Text: "The conductor receives as many large config drives as it may. Try again later.",
}

func carriesDrive(h *fasthttp.RequestHeader) bool {
	path := pathOf(h)
	if h.IsPost() {
		return bytes.HasSuffix(path, []byte("/deploy")) || bytes.HasSuffix(path, []byte("/rebuild"))
	}
	return h.IsPut() && bytes.HasSuffix(path, []byte("/states/provision"))
}

// ReadLarge reads the rest of a large body, of which start has been read. It first waits for room in the project's share, at most for half
// of BodyTimeout; "" is the system scope. The caller calls release once it has dropped the body and all that was made of it.
func (g *Gate) ReadLarge(ctx *fasthttp.RequestCtx, start []byte, project string) (release func(), err error) {
	size, timeout := ctx.Request.Header.ContentLength(), g.Limits().BodyTimeout
	room := size
	if size < 0 { // chunked
		size, room = 2*len(start), maxDrive
	}
	wait, cancel := context.WithTimeout(context.Background(), timeout/2)
	defer cancel()
	if release, err = g.drives.Take(wait, project, int64(room)); err != nil {
		return nil, errNoDriveRoom
	}
	body, began := append(make([]byte, 0, size+1), start...), time.Now() // the extra byte is for the read that finds the end
	for in := ctx.RequestBodyStream(); err == nil && len(body) <= room; {
		if len(body) == cap(body) {
			body = append(make([]byte, 0, min(2*len(body), room+1)), body...)
		}
		if c := ConnOf(ctx.Conn()); c != nil { // only bytes that have arrived buy time, so a client that stalls gives its room back soon
			_ = c.SetReadDeadline(began.Add(timeout + TransferTime(len(body))))
		}
		var n int
		n, err = in.Read(body[len(body):cap(body)])
		body = body[:len(body)+n]
	}
	switch {
	case len(body) > room:
		err = ErrDriveSize
	case errors.Is(err, io.EOF):
		err = checkComplete(&ctx.Request.Header, body)
	default:
		err = readError(err)
	}
	if err != nil {
		release()
		return nil, err
	}

	ctx.Request.SetBodyRaw(body)
	return release, nil
}

// SkipLarge ends a request whose large body has not been read to its end.
func (c *Conn) SkipLarge(ctx *fasthttp.RequestCtx) { c.closeUnread(ctx) }
