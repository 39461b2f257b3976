// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode"
)

// maxShown bounds the characters of an answer in an error.
const maxShown = 300

// Error is a call that has failed.
type Error struct {
	Service string // "Neutron"
	Call    string // "PUT /ports/ID"
	Status  int    // of the answer; 0 = there was none
	Type    string // the service's name for the error, like "MacAddressInUse"; it may be empty
	Wrapper string // the name of the answer's only member, like "itemNotFound"; it may be empty
	Message string // the service's text, as one short line
	Advice  string // the next step; it may be empty
	Err     error  // why there was no usable answer
}

func (e *Error) Error() string {
	if e.Err != nil {
		return fmt.Sprintf("%s: %s failed: %v", e.Service, e.Call, e.Err)
	}
	text := fmt.Sprintf("%s answered %s with %d %s", e.Service, e.Call, e.Status, http.StatusText(e.Status))
	if e.Message != "" {
		text += ": " + e.Message
	}
	if e.Advice != "" {
		text += " (" + e.Advice + ")"
	}
	return text
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Status returns the status with which a service refused a call, or 0. A failed sign-in has none, so that Keystone's 404 is never taken
// for the service's.
func Status(err error) int {
	if e, ok := errors.AsType[*Error](err); ok && e.Err == nil {
		return e.Status
	}
	return 0
}

// Temporary reports whether a call may succeed later. Unless it was refused with 429, it may also have taken effect.
func Temporary(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return false
	}
	if _, inner := errors.AsType[*Error](e.Err); inner {
		return Temporary(e.Err)
	}
	if e.Err != nil {
		_, untrusted := errors.AsType[*tls.CertificateVerificationError](e.Err)
		_, lasting := errors.AsType[lastingError](e.Err)
		return !untrusted && !lasting
	}
	return e.Status == http.StatusRequestTimeout || e.Status == http.StatusTooManyRequests || e.Status >= http.StatusInternalServerError
}

// lastingError is a cause that another try would only repeat.
type lastingError struct{ error }

// Unwrap returns the cause.
func (e lastingError) Unwrap() error { return e.error }

// ErrGarbled is the cause of a successful answer that cannot be read. It is not temporary, because a wrong address is the usual reason.
var ErrGarbled = errors.New("the answer is not the expected JSON")

// hide removes secrets from an answer, which may repeat parts of its request.
func hide(body []byte, secrets ...string) []byte {
	for _, secret := range secrets {
		if secret != "" {
			body = bytes.ReplaceAll(body, []byte(secret), []byte("***"))
		}
	}
	return body
}

func lasting(format string, args ...any) error { return lastingError{fmt.Errorf(format, args...)} }

// refusal describes an answer other than success. Most services wrap a message in an object of one member, whose name varies.
func refusal(service, call string, status int, body []byte) *Error {
	e := &Error{Service: service, Call: call, Status: status}
	type detail struct{ Type, Message string }
	var plain detail
	var wrapped map[string]detail
	if json.Unmarshal(body, &wrapped) == nil && len(wrapped) == 1 {
		for name, d := range wrapped {
			e.Wrapper, plain = oneLine(name), d
		}
	} else if json.Unmarshal(body, &plain) != nil {
		plain = detail{}
	}
	e.Type, e.Message = oneLine(plain.Type), oneLine(cmp.Or(plain.Message, string(body)))
	return e
}

func oneLine(text string) string {
	text = text[:min(len(text), 16*maxShown)]
	words := strings.FieldsFunc(strings.ToValidUTF8(text, " "), func(c rune) bool { return unicode.IsSpace(c) || !unicode.IsPrint(c) })
	if line := []rune(strings.Join(words, " ")); len(line) > maxShown {
		return string(line[:maxShown]) + "..."
	}
	return strings.Join(words, " ")
}
