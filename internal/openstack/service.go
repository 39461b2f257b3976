// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"ferrite/internal/netutil/trust"
)

// Pauses between the tries of a call.
const (
	firstPause   = 250 * time.Millisecond
	longestPause = 10 * time.Second
)

// Service is the client of one service.
type Service struct {
	kind    Kind
	account Account

	transport      *trust.Transport
	plain, bounded *http.Client
	patient        *http.Client // for calls with Patience
	places         chan struct{}

	own       atomic.Pointer[session]
	signingIn singleflight.Group
}

// Call is one request.
type Call struct {
	Method string
	Path   string // below the API's version, escaped: "ports/ID"
	Query  url.Values
	Header http.Header
	Body   any // it is sent as JSON; nil = none

	As      string                      // a caller's token: the service judges the call by that caller's rights
	Service bool                        // our token also goes as X-Service-Token, by which Cinder knows a service from a user
	Before  func(context.Context) error // runs right before each try; its error ends the call, and is returned as it is
	Once    bool                        // a temporary failure is returned at once, so that the caller can look at what has happened

	// Patience is how long Do waits for an answer, if that is longer than the account's timeout. Such a call gets a new connection, so
	// that one which has broken while it was idle cannot leave it unknown whether the call was sent.
	Patience time.Duration
}

func (c Call) String() string {
	if len(c.Query) == 0 {
		return c.Method + " /" + c.Path
	}
	return c.Method + " /" + c.Path + "?" + c.Query.Encode()
}

// New returns the client of a service. It contacts nothing.
func New(k Kind, a Account) (*Service, error) {
	if err := a.Validate(k); err != nil {
		return nil, err
	}
	if !a.Enabled() {
		return nil, fmt.Errorf("%s is not configured: set %s.auth_url", k.Name, k.Section)
	}
	a.Timeout, a.RetryTimeout, a.MaxCalls = cmp.Or(a.Timeout, 10*time.Second), cmp.Or(a.RetryTimeout, 10*time.Minute), cmp.Or(a.MaxCalls, 32)
	a.Refusals = cmp.Or(a.Refusals, new(Refusals))
	t, err := a.transport()
	if err != nil {
		return nil, fmt.Errorf("%s.cafile: %w", k.Section, err)
	}
	patient := t.Clone()
	patient.ResponseHeaderTimeout, patient.DisableKeepAlives = 0, true

	authorities := trust.File(a.CAFile)
	usual := trust.Follow(t, authorities)
	return &Service{
		kind: k, account: a, transport: usual, places: make(chan struct{}, a.MaxCalls),
		plain: newClient(usual), bounded: newClient(bounded{usual}),
		patient: newClient(trust.Follow(patient, authorities)),
	}, nil
}

// Via sends all requests through t instead of the network. Tests on a fake clock call it before the first request.
func (s *Service) Via(t http.RoundTripper) *Service {
	s.plain, s.bounded, s.patient = newClient(t), newClient(bounded{t}), newClient(t)
	return s
}

// Close closes idle connections.
func (s *Service) Close() { s.transport.CloseIdleConnections() }

// Deadline returns the context for all calls of one part of a flow.
func (s *Service) Deadline(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, s.account.RetryTimeout)
}

// Do makes a call, and decodes its answer into out unless that is nil. It retries temporary failures until ctx ends.
func (s *Service) Do(ctx context.Context, c Call, out any) error {
	return s.insist(ctx, c, func(own *session) error { return s.exchange(ctx, c, own, out) })
}

// Try is Do for a caller that counts and paces its own tries, one at a time. It sends at most one request. After a 401 or a failed
// sign-in, the next try signs in again, unless Keystone has refused the password.
func (s *Service) Try(ctx context.Context, c Call, out any) error {
	own, err := s.session(ctx, "")
	if err != nil {
		s.own.CompareAndSwap(own, nil)
		return s.failed(c, err)
	}
	if c.Before != nil {
		if err := c.Before(ctx); err != nil {
			return err
		}
	}
	if err = s.exchange(ctx, c, own, out); Status(err) == http.StatusUnauthorized {
		s.own.CompareAndSwap(own, nil)
	}
	return err
}

// exchange sends a request once, and decodes its answer.
func (s *Service) exchange(ctx context.Context, c Call, own *session, out any) error {
	ctx, cancel := context.WithTimeout(ctx, max(s.account.Timeout, c.Patience))
	defer cancel()
	r, err := s.send(ctx, c, own)
	if err != nil {
		return err
	}
	defer r.Body.Close()
	data, err := io.ReadAll(io.LimitReader(r.Body, maxAnswer+1))
	switch {
	case err != nil:
		return s.failed(c, cause(err))
	case len(data) > maxAnswer:
		return s.failed(c, lasting("the answer has more than %d MiB", maxAnswer>>20))
	case out != nil && json.Unmarshal(data, out) != nil:
		return s.failed(c, lasting("%w: %s", ErrGarbled, oneLine(string(c.hideTokens(data, own)))))
	}
	return nil
}

func (c Call) hideTokens(answer []byte, own *session) []byte {
	return hide(answer, own.text, c.As, c.Header.Get("X-Subject-Token"))
}

// Open makes a call like Do, and returns a successful answer unread. Only ctx limits the time for its body, which the caller must close.
func (s *Service) Open(ctx context.Context, c Call) (r *http.Response, err error) {
	err = s.insist(ctx, c, func(own *session) (err error) {
		r, err = s.send(ctx, c, own) //nolint:bodyclose // the caller does
		return err
	})
	return r, err
}

// insist repeats a call while it fails temporarily.
func (s *Service) insist(ctx context.Context, c Call, try func(*session) error) error {
	var last error
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := s.signed(ctx, c, try)
		if err != nil && last != nil && ctx.Err() != nil {
			return last // it says more than a try that was cut short
		}
		if c.Once || !Temporary(err) {
			return err
		}
		last = err
		select {
		case <-time.After(pause/2 + rand.N(pause/2)):
		case <-ctx.Done():
			return last
		}
	}
}

// signed tries a call in a place of its own. After a 401, which has had no effect, it signs in again, once.
func (s *Service) signed(ctx context.Context, c Call, try func(*session) error) error {
	select {
	case s.places <- struct{}{}:
		defer func() { <-s.places }()
	case <-ctx.Done():
		return s.failed(c, fmt.Errorf("it was not sent, because %d other calls were waiting for answers (%s.max_calls)", s.account.MaxCalls, s.kind.Section))
	}
	for refused := ""; ; {
		own, err := s.session(ctx, refused)
		if err != nil {
			return s.failed(c, err)
		}
		if c.Before != nil {
			if err := c.Before(ctx); err != nil {
				return err
			}
		}
		if err = try(own); Status(err) != http.StatusUnauthorized || own.text == "" || refused != "" {
			return err
		}
		refused = own.text
	}
}

// send sends a request once, and returns an answer of success.
func (s *Service) send(ctx context.Context, c Call, own *session) (*http.Response, error) {
	q, err := c.request(ctx, own)
	if err != nil {
		return nil, s.failed(c, lastingError{cause(err)})
	}
	if v := s.kind.Microversion; v != "" {
		q.Header.Set("OpenStack-API-Version", s.kind.Types[0]+" "+v)
	}
	client := s.plain
	if c.Patience > 0 {
		client = s.patient
	}
	r, err := client.Do(q)
	if err != nil {
		return nil, s.failed(c, cause(err))
	}
	if r.StatusCode < http.StatusMultipleChoices {
		return r, nil
	}
	defer r.Body.Close()
	stop := time.AfterFunc(s.account.Timeout, func() { _ = r.Body.Close() })
	defer stop.Stop()
	body, _ := io.ReadAll(io.LimitReader(r.Body, 64<<10)) // the status is enough
	refused := refusal(s.kind.Name, c.String(), r.StatusCode, c.hideTokens(body, own))
	if r.StatusCode == http.StatusForbidden && c.As == "" {
		refused.Advice = own.token.afterForbidden(s.kind)
	}
	return nil, refused
}

func (s *Service) failed(c Call, err error) error {
	return &Error{Service: s.kind.Name, Call: c.String(), Err: err}
}

func (c Call) request(ctx context.Context, own *session) (*http.Request, error) {
	var body []byte
	var errBody error
	if c.Body != nil {
		body, errBody = json.Marshal(c.Body)
	}
	q, err := http.NewRequestWithContext(ctx, c.Method, own.endpoint+"/"+c.Path, bytes.NewReader(body))
	if err := errors.Join(errBody, err); err != nil {
		return nil, err
	}
	q.URL.RawQuery = c.Query.Encode()
	q.Header.Set("Accept", "application/json")
	q.Header.Set("User-Agent", userAgent)
	if c.Body != nil {
		q.Header.Set("Content-Type", "application/json")
	}
	for name, values := range c.Header {
		q.Header[http.CanonicalHeaderKey(name)] = values
	}
	switch {
	case own.text == "":
	case c.As != "" || c.Service:
		q.Header.Set("X-Auth-Token", cmp.Or(c.As, own.text))
		q.Header.Set("X-Service-Token", own.text)
	default:
		q.Header.Set("X-Auth-Token", own.text)
	}
	return q, nil
}
