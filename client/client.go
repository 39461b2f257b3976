// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"ferrite/internal/errcode"
	"ferrite/internal/netutil/failover"
	"ferrite/internal/sched/ctxtime"
)

// DefaultVersion is the microversion that a Client asks for unless told otherwise.
const DefaultVersion = "1.89"

const (
	headerExtensions = "Ferrite-Extensions"
	headerCallersID  = "X-Openstack-Request-Id"
	headerAsOf       = "Ferrite-As-Of"
	headerBatch      = "Ferrite-Batch"
	headerSelected   = "Ferrite-Selected-By"
	headerStale      = "Ferrite-Stale"
	headerUnchanged  = "Ferrite-Unchanged"
	headerUnknown    = "Ferrite-Outcome-Unknown"
	headerVersion    = "X-OpenStack-Ironic-API-Version"
	headerMinVersion = "X-OpenStack-Ironic-API-Minimum-Version"
	headerMaxVersion = "X-OpenStack-Ironic-API-Maximum-Version"
	headerRequest    = "Openstack-Request-Id"

	defaultPoll    = 200 * time.Millisecond
	requestTimeout = 100 * time.Second // of one request: a conductor responds within 90 s, if only with an error
	maxAnswer      = 256 << 20         // bytes: a page of 1000 nodes in detail is about 5 MB
)

// Client speaks to one Bare Metal API.
type Client struct {
	base     *url.URL
	baseErr  error // why base is invalid; every call returns it
	http     *http.Client
	version  string
	agent    string
	user     string
	password string
	token    string
	tries    int
	pause    time.Duration
	poll     time.Duration
	look     func(ident string, n *Node) // may be nil
	stale    func(time.Duration)         // may be nil
	decode   func([]byte, any) error     // the pages of lists
	extended bool
	fallback []string
	ifMatch  string
	batch    bool
	partOf   string // see PartOf
	selected string

	breaksUpdate bool // of AllowBrokenUpdate

	support *atomic.Pointer[keySupport] // shared with the clients that are derived from it
	ownKey  string                      // of IdempotencyKey
	key     string                      // that this call sends; see keyed
	repeats bool                        // that key is honored
	sent    int                         // requests with that key
}

// Option changes a Client in New.
type Option func(*Client)

// WithVersion asks for another microversion: "1.N" or "latest".
func WithVersion(v string) Option { return func(c *Client) { c.version = v } }

// WithBasicAuth sends name and password with every request (auth_strategy http_basic).
func WithBasicAuth(user, password string) Option {
	return func(c *Client) { c.user, c.password = user, password }
}

// WithHTTPClient sets a custom HTTP client, for TLS, proxies or timeouts.
func WithHTTPClient(h *http.Client) Option { return func(c *Client) { c.http = h } }

// WithConnections keeps up to n connections open between requests; the default is 64. Do not use it after WithHTTPClient.
func WithConnections(n int) Option { return func(c *Client) { c.http = newHTTP(n) } }

// WithRetry sends a request up to tries times in all, pause apart, while the answer is 409 or 503 or the connection is
// refused, as python-ironicclient does (6 times, 2 s). It honours Retry-After.
func WithRetry(tries int, pause time.Duration) Option {
	return func(c *Client) { c.tries, c.pause = max(tries, 1), pause }
}

// WithFallback names further conductors of the same cluster; their URLs may differ from the first in host and port only. A request
// moves on from a conductor that takes no connection, is silent or has no quorum, and a GET also after a broken connection or a 503.
// No change is made twice. To tell a silent conductor from a slow request, the client asks for /readyz.
func WithFallback(urls ...string) Option { return func(c *Client) { c.fallback = urls } }

// WithExtensions requests Ferrite's node fields beyond Ironic's API, like power_confirmed_at. RawNode and RawNodes return them.
func WithExtensions() Option { return func(c *Client) { c.extended = true } }

// WithListDecoder has lists and the columns of Fleet decoded by a faster or more exact equivalent of json.Unmarshal. That gets a pointer to a zero value.
func WithListDecoder(decode func(data []byte, v any) error) Option {
	return func(c *Client) { c.decode = decode }
}

// WithPoll sets how long the Wait calls pause between two polls; the default is 200 ms.
func WithPoll(every time.Duration) Option { return func(c *Client) { c.poll = every } }

// WithLook sets a callback for each poll of a node by the Wait calls. It runs on their goroutines.
func WithLook(fn func(ident string, n *Node)) Option { return func(c *Client) { c.look = fn } }

// WithStale sets a callback for each response that Ferrite served without a quorum; it gets the time since the last confirmation. Such
// calls do not fail.
func WithStale(fn func(since time.Duration)) Option { return func(c *Client) { c.stale = fn } }

// WithUserAgent names the program to the service's audit log.
func WithUserAgent(a string) Option { return func(c *Client) { c.agent = a } }

// New returns a client of the API at base, like http://127.0.0.1:6385; a /v1 at its end is taken off. It sends nothing.
// A base that is no URL is reported by the first call.
func New(base string, opts ...Option) *Client {
	c := &Client{version: DefaultVersion, agent: "ferrite-client", tries: 1, poll: defaultPoll, decode: json.Unmarshal}
	c.support = new(atomic.Pointer[keySupport])
	u, err := url.Parse(strings.TrimSuffix(strings.TrimRight(base, "/"), "/v1"))
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		c.baseErr = fmt.Errorf("API address: wanted http://host:port or https://host:port, found %q", base)
	}
	c.base = u
	for _, o := range opts {
		o(c)
	}
	if c.http == nil {
		c.http = newHTTP(64)
	}
	if len(c.fallback) > 0 && c.baseErr == nil {
		var hosts []string
		hosts, c.baseErr = failover.Hosts(append([]string{base}, c.fallback...))
		own := *c.http
		own.Transport = failover.New(own.Transport, hosts)
		c.http = &own
	}
	return c
}

func newHTTP(conns int) *http.Client {
	return &http.Client{Timeout: requestTimeout, Transport: &http.Transport{
		Proxy:        http.ProxyFromEnvironment,
		DialContext:  (&net.Dialer{Timeout: 10 * time.Second}).DialContext,
		MaxIdleConns: conns, MaxIdleConnsPerHost: conns, IdleConnTimeout: 90 * time.Second,
		TLSHandshakeTimeout: 10 * time.Second,
	}}
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// IfMatch returns a client that shares c's connections and writes only to a record with this ETag, such as Node.ETag. Any other
// version gives status 412. With "" it writes unconditionally.
func (c *Client) IfMatch(etag string) *Client {
	conditional := *c
	conditional.ifMatch = etag
	return &conditional
}

// InBatch returns a client whose requests say that they go to many nodes. Setting maintenance then keeps earlier reasons, and ending
// it gives status 409 if the machine may be in use. So does a reboot of a machine that is off and in maintenance. Ironic ignores that.
func (c *Client) InBatch() *Client {
	many := *c
	many.batch = true
	return &many
}

// PartOf returns a client whose requests have one ID, which is "req-" and a UUID. A conductor reads an image once for all of them.
func (c *Client) PartOf(requestID string) *Client {
	part := *c
	part.partOf = requestID
	return &part
}

// SelectedBy returns a client whose requests say by which field terms of a selector their nodes were found. With a term like
// maintenance_reason=DIMM, ending a maintenance ends only that reason. Ironic ends all.
// From 0.9.0 on, the same holds for a term of the field fault.
func (c *Client) SelectedBy(terms string) *Client {
	selecting := *c
	selecting.selected = terms
	return &selecting
}

// pending has the codes by which a conductor says that it is still reading, and that the same request joins that reading.
var pending = map[string]bool{errcode.ImagePending: true, errcode.ReadingPending: true}

// call sends one request, with in as its JSON body (nil = none), and decodes the answer into out (nil = not wanted).
// path is the escaped path from the root, with its query.
func (c *Client) call(ctx context.Context, method, path string, in, out any) error {
	if c.baseErr != nil {
		return c.baseErr
	}
	var body []byte
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return fmt.Errorf("%s %s: the request cannot be encoded: %w", method, path, err)
		}
	}
	for try := 1; ; try++ {
		err := c.send(ctx, method, path, body, out)
		for err != nil && pending[CodeOf(err)] && ctxtime.Sleep(ctx, firstPause) {
			err = c.send(ctx, method, path, body, out)
		}
		if err == nil || try >= c.tries || !again(err) {
			return err
		}
		pause := c.pause
		if e := (*Error)(nil); errors.As(err, &e) && e.RetryAfter > 0 {
			pause = e.RetryAfter
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pause):
		}
	}
}

// again reports whether a request is worth retrying. A refused connection has sent nothing.
func again(err error) bool {
	var e *Error
	if errors.As(err, &e) {
		return e.Status == http.StatusConflict || e.Status == http.StatusServiceUnavailable
	}
	return isRefused(err)
}

// httpFor returns the HTTP client for a body of this size. A large config drive gets time to reach the conductor, and then its log, at
// 1 Mbit/s.
func (c *Client) httpFor(size int) *http.Client {
	const large, bytesPerSecond = 1 << 20, 128 << 10
	if size <= large || c.http.Timeout == 0 {
		return c.http
	}
	patient := *c.http
	patient.Timeout += 2 * time.Duration(size/bytesPerSecond) * time.Second
	return &patient
}

func (c *Client) once(ctx context.Context, method, path string, body []byte, out any) error {
	var in io.Reader
	if body != nil {
		in = bytes.NewReader(body)
	}
	q, err := http.NewRequestWithContext(ctx, method, c.base.String()+path, in)
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}
	q.Header.Set(headerVersion, c.version)
	if c.extended {
		q.Header.Set(headerExtensions, "1")
	}
	q.Header.Set("Accept", "application/json")
	q.Header.Set("User-Agent", c.agent)
	if body != nil {
		q.Header.Set("Content-Type", "application/json")
	}
	if c.partOf != "" {
		q.Header.Set(headerCallersID, c.partOf)
	}
	if c.batch {
		q.Header.Set(headerBatch, "1")
	}
	if planned, _ := ctx.Value(asOfKey{}).(string); planned != "" {
		q.Header.Set(headerAsOf, planned)
	}
	if c.selected != "" {
		q.Header.Set(headerSelected, url.PathEscape(c.selected))
	}
	if c.ifMatch != "" && method != http.MethodGet {
		q.Header.Set("If-Match", c.ifMatch)
	}
	if c.key != "" {
		c.addKey(q.Header)
	}
	c.sign(q)
	r, err := c.httpFor(len(body)).Do(q)
	if err != nil {
		return err // a *url.Error: it names method and URL
	}
	defer r.Body.Close()
	c.tellStale(r)
	b, err := io.ReadAll(io.LimitReader(r.Body, maxAnswer+1))
	switch {
	case err != nil:
		return errcode.Mark(errcode.OutcomeUnknown, fmt.Errorf("%s %s: the answer broke off: %w", method, path, err))
	case len(b) > maxAnswer:
		return fmt.Errorf("%s %s: wanted an answer of up to %d bytes, found more", method, path, maxAnswer)
	case r.StatusCode >= http.StatusMultipleChoices:
		return readError(method, path, r, b)
	case out == nil:
		return nil
	}
	if header, ok := out.(*http.Header); ok {
		*header = r.Header
		return nil
	}
	if raw, ok := out.(*rawAnswer); ok {
		*raw = b
		return nil
	}
	if err := json.Unmarshal(b, out); err != nil {
		return fmt.Errorf("%s %s: wanted JSON, found %q: %w", method, path, clip(string(b)), err)
	}
	switch n := out.(type) {
	case *Node:
		n.ETag = r.Header.Get("ETag")
	case *taggedNode:
		n.etag = r.Header.Get("ETag")
	}
	return nil
}

// clip shortens server text that is quoted in errors.
func clip(s string) string {
	const most = 200
	s = strings.TrimSpace(s)
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "..."
}

// tellStale passes a stale response's age to the WithStale callback.
func (c *Client) tellStale(r *http.Response) {
	if seconds, err := strconv.Atoi(r.Header.Get(headerStale)); err == nil && c.stale != nil {
		c.stale(time.Duration(seconds) * time.Second)
	}
}
