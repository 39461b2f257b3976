// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/controller"
	"ferrite/bmc/redfish/http1"
	"ferrite/bmc/redfish/resource"
)

const (
	maxAnswer    = 1 << 20
	maxRegistry  = 16 << 20
	maxPooled    = 64 << 10 // larger buffers are left to the garbage collector
	minCharge    = 4 << 10  // of an answer against Caller.Budget, which so bounds the number of requests too
	maxRedirects = 3
)

var (
	errUnknown = errors.New("the BMC may have carried the request out")
	errTimeout = errors.New("no complete answer")
)

// ConnectionError is a request that got no usable answer.
type ConnectionError struct {
	URL string
	Err error

	connected bool // the connection had been established
	answered  bool // a part of an answer came
	sent      bool // a command has left, and its outcome is unknown
}

// Error has the form of Ironic's text.
func (e *ConnectionError) Error() string {
	return fmt.Sprintf("Unable to connect to %s. Error: %v", e.URL, e.Err)
}

// Unwrap returns the cause.
func (e *ConnectionError) Unwrap() error { return e.Err }

// exchange is a request with the buffers for it and for its answer.
type exchange struct {
	http1.Request
	permit bmc.Permit // nil = the request does not touch the machine and may be repeated
	upload *stream    // nil = the body is in Request
	pin    *Pin       // of a command
	conn   *conn      // that has carried it last
	secret string     // see Caller.Secret
	limit  int
	out    []byte
	in     http1.Reader
	scan   resource.Scanner

	partial     partialUse
	queued      controller.Request
	logsIn      bool // a refusal counts towards a lock-out
	interrupter interrupter
}

var exchanges = sync.Pool{New: func() any { return new(exchange) }}

func newExchange(method, path string) *exchange {
	x := exchanges.Get().(*exchange)
	x.Method, x.Target, x.limit = method, path, maxAnswer
	x.queued, x.logsIn = controller.Request{Errand: true}, false // unless it is a caller's own
	x.interrupter.reset()
	return x
}

func (x *exchange) free() {
	if cap(x.in.Body) <= maxPooled {
		x.Request, x.permit, x.upload = http1.Request{}, nil, nil
		x.pin, x.conn, x.in.Fits, x.secret = nil, nil, nil, ""
		x.partial = partialUse{}
		exchanges.Put(x)
	}
}

// commanded reports whether the BMC has got the whole of a request that changes something.
func (x *exchange) commanded() bool { return x.permit != nil && (x.upload == nil || x.upload.whole) }

// send follows redirects on the same BMC and turns a failure status into an error.
func (c *Client) send(ctx context.Context, prio priority, x *exchange) error {
	if x.Target == "" {
		return errors.New("the BMC has no link to the resource")
	}
	if !http1.Printable(x.IfMatch) {
		x.IfMatch = ""
	}
	for redirects := 0; ; redirects++ {
		if err := c.intercepted(ctx, prio, x); err != nil {
			return err
		}
		status := x.in.Status
		if status < 300 || status == http.StatusSeeOther && x.permit != nil {
			return nil
		}
		if x.takesPartial() {
			return nil
		}
		moved := status == http.StatusTemporaryRedirect || status == http.StatusPermanentRedirect || status < 304 && x.Method == http.MethodGet
		location := x.in.Header("Location")
		if to := resource.Path(location); moved && to != "" && to != x.Target && redirects < maxRedirects {
			x.Target = to
			continue
		}
		err := c.failure(x)
		if status < http.StatusBadRequest && location != "" {
			err.Message = c.redirection(location)
		}
		err.RetryAfter = retryAfter(x.in.Header("Retry-After"))
		mayHaveActed := status >= 500 && status != http.StatusNotImplemented && status != http.StatusServiceUnavailable
		if x.commanded() && mayHaveActed {
			return fmt.Errorf("%w; %w", err, errUnknown)
		}
		return err
	}
}

// intercepted is roundTrip behind Config.Intercept.
func (c *Client) intercepted(ctx context.Context, prio priority, x *exchange) error {
	if c.e.cfg.Intercept == nil {
		return c.roundTrip(ctx, prio, x)
	}
	if c.credential.Load() == nil { // on a kept connection, roundTrip would repeat an unanswered login without Intercept seeing it
		c.closeIdle(0, 0)
	}
	return c.e.cfg.Intercept(&x.Request, func() (*http1.Reader, error) { return &x.in, c.roundTrip(ctx, prio, x) })
}

// redirection explains a redirect that was not followed.
func (c *Client) redirection(location string) string {
	u, err := url.Parse(location)
	if err != nil {
		return "the BMC redirects to an address that is not a URL."
	}
	to := resource.Clip((&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String())
	switch {
	case c.place.Plain && u.Scheme == "https":
		return "the BMC redirects to " + to + ": begin redfish_address with https://."
	case u.Host != "" && u.Host != c.authority:
		return "the BMC redirects to " + to + ", and other hosts are not followed: put that address into redfish_address if it is the BMC's."
	default:
		return "the BMC redirects to " + to + ", which leads nowhere."
	}
}

// retryAfter reads the header's seconds. Its other form, a date, is of no use: the clocks of BMCs are often wrong.
func retryAfter(value string) time.Duration {
	seconds, _ := strconv.ParseUint(value, 10, 16) // a larger number gives the largest, anything else 0
	return time.Duration(seconds) * time.Second
}

// converse sends a request and reads the answer. If the BMC had closed the kept connection, a request without a permit goes out
// again on a new one.
func (c *Client) converse(ctx context.Context, prio priority, x *exchange) error {
	x.Host = c.authority
	if c.proxy != nil && c.place.Plain {
		x.Proxied, x.ProxyLogin = true, c.proxy.login
	}
	x.out = x.Append(x.out[:0])
	for {
		k, err := c.connection(ctx, prio, x.permit != nil)
		if err != nil {
			return &ConnectionError{URL: c.url(x.Target), Err: err}
		}
		k, err = c.compared(ctx, prio, k, x)
		if err != nil {
			return err
		}
		x.conn = k
		if err := permitted(ctx, x.permit); err != nil {
			c.keep(k)
			return err
		}
		if x.upload != nil {
			return c.stream(ctx, k, x)
		}
		err = c.transfer(ctx, k, x)
		if err == nil && !x.in.Close {
			c.keep(k)
			return nil
		}
		c.e.drop(k)
		switch {
		case err == nil, x.headSuffices():
			return nil
		case ctx.Err() != nil:
			err = context.Cause(ctx)
		case x.interrupter.use(nil):
			return errInterrupted
		case errors.Is(err, os.ErrDeadlineExceeded):
			err = fmt.Errorf("%w within %s", errTimeout, c.e.cfg.ReadTimeout)
		case x.permit == nil && !k.used.IsZero() && !x.in.Began:
			c.lost(k)
			continue
		}
		return &ConnectionError{URL: c.url(x.Target), Err: err, connected: !errors.Is(err, http1.ErrMalformed), answered: x.in.Began, sent: x.permit != nil}
	}
}

// headSuffices reports whether an answer counts although its body is damaged: a failure does, and so does the answer to a login or a
// logout. The body of a success may name a task, or ask for a reset.
func (x *exchange) headSuffices() bool {
	return x.in.Headed && (x.in.Status >= http.StatusMultipleChoices || x.permit == nil && x.Method != http.MethodGet)
}

// permitted makes both checks of S10. They come after all waiting for a slot, a login and a connection.
func permitted(ctx context.Context, p bmc.Permit) error {
	if p == nil {
		return nil
	}
	return bmc.CheckPermit(ctx, p)
}

func (c *Client) transfer(ctx context.Context, k *conn, x *exchange) error {
	if ctx.Done() != nil {
		stop := context.AfterFunc(ctx, func() { _ = k.tcp.Close() })
		defer func() { x.in.Close = !stop() || x.in.Close }()
	}
	x.in.Began, x.in.Headed = false, false
	defer func() { x.in.Close = x.interrupter.use(nil) || x.in.Close }()
	if x.interrupter.use(k.tcp) {
		return errInterrupted
	}
	c.e.requests.Add(1)
	_ = k.tcp.SetDeadline(time.Now().Add(c.e.cfg.ReadTimeout)) // a closed connection fails below
	if _, err := k.Write(x.out); err != nil {
		return err
	}
	err := x.in.Read(k.Conn, x.limit)
	k.largest = max(k.largest, len(x.in.Body))
	return err
}
