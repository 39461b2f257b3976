// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

const maxText = 600 // characters of a BMC's text in an error

// Error is a response with a failure status.
type Error struct {
	Method, URL   string
	Status        int
	Code, Message string
	Extended      string        // ids, texts and arguments of the extended messages
	RetryAfter    time.Duration // how long the BMC has asked to be left alone; 0 = it has not

	searchable string // all texts, for Mentions and Refusal; never shown
	account    string // see DemandedAccount
}

const masked = "******"

// ExtendedInfo ends the keys that hold messages.
const ExtendedInfo = "@Message.ExtendedInfo"

// registryID is the form of a MessageId. A registry defines it, so it repeats nothing that the BMC was sent.
var registryID = regexp.MustCompile(`^[A-Za-z]\w*(\.\d+)+\.[A-Z]\w*$`)

// ordinary are the words of standard messages that people also choose as passwords.
var ordinary = []string{"password", "account", "access", "user", "login", "session", "service", "admin", "root", "system"}

// NewError reads a failure. A text that contains a secret is withheld whole, because a gap in a sentence would give the word away.
func NewError(method, url string, status int, body []byte, secrets ...string) *Error {
	o, err := Parse(body) // proxies answer with HTML
	e := &Error{Method: method, URL: url, Status: status}
	hides := func(s string) bool { return containsAny(s, secrets) }
	unusual := slices.DeleteFunc(slices.Clone(secrets), func(s string) bool { return slices.Contains(ordinary, strings.ToLower(s)) })
	clean := func(s string) string {
		if e.searchable += Clip(s) + " "; hides(s) && !registryID.MatchString(s) {
			return masked
		}
		return Clip(s)
	}
	var first string
	var extended, all []string
	bySeverity, shown := map[string]string{}, map[string]bool{}
	for _, m := range messages(o) {
		id, text, args := m.Text("MessageId"), m.Text("Message"), slices.Concat(m.Texts("MessageArgs"), m.Texts("RelatedProperties"))
		line := strings.Join(slices.Concat([]string{id + ":", text}, args), " ")
		all = append(all, line)
		if strings.HasSuffix(id, string(standardDemand)) && len(args) > 0 {
			e.account = Path(args[0])
		}
		// A registry's sentence quotes a value only as an argument. Without that, an ordinary word in it is the registry's own.
		own := registryID.MatchString(id) && !containsAny(line, unusual) && !slices.ContainsFunc(args, hides)
		if shown[text] = own; hides(line) && !own {
			if line = masked; registryID.MatchString(id) {
				line = id + ": " + masked
			}
		}
		severity := cmp.Or(m.Text("Severity"), m.Text("MessageSeverity"))
		first, bySeverity[severity], extended = cmp.Or(first, text), cmp.Or(bySeverity[severity], text), append(extended, line)
	}
	if text := strings.TrimSpace(string(body)); err != nil && utf8.ValidString(text) && !strings.ContainsAny(text, `<{\`) {
		first = text
	}
	message := cmp.Or(bySeverity["Critical"], bySeverity["Warning"], o.Text("error", "message"), first, o.Text("error"), o.Text("message"), o.Text("Message"), "unknown error")
	e.Code, e.Message, e.Extended = clean(cmp.Or(o.Text("error", "code"), "Base.1.0.GeneralError")), clean(message), Clip(strings.Join(extended, "; "))
	if shown[message] {
		e.Message = Clip(message)
	}
	e.searchable += Clip(strings.Join(all, "; "))
	return e
}

func containsAny(text string, secrets []string) bool {
	return slices.ContainsFunc(secrets, func(s string) bool { return s != "" && strings.Contains(text, s) })
}

// messages returns the extended messages of an answer: those of its error, and those at its top or at a property. The latter get the
// property's name as a related one.
func messages(o Object) (all []Object) {
	for _, in := range []Object{o.Object("error"), o} {
		for _, key := range slices.Sorted(maps.Keys(in)) {
			property, ok := strings.CutSuffix(key, ExtendedInfo)
			if !ok {
				continue
			}
			for _, m := range in.Objects(key) {
				if property != "" && m.Value("RelatedProperties") == nil {
					m["RelatedProperties"] = []any{property}
				}
				all = append(all, m)
			}
		}
	}
	return all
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
		return strings.Contains(strings.ToLower(e.searchable), strings.ToLower(p))
	})
}
