// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/valyala/fasthttp"

	"ferrite/internal/errcode"
	"ferrite/node/inventory/wire"
)

// refused marks a request whose body is not read; its value is a key of refusals. A client's own copy of this header is deleted.
const refused = "Ferrite-Refused"

// refusals are the errors for requests that are rejected by their header alone.
var refusals = map[string]error{
	"size":    errSize,
	"drive":   ErrDriveSize,
	"framing": flat(http.StatusBadRequest, refusedFraming, "The request says twice how long its body is: wanted either Content-Length or Transfer-Encoding: chunked."),
	"coding":  flat(http.StatusUnsupportedMediaType, refusedCoding, "The request body is compressed: wanted it as it is, without Content-Encoding."),
	"version": flat(http.StatusHTTPVersionNotSupported, refusedVersion, "The request has another version of HTTP: wanted HTTP/1.1 or HTTP/1.0."),
	"room":    errNoRoom,

	"inventory": flat(http.StatusRequestEntityTooLarge, refusedSize, fmt.Sprintf("Request body too large: wanted at most %d bytes.", maxInspection)),
}

var bodyTooLarge = fmt.Sprintf("Request body too large: wanted at most %d bytes.", maxBody)

// errSize rejects a request whose body is too large.
var errSize = flat(http.StatusRequestEntityTooLarge, refusedSize, bodyTooLarge)

// errCutOff rejects a request whose sender has stopped before its end.
var errCutOff = flat(http.StatusBadRequest, refusedMalformed, "The request was cut off before its end, and was not carried out.")

// errNoRoom rejects a request whose body or response does not fit into the budget.
var errNoRoom = flat(http.StatusServiceUnavailable, refusedMemory, "The conductor holds as many request and answer bytes as it may. Try again later.")

// received checks a header before the body is read. A refused request reaches the handler without its body.
func (g *Gate) received(h *fasthttp.RequestHeader) fasthttp.RequestConfig {
	h.Del(refused)
	if why := g.checkHeader(h); why != "" {
		h.Del("Expect") // no "100 Continue"
		h.SetContentLength(0)
		h.Set(refused, why)
		h.SetConnectionClose()
	}
	l := g.Limits()
	return fasthttp.RequestConfig{ReadTimeout: l.BodyTimeout, WriteTimeout: l.WriteTimeout}
}

func (g *Gate) checkHeader(h *fasthttp.RequestHeader) string {
	if p := string(h.Protocol()); p != "HTTP/1.1" && p != "HTTP/1.0" {
		return "version"
	}
	length := h.ContentLength()
	chunked := length == -1
	if chunked && hasRawHeader(h, "content-length") || !chunked && hasRawHeader(h, "transfer-encoding") {
		return "framing"
	}
	if length == 0 || length == -2 {
		return ""
	}
	if coding := h.ContentEncoding(); len(coding) > 0 && !strings.EqualFold(string(coding), "identity") {
		return "coding"
	}
	if chunked || length <= freeBytes {
		return ""
	}
	if length > bodyLimit(h) {
		return tooLarge(h)
	}
	if length <= firstLimit(h) && g.budget.total()+int64(length) > g.Limits().HeldBytes {
		return "room"
	}
	return ""
}

// hasRawHeader reports whether a header field was sent, whatever fasthttp made of it.
func hasRawHeader(h *fasthttp.RequestHeader, name string) bool {
	for line := range bytes.Lines(h.RawHeaders()) {
		if len(line) > len(name) && line[len(name)] == ':' && strings.EqualFold(string(line[:len(name)]), name) {
			return true
		}
	}
	return false
}

// tooLarge returns the key in refusals for an oversized body.
func tooLarge(h *fasthttp.RequestHeader) string {
	if carriesDrive(h) {
		return "drive"
	}
	if bodyLimit(h) == maxInspection {
		return "inventory"
	}
	return "size"
}

// maxInspection is the body limit of continue_inspection, which carries the ramdisk's logs.
const maxInspection = 16 << 20

// bodyLimit is how many bytes a request's body may have.
func bodyLimit(h *fasthttp.RequestHeader) int {
	if carriesDrive(h) {
		return maxDrive
	}
	return firstLimit(h)
}

// firstLimit is how many bytes of a body are read before its sender is known.
func firstLimit(h *fasthttp.RequestHeader) int {
	if h.IsPost() && string(pathOf(h)) == "/v1/continue_inspection" {
		return maxInspection
	}
	return maxBody
}

// pathOf returns a request's path as it was sent, without a final slash.
func pathOf(h *fasthttp.RequestHeader) []byte {
	path, _, _ := bytes.Cut(h.RequestURI(), []byte("?"))
	return bytes.TrimSuffix(path, []byte("/"))
}

// ReadBody reads a request's body in chunks into buf, charges them to the budget, and returns the buffer. On an error, which becomes
// the response, the rest stays unread and the connection is closed. With ErrLargeBody the caller goes on to ReadLarge or SkipLarge.
func (c *Conn) ReadBody(ctx *fasthttp.RequestCtx, buf []byte) (_ []byte, err error) {
	if why := ctx.Request.Header.Peek(refused); len(why) > 0 {
		err = refusals[string(why)]
	} else if ctx.Request.IsBodyStream() {
		if buf, err = c.readAll(&ctx.Request.Header, ctx.RequestBodyStream(), buf[:0]); err == nil {
			ctx.Request.SetBodyRaw(buf)
		}
	}
	if err != nil && !errors.Is(err, ErrLargeBody) {
		c.closeUnread(ctx)
	}
	return buf, err
}

// closeUnread closes the connection after the response, although the client may still be sending.
func (c *Conn) closeUnread(ctx *fasthttp.RequestCtx) {
	ctx.SetConnectionClose()
	if c != nil {
		c.unread.Store(true)
	}
}

// Reusable reports whether a body's buffer is small enough to be kept for another request without counting against the budget.
func Reusable(buf []byte) bool { return cap(buf) <= freeBytes }

func (c *Conn) readAll(h *fasthttp.RequestHeader, in io.Reader, buf []byte) ([]byte, error) {
	limit := firstLimit(h)
	if want := h.ContentLength(); want >= 0 && want < limit {
		limit = want
	} else if want > limit && carriesDrive(h) {
		return buf, ErrLargeBody
	}
	for {
		if len(buf) == cap(buf) {
			size := min(max(2*cap(buf), 4<<10), limit+1) // one extra byte detects an oversized body
			if size <= len(buf) {
				size = len(buf) + 1
			}
			if size > freeBytes && !c.hold(int64(size-max(cap(buf), freeBytes))) {
				return buf, errNoRoom
			}
			buf = append(make([]byte, 0, size), buf...)
		}
		n, err := in.Read(buf[len(buf):cap(buf)])
		buf = buf[:len(buf)+n]
		if len(buf) > limit && carriesDrive(h) && err == nil {
			return buf, ErrLargeBody
		}
		if len(buf) > limit && !carriesDrive(h) {
			return buf, refusals[tooLarge(h)]
		}
		if err == io.EOF {
			return buf, checkComplete(h, buf)
		}
		if err != nil {
			return buf, readError(err)
		}
	}
}

// checkComplete refuses a body that has ended before its Content-Length. For that, fasthttp reports a plain EOF.
func checkComplete(h *fasthttp.RequestHeader, body []byte) error {
	if len(body) < h.ContentLength() {
		return errCutOff
	}
	return nil
}

// CheckBody refuses bodies that no parser should see, and reserves budget for the parsed form.
func (c *Conn) CheckBody(req *fasthttp.Request) error {
	h, body := &req.Header, req.Body()
	if len(body) == 0 {
		return nil
	}
	if len(body) > bodyLimit(h) {
		return refusals[tooLarge(h)]
	}
	if bytes.HasPrefix(body, []byte("\xef\xbb\xbf")) || bytes.HasPrefix(body, []byte("\xff\xfe")) || bytes.HasPrefix(body, []byte("\xfe\xff")) {
		return badBody("it begins with a byte order mark: wanted JSON in UTF-8 without one")
	}
	if !utf8.Valid(body) || bytes.IndexByte(body, 0) >= 0 {
		return badBody("it is not UTF-8: wanted JSON in UTF-8")
	}
	depth, values := wire.Shape(body)
	switch {
	case depth > wire.MaxDepth:
		return badBody("it is nested too deeply: wanted at most %d levels", wire.MaxDepth)
	case values > maxValues:
		return badBody("it has %d values: wanted at most %d", values, maxValues)
	}
	if cost := int64(valueBytes) * int64(values); cost > freeBytes && !c.hold(cost) {
		return errNoRoom
	}
	return nil
}

// flat returns a refusal in error form D, which Ironic uses for the limits of a body.
func flat(status int, reason, text string) *wire.Refusal {
	return &wire.Refusal{Status: status, Text: text, Form: wire.AppendFlat, Reason: reason}
}

func badBody(format string, args ...any) error {
	return flat(http.StatusBadRequest, refusedJSON, "Malformed JSON in request body: "+fmt.Sprintf(format, args...))
}

// readError converts a read error into an error response.
func readError(err error) *wire.Refusal {
	var small *fasthttp.ErrSmallBuffer
	var timeout net.Error
	var chunk fasthttp.ErrBrokenChunk
	switch {
	case errors.Is(err, fasthttp.ErrBodyTooLarge):
		return errSize
	case errors.As(err, &small):
		return flat(http.StatusRequestHeaderFieldsTooLarge, refusedHeader, fmt.Sprintf("Request header too large: wanted at most %d bytes.", maxHeader))
	case errors.As(err, &timeout) && timeout.Timeout():
		return flat(http.StatusRequestTimeout, refusedSlow, "The request took too long to arrive.")
	case errors.Is(err, fasthttp.ErrDuplicateContentLength):
		return flat(http.StatusBadRequest, refusedFraming, "The request has two Content-Length headers: wanted one.")
	case errors.Is(err, fasthttp.ErrUnsupportedTransferEncoding):
		return flat(http.StatusBadRequest, refusedFraming, "The request has a Transfer-Encoding that is not supported: wanted chunked, once, with HTTP/1.1.")
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errCutOff
	case errors.As(err, &chunk):
		return flat(http.StatusBadRequest, refusedMalformed, "The request body is badly chunked.")
	}
	return flat(http.StatusBadRequest, refusedMalformed, "The request could not be read.")
}

// unreadable answers requests that could not be read: too large, too slow, not HTTP.
func (g *Gate) unreadable(ctx *fasthttp.RequestCtx, err error) {
	why := readError(err)
	g.CountRefusal(why.Reason)
	ctx.Response.Reset()
	ConnOf(ctx.Conn()).closeUnread(ctx)
	ctx.SetStatusCode(why.Status)
	ctx.Response.Header.Set(errcode.Header, why.ErrorCode())
	ctx.Response.Header.Set(errcode.RetryHeader, errcode.RetryOf(why.ErrorCode()))
	ctx.Response.Header.SetContentType("application/json")
	ctx.Response.SetBody(wire.AppendFlat(nil, why.Status, why.Text))
}
