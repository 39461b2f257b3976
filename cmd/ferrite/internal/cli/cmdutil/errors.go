// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"syscall"

	"ferrite/client"
	"ferrite/httpapi/tokentext"
	"ferrite/internal/errcode"
)

// IsUnknownRoute reports a 404 for the path itself, which has no fault code, as opposed to one for a node or a job.
func IsUnknownRoute(err error) bool {
	var e *client.Error
	return errors.As(err, &e) && e.Status == http.StatusNotFound && e.Code == ""
}

// UsageError is a wrong command line or configuration: exit code 2.
type UsageError struct{ error }

func (e UsageError) Unwrap() error { return e.error }

// Usage marks an error as a UsageError.
func Usage(err error) error { return UsageError{err} }

// Usagef formats a UsageError.
func Usagef(format string, args ...any) error { return Usage(fmt.Errorf(format, args...)) }

// ListError is a usage error with one problem on each line.
type ListError struct{ error }

// UsageList marks an error as a ListError.
func UsageList(err error) error { return ListError{err} }

// Cause is what JSON and YAML say about an error, besides its text.
type Cause struct {
	Code  string `json:"code,omitempty" yaml:",omitempty"`
	Retry string `json:"retry,omitempty" yaml:",omitempty"`
}

// CauseOf returns the cause of any error of a command.
func CauseOf(err error) Cause {
	switch code := client.CodeOf(err); {
	case code != "" && !errors.As(err, new(elsewhere)):
		return Cause{code, client.RetryOf(err)}
	case errors.As(err, new(UsageError)), errors.As(err, new(ListError)):
		return Cause{errcode.Usage, errcode.No}
	default:
		return Cause{errcode.CommandFailed, errcode.No}
	}
}

// Explain adds what to do next to an error of the API.
func Explain(err error, a *API) error {
	switch status := client.Status(err); {
	case err == nil, errors.As(err, new(elsewhere)):
		return err
	case status == 401:
		return explainRefusedLogin(err, a)
	case status == 409:
		return Reword(err, apiText(err))
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w: name the authority's PEM file with --ca-file or FERRITE_API_CA", err)
	case isRefusedBelowAPI(err) && strings.HasPrefix(a.URL, "http://"): // as by a port that speaks https
		return fmt.Errorf("%w Set --api or FERRITE_API, or load the admin.env that \"ferrite cluster init\" wrote", err)
	case errors.Is(err, io.EOF) && errors.As(err, new(*url.Error)):
		advice := "the connection ended without an answer, as when a conductor stops. Check the outcome of a change before you repeat it"
		if strings.HasPrefix(a.URL, "http://") { // a proxy that speaks https may just hang up
			advice += ". If no request gets an answer, try https in --api or FERRITE_API, now " + WithoutPassword(a.URL)
		}
		return fmt.Errorf("%w: %s", err, advice)
	case isUnconfirmedRead(err):
		return Reword(err, apiText(err)+` "ferrite cluster members" shows which conductors are missing`)
	case strings.Contains(a.URL, ",") && allRefused(err):
		return Reword(err, "connection refused at "+WithoutPassword(a.URL)+": is a conductor running there? --api and FERRITE_API say where it is")
	case isUnreachable(err):
		return fmt.Errorf("%w: is a conductor running there? --api and FERRITE_API say where it is, now %s", err, WithoutPassword(a.URL))
	}
	return err
}

// elsewhere is the error of another server than the API.
type elsewhere struct{ error }

func (e elsewhere) Unwrap() error { return e.error }

// Elsewhere marks the error of another server, so that it gets no advice about the API.
func Elsewhere(err error) error { return elsewhere{err} }

// isRefusedBelowAPI reports a 400 without a request ID, which the API gives to each request that it has read.
func isRefusedBelowAPI(err error) bool {
	e, ok := errors.AsType[*client.Error](err)
	return ok && e.Status == http.StatusBadRequest && e.RequestID == ""
}

// isUnconfirmedRead reports a read that has failed for want of another conductor: the log's leader, or the node's owner.
func isUnconfirmedRead(err error) bool {
	e, ok := errors.AsType[*client.Error](err)
	return ok && e.Unchanged && e.Method == http.MethodGet
}

// isUnreachable reports whether a connection could not be made, or was reset.
func isUnreachable(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	if !ok || op.Timeout() {
		return false
	}
	return op.Op == "dial" || op.Op == "proxyconnect" || errors.Is(err, syscall.ECONNRESET)
}

// apiText is an error's text without the method, path and status of the request, which only repeat what the API says.
func apiText(err error) string {
	if e, ok := errors.AsType[*client.Error](err); ok && e.Text != "" {
		return strings.Replace(err.Error(), e.Error(), e.Text, 1)
	}
	return err.Error()
}

// AsSaid shortens a refusal of the API to its text. Other errors get the advice of Explain.
func AsSaid(err error, a *API) error {
	if client.Status(err) == 0 {
		return Explain(err, a)
	}
	return Reword(err, apiText(err))
}

// reworded is an error with a shorter text for the command line.
type reworded struct {
	cause error
	text  string
}

// Reword replaces the text of an error and keeps its cause.
func Reword(cause error, text string) error { return reworded{cause, text} }

func (e reworded) Error() string { return e.text }

func (e reworded) Unwrap() error { return e.cause }

// explainRefusedLogin adds advice to a 401, unless the API has given its own.
func explainRefusedLogin(err error, a *API) error {
	advice := `sign in with --user and --password-file, or FERRITE_API_USER and FERRITE_API_PASSWORD; or set FERRITE_API_TOKEN, or run "ferrite login"`
	answer, _ := errors.AsType[*client.Error](err)
	switch token := Token(); {
	case tokentext.HasPrefix(token) && answer.Code == "":
		return Reword(err, "this conductor does not know API tokens, because it uses Keystone: unset FERRITE_API_TOKEN")
	case tokentext.HasPrefix(token):
		return Reword(err, "FERRITE_API_TOKEN was not accepted: "+apiText(err))
	case token != "": // Keystone's tokens expire after an hour by default, so their users see this often
		advice = `FERRITE_API_TOKEN was not accepted; it may have expired. Set it to a new one, with Keystone from "openstack token issue -f value -c id", or unset it`
	case a.usesSavedLogin():
		return Reword(err, strings.TrimSuffix(apiText(err), ".")+`: run "ferrite login"`)
	}
	return Reword(err, strings.TrimSuffix(err.Error(), ".")+": "+advice)
}

// allRefused reports whether each of the joined errors is a refused connection.
func allRefused(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(e error) bool { return !allRefused(e) })
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

// IsMissing reports whether the read of a record says that there is none. For other requests a 404 may mean something else, such as
// that no conductor serves the node.
func IsMissing(err error) bool {
	return client.Status(err) == http.StatusNotFound && !IsUnknownRoute(err)
}

// Fault returns the faultstring in the body of an error response, and the error_message that holds it. Either may be empty.
func Fault(body []byte) (text, message string) {
	var doc struct {
		Message string `json:"error_message"`
		Text    string `json:"faultstring"`
	}
	_ = json.Unmarshal(body, &doc)
	_ = json.Unmarshal([]byte(doc.Message), &doc)
	return doc.Text, doc.Message
}
