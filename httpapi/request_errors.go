// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/tokentext"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// routing returns an error of form B: the path, method or version as such is wrong.
func routing(status int, text string, allowed ...string) error {
	e := &wire.Refusal{Status: status, Text: text, Form: wire.AppendRouting, Allow: strings.Join(allowed, ", ")}
	if status == http.StatusNotFound {
		e.Code = errcode.UnknownRoute
	}
	return e
}

var errNoRoute = routing(http.StatusNotFound, "")

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "request", Kind: k, Text: fmt.Sprintf(format, args...)}
}

func invalid(format string, args ...any) error { return refuse(node.Invalid, format, args...) }

// statusOf gives status and text of an error of form A.
func (r *request) statusOf(err error) (int, string) {
	if r.route == nil {
		return r.s.site.StatusOf(err, 0)
	}
	return r.s.site.StatusOf(err, r.route.noHost)
}

// outcomeHeaders say in a 503 what became of the request.
var outcomeHeaders = map[node.Outcome]string{node.NotDone: "Ferrite-Unchanged", node.NotKnown: "Ferrite-Outcome-Unknown"}

// Bounds of an error's text, in bytes.
const (
	maxErrorText = 4 << 10
	keptOfError  = 1 << 10 // at each end of a longer one
)

// shortened takes the middle out of a text that quotes a long input. Its end says what was wanted.
func shortened(text string) string {
	if len(text) <= maxErrorText {
		return text
	}
	return strings.ToValidUTF8(text[:keptOfError]+" ... "+text[len(text)-keptOfError:], "")
}

// refusalOf returns the answer to an error.
func (r *request) refusalOf(err error) (e wire.Refusal) {
	if refusal, ok := errors.AsType[*wire.Refusal](err); ok {
		return *refusal
	}
	e.Status, e.Text = r.statusOf(err)
	if below, ok := errors.AsType[*node.Error](err); ok {
		e.Ahead = below.Ahead
	}
	return e
}

// fail writes an error in the form that belongs to it.
func (r *request) fail(err error) {
	e := r.refusalOf(err)
	r.s.gate.CountRefusal(e.Reason)
	if e.Allow != "" {
		r.header("Allow", e.Allow)
	}
	switch e.Status {
	case http.StatusUnauthorized:
		r.header(r.s.auth.Challenge(&r.ctx.Request.Header, r.wantsWebSocket()))
	case http.StatusForbidden:
		if len(r.ctx.Request.Header.Peek("Ferrite-UI")) > 0 { // a user without a role gets the right form to sign in as another
			r.header(r.s.auth.Challenge(&r.ctx.Request.Header, false))
		}
	case http.StatusServiceUnavailable:
		e.RetryAfter = limits.RetryAfter(r.rank(), e.Ahead)
		if name := outcomeHeaders[ops.OutcomeOf(err)]; name != "" {
			r.header(name, "1")
		}
	case http.StatusInternalServerError:
		r.s.cfg.Logger.Error("request failed", "request_id", r.id, "method", r.method(), "path", r.loggedPath(), "err", tokentext.Mask(err.Error()))
	}
	// python-ironicclient (5.0, the "baremetal" CLI) fails with a TypeError on an error that has Retry-After, where it would retry a 503
	// by itself. Ironic never sends one.
	if e.RetryAfter > 0 && !bytes.HasPrefix(r.ctx.Request.Header.UserAgent(), []byte("python-ironicclient")) {
		r.header("Retry-After", strconv.Itoa(e.RetryAfter))
	}

	e.Text = shortened(e.Text)
	code := ops.CodeOf(err)
	setCode(r.ctx, code)
	r.ctx.Response.Header.Add("Vary", "Accept")
	if r.acceptsDetails() {
		r.answerDetails(e.Status, code, e.Text)
		return
	}

	if e.Form == nil {
		e.Form = wire.AppendFault
	}
	r.json(e.Status, e.Form(r.buffer(), e.Status, e.Text))
}
