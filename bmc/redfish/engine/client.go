// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/controller"
	"ferrite/bmc/redfish/resource"
	"ferrite/node/inventory/health"
)

// Client talks to one BMC under one login.
type Client struct {
	e         *Engine
	host      *host
	place     Place
	authority string // for the Host header
	named     bool   // the BMC is given by a host name that we resolve
	proxy     *proxy // nil = direct

	users    int       // guarded by Engine.mu
	released time.Time // likewise

	service    atomic.Pointer[service]
	system     atomic.Pointer[string] // path of the only system
	recognized atomic.Pointer[string] // path of a system that a caller has recognized beside an unreadable one
	credential atomic.Pointer[credential]
	refusal    atomic.Pointer[refusal]
	loggedIn   atomic.Bool              // a login was sent at some time, so there may be a session
	acceptedAt atomic.Int64             // Unix nanoseconds of the last accepted login; 0 = none
	retiredAt  atomic.Int64             // Unix nanoseconds of Retire, until the next accepted login
	offer      atomic.Int32             // for the next TLS handshake
	unread     atomic.Int32             // readings in a row that the BMC has answered badly
	rescues    atomic.Int32             // sessions that were replaced because of them
	pardons    atomic.Int32             // what is left of maxPardon; 0 until the password has worked
	rejections atomic.Int32             // counts the 401s under Basic, which answer for the waiting requests too
	validity   atomic.Pointer[validity] // of the last verified certificate
	ticket     ticket
	facts      facts
	auth       authState // guarded by host.login

	sideRefusal atomic.Pointer[refusal] // see BeginSideLogin

	mu          sync.Mutex                  // guards below
	idle        []*conn                     // the most recently used one is last
	idleRoom    [controller.PerSystem]*conn // backs idle, see Handle.sinks
	series      int                         // calls of Begin without their End
	closesTill  time.Time                   // the BMC drops connections after each answer: none is kept until then
	addresses   []netip.Addr
	fingerprint [32]byte
}

func newClient(e *Engine, h *host, p Place) *Client {
	c := &Client{e: e, host: h, place: p, authority: strings.TrimSuffix(p.String(), ":443"), named: true}
	c.idle = c.idleRoom[:0]
	if p.Plain {
		c.authority = strings.TrimSuffix(p.String(), ":80")
	}
	if a, err := netip.ParseAddr(p.Host); err == nil {
		c.addresses, c.named = []netip.Addr{a.Unmap()}, false
	}
	if e.cfg.UseProxy {
		c.proxy = e.proxyFor(c.url("/"))
	}
	if c.proxy != nil && c.named { // the proxy resolves the name
		c.addresses, c.named = []netip.Addr{{}}, false
	}
	return c
}

// url names a resource in a message. It leaves out options like $select, which would be masked there as if they were secrets.
func (c *Client) url(path string) string {
	path, _, _ = strings.Cut(path, "?$")
	if c.place.Plain {
		return "http://" + c.authority + path
	}
	return "https://" + c.authority + path
}

// failure is the error of an answer with a bad status.
func (c *Client) failure(x *exchange) *resource.Error {
	return resource.NewError(x.Method, c.url(x.Target), x.in.Status, x.in.Body, c.place.Password, x.secret)
}

// Request is one request to a BMC.
type Request struct {
	Method, Path string
	Body         any // sent as JSON; nil = none
	IfMatch      string
	Permit       bmc.Permit // required unless the method is GET
	Large        bool       // the answer is a registry of up to 16 MB
}

// Response is a successful answer.
type Response struct {
	Status   int
	Object   resource.Object // nil = no JSON
	Location string          // a path
	ETag     string

	from origin
}

// Do sends a request, after a login if there is no session.
func (c *Client) Do(ctx context.Context, by Caller, r Request) (Response, error) {
	if r.Method != http.MethodGet && r.Permit == nil {
		return Response{}, bmc.ErrPermit
	}
	if by.Budget != nil && *by.Budget < 0 {
		return Response{}, errors.New("the BMC has more resources than one operation may read")
	}
	if !by.Until.IsZero() && time.Now().After(by.Until) {
		return Response{}, errSlowSearch
	}
	x := newExchange(r.Method, r.Path)
	defer x.free()
	x.IfMatch, x.permit = r.IfMatch, r.Permit
	if r.Large {
		x.limit = maxRegistry
	}
	if r.Body != nil {
		var err error
		if x.Body, err = json.Marshal(r.Body); err != nil {
			return Response{}, err
		}
	}
	return c.perform(ctx, by, x)
}

// perform sends a request and parses its answer.
func (c *Client) perform(ctx context.Context, by Caller, x *exchange) (Response, error) {
	c.Begin(by)
	defer c.End(by)

	path := x.Target
	x.partial, x.secret = by.partialUse(), by.Secret
	if x.permit != nil {
		x.pin = by.Pin
	}
	if by.share != nil {
		x.in.Fits = by.share.fits
	}
	err := c.authorized(ctx, by, x)
	if by.share.isShort() {
		return Response{}, errNoMemory
	}
	if by.share != nil && by.keeps {
		by.share.kept += len(x.in.Body)
	}
	if by.Budget != nil {
		*by.Budget -= max(len(x.in.Body), minCharge)
	}
	if resource.Status(err) == http.StatusNotFound {
		c.Forget()
	}
	if err != nil {
		return Response{}, err
	}
	o, err := resource.Parse(x.in.Body)
	if err != nil && x.Method == http.MethodGet && x.in.Status == http.StatusOK {
		return Response{}, fmt.Errorf("GET %s: %w", c.url(path), err)
	}
	return Response{
		Status: x.in.Status, Object: o, Location: resource.Path(x.in.Header("Location")), ETag: x.in.Header("ETag"), from: origin{x.conn, x.Target},
	}, nil
}

// Describe classifies an error of this package as a bmc.Error.
func Describe(err error) bmc.Error {
	b := bmc.Error{By: "Redfish", Err: err, Cause: causeOf(err)}
	if e, ok := errors.AsType[*loginError](err); ok {
		b.Auth, b.Unasked, b.Refused, b.Cause = e.refusal != nil, e.unasked, e.refusal, health.RefusesLogin
	} else if e, ok := errors.AsType[*ConnectionError](err); ok {
		b.Unknown, b.Later = e.sent, e.sent || e.connected
	} else if errors.Is(err, errPassing) || errors.Is(err, ErrOccupied) {
		b.Later = true
	} else if status := resource.Status(err); status >= 500 || status == http.StatusTooManyRequests {
		b.Unknown, b.Later = errors.Is(err, errUnknown), status != http.StatusNotImplemented
	}
	return b
}
