// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"net/http"
	"strconv"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// Refusal is an error that determines its own answer. It serves the statuses and forms that no node.Kind has.
type Refusal struct {
	Status     int
	Text       string
	Code       string                                         // for programs; "" = it follows from the status
	Form       func(b []byte, status int, text string) []byte // encodes the body; nil = AppendFault
	Allow      string                                         // Allow header of a 405
	Reason     string                                         // label of the refusal counter, "" = not counted
	Ahead      int                                            // requests queued ahead of this one, 0 = not refused because of a queue
	RetryAfter int                                            // seconds; a 503 has those of its rank instead
}

func (e *Refusal) Error() string { return e.Text }

// ErrorCode returns the refusal's code for programs.
func (e *Refusal) ErrorCode() string {
	switch {
	case e.Code != "":
		return e.Code
	case e.Status == http.StatusServiceUnavailable && e.Reason != "": // only the limits count their refusals
		return errcode.Overloaded
	default:
		return errcode.ForStatus(e.Status)
	}
}

// ErrorDetails is a refusal in the form of RFC 9457, for a client that accepts application/problem+json.
type ErrorDetails struct {
	Type      string `json:"type"`
	Title     string `json:"title"`
	Status    int    `json:"status"`
	Detail    string `json:"detail"`
	Code      string `json:"code"`
	Retry     string `json:"retry"`
	RequestID string `json:"request_id,omitempty"`
}

// AppendFault appends error form A: {"error_message": "{...}"}, a string that contains JSON. Handled errors have it.
func AppendFault(b []byte, status int, text string) []byte {
	inner := append(make([]byte, 0, 96+len(text)), "{\"faultcode\": \""...)
	inner = append(append(inner, faultCode(status)...), "\", \"faultstring\": "...)
	inner = append(AppendString(inner, text), ", \"debuginfo\": null}"...)
	b = append(b, "{\"error_message\": "...)
	return append(AppendString(b, inner), '}')
}

// AppendRouting appends error form B: routing errors such as unknown paths, wrong methods and versions out of range.
func AppendRouting(b []byte, status int, text string) []byte {
	inner := append(make([]byte, 0, 96+len(text)), "{\"code\": "...)
	inner = strconv.AppendInt(inner, int64(status), 10)
	inner = AppendString(append(inner, ", \"title\": "...), http.StatusText(status))
	inner = append(AppendString(append(inner, ", \"description\": "...), text), '}')
	b = append(b, "{\"error_message\": "...)
	return append(AppendString(b, inner), '}')
}

// AppendAuth appends error form C: what http_basic answers.
func AppendAuth(b []byte, status int, text string) []byte {
	b = AppendString(append(b, "{\"error\": {\"message\": "...), text)
	b = strconv.AppendInt(append(b, ", \"code\": "...), int64(status), 10)
	return append(b, "}}"...)
}

// AppendFlat appends error form D: limits of the body.
func AppendFlat(b []byte, status int, text string) []byte {
	b = append(append(b, "{\"faultcode\": \""...), faultCode(status)...)
	return append(AppendString(append(b, "\", \"faultstring\": "...), text), '}')
}

func faultCode(status int) string {
	if status >= 500 {
		return "Server"
	}
	return "Client"
}

// invalid is a refusal of kind Invalid: 400.
func invalid(format string, args ...any) error {
	return &node.Error{Op: "request", Kind: node.Invalid, Text: fmt.Sprintf(format, args...)}
}

// notAcceptable is a refusal because of the microversion: 406.
func notAcceptable(what string, since int) error {
	return &node.Error{Op: "request", Kind: node.NotAcceptable, Text: fmt.Sprintf(
		"Request not acceptable. %s: the minimal required API version should be %s", what, VersionString(since))}
}
