// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

const maxText = 600 // characters of a BMC's text in an error

// Error is a response with a failure status.
type Error struct {
	Method, URL   string
	Status        int
	Code, Message string
	Extended      string        // ids, texts and arguments of the extended messages
	RetryAfter    time.Duration // how long the BMC has asked to be left alone; 0 = it has not

	searchable string // all texts in lower case, for Mentions; never shown
}

// NewError reads a failure. A text that contains the secret is withheld whole, because a gap in a sentence would give the word away.
func NewError(method, url string, status int, body []byte, secret string) *Error {
	o, _ := Parse(body) // proxies answer with HTML
	messages := o.Objects("error", "@Message.ExtendedInfo")
	bySeverity := map[string]string{}
	var extended []string
	for _, m := range messages {
		severity := cmp.Or(m.Text("Severity"), m.Text("MessageSeverity"))
		bySeverity[severity] = cmp.Or(bySeverity[severity], m.Text("Message"))
		words := slices.Concat([]string{m.Text("MessageId") + ":", m.Text("Message")}, m.Texts("MessageArgs"), m.Texts("RelatedProperties"))
		extended = append(extended, strings.Join(words, " "))
	}
	var searchable string
	clean := func(s string) string {
		if searchable += strings.ToLower(Clip(s)) + " "; secret != "" && strings.Contains(s, secret) {
			return "******"
		}
		return Clip(s)
	}
	e := &Error{
		Method: method, URL: url, Status: status, Code: clean(cmp.Or(o.Text("error", "code"), "Base.1.0.GeneralError")),
		Message:  clean(cmp.Or(bySeverity["Critical"], bySeverity["Warning"], o.Text("error", "message"), "unknown error")),
		Extended: clean(strings.Join(extended, "; ")),
	}
	e.searchable = searchable
	return e
}

// Clip makes a BMC's text fit for one line of an error.
func Clip(s string) string {
	return strings.Join(strings.FieldsFunc(fmt.Sprintf("%.*s", maxText, s), unicode.IsControl), " ")
}

// Error has the form of Ironic's text.
func (e *Error) Error() string {
	if e.Status == 404 {
		return "Resource " + e.URL + " not found"
	}
	return fmt.Sprintf("HTTP %s %s returned code %d. %s: %s Extended information: [%s]", e.Method, e.URL, e.Status, e.Code, e.Message, e.Extended)
}

// Status returns the HTTP status behind an error, 0 if the BMC sent none.
func Status(err error) int {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Status
	}
	return 0
}

// RetryAfter returns how long the BMC has asked to wait before the request is repeated.
func RetryAfter(err error) time.Duration {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.RetryAfter
	}
	return 0
}

// Mentions reports whether the BMC's failure contains one of the phrases, in any case.
func Mentions(err error, phrases ...string) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && slices.ContainsFunc(phrases, func(p string) bool {
		return strings.Contains(e.searchable, strings.ToLower(p))
	})
}
