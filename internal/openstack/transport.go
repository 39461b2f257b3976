// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"ferrite/internal/text/textfile"
)

const (
	userAgent = "ferrite"
	maxAnswer = 4 << 20 // bytes of JSON
)

// transport returns the connections of a service and its Keystone.
func (a Account) transport() (*http.Transport, error) {
	trust := &tls.Config{InsecureSkipVerify: a.Insecure, MinVersion: tls.VersionTLS12}
	if a.CAFile != "" {
		var err error
		if trust.RootCAs, err = textfile.Roots(a.CAFile); err != nil {
			return nil, err
		}
	}
	dial := a.Dial
	if dial == nil {
		dial = (&net.Dialer{Timeout: a.Timeout}).DialContext
	}
	return &http.Transport{
		Proxy:           http.ProxyFromEnvironment,
		DialContext:     dial,
		TLSClientConfig: trust, TLSHandshakeTimeout: a.Timeout, ResponseHeaderTimeout: a.Timeout,
		MaxConnsPerHost: a.MaxConnections, MaxIdleConnsPerHost: a.MaxCalls, IdleConnTimeout: time.Minute,
	}, nil
}

// newClient returns a client that reports redirects: following one would carry the tokens to another server, or turn a POST into a GET.
func newClient(t http.RoundTripper) *http.Client {
	return &http.Client{Transport: t, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// bounded cuts answers off at maxAnswer, because the library reads them whole.
type bounded struct{ http.RoundTripper }

func (b bounded) RoundTrip(q *http.Request) (*http.Response, error) {
	q = q.Clone(q.Context())
	q.Header["X-Idempotency-Key"] = nil // it is not sent, and lets net/http retry on a kept connection that the server has just closed
	r, err := b.RoundTripper.RoundTrip(q)
	if err == nil {
		r.Body = struct {
			io.Reader
			io.Closer
		}{io.LimitReader(r.Body, maxAnswer), r.Body}
	}
	return r, err
}

// lateError is a timeout, and says so as the errors of package net do.
type lateError struct{}

func (lateError) Error() string { return "no answer came in time" }
func (lateError) Timeout() bool { return true }

// cause shortens an error of net/http, whose method and URL an Error has already.
func cause(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return lateError{}
	}
	return err
}
