// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"time"
)

// The services, as calls and faults name them.
const (
	Keystone = "keystone"
	Glance   = "glance"
	Neutron  = "neutron"
	Cinder   = "cinder"
)

// service is one API of the cloud. It lives at the path "/" + kind.
type service struct {
	name    string
	kind    string   // its type in the catalog
	aliases []string // further types in the catalog
	version string   // the first element of its paths
	// scoped says that the catalog's URL has the version and the token's project. Calls may leave the project out.
	scoped bool
	// refuse builds an error in the service's own format. Only Neutron shows the kind.
	refuse func(status int, kind, message string) answer
	routes []route
}

// Cloud holds the services and their state.
type Cloud struct {
	services []*service
	closed   context.Context // ends calls that a hook or a fault holds
	stop     context.CancelFunc
	fabric   *Switch

	mu            sync.Mutex
	url           string
	server        *http.Server
	calls         []*Call
	before, after Hook
	faults        []*fault
	keystone      keystone
	glance        glance
	neutron       neutron
	cinder        cinder
}

// New returns a cloud that listens nowhere. It has the accounts ServiceUser, "nova", "admin", "demo" and "other", and no other resources.
func New() *Cloud {
	c := &Cloud{url: "http://cloud.test"}
	c.closed, c.stop = context.WithCancel(context.Background())
	c.fabric = &Switch{closed: c.closed, networks: map[string]string{}, history: map[string][]*SwitchOp{}}
	c.services = []*service{c.newKeystone(), c.newGlance(), c.newNeutron(), c.newCinder()}
	return c
}

// TB is the part of testing.TB that Start needs. The benches link this package, and must not link package testing.
type TB interface {
	Cleanup(func())
	Fatal(...any)
}

// Start returns a cloud that listens on loopback until the test ends.
func Start(t TB) *Cloud {
	c := New()
	if err := c.Listen("127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// Listen serves the cloud at a TCP address until Close.
func (c *Cloud) Listen(address string) error {
	l, err := new(net.ListenConfig).Listen(c.closed, "tcp", address)
	if err != nil {
		return fmt.Errorf("starting the simulated cloud: %w", err)
	}
	c.Serve(l)
	return nil
}

// Serve serves the cloud on a listener until Close, and puts the listener's address into the catalog.
func (c *Cloud) Serve(l net.Listener) {
	server := &http.Server{Handler: c, ReadHeaderTimeout: time.Minute}
	c.locked(func() { c.url, c.server = "http://"+l.Addr().String(), server })
	go func() { _ = server.Serve(l) }() // it ends with Close
}

// Close stops the server, and ends the calls that faults hold.
func (c *Cloud) Close() {
	c.stop()
	c.mu.Lock()
	server := c.server
	c.mu.Unlock()
	if server != nil {
		_ = server.Close() // nothing is left to do about an error
	}
}

// URL returns the address below which all services live.
func (c *Cloud) URL() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.url
}

// AuthURL returns the value for auth_url.
func (c *Cloud) AuthURL() string { return c.Endpoint(Keystone) + "/v3" }

// Endpoint returns a service's address without a version, which is a value for endpoint_override.
func (c *Cloud) Endpoint(name string) string {
	for _, s := range c.services {
		if s.name == name {
			return c.URL() + "/" + s.kind
		}
	}
	panic("simcloud: there is no service " + name)
}

// Client returns a client that reaches the cloud without a socket, whatever the host of a URL is.
func (c *Cloud) Client() *http.Client { return &http.Client{Transport: c} }

// RoundTrip serves one request in memory. A lost answer is an error, as on a broken connection.
func (c *Cloud) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		defer r.Body.Close()
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	// The call goes on when its caller gives up, as it does in a server.
	answered := make(chan *http.Response, 1)
	body := readBody(r)
	go func() {
		w := httptest.NewRecorder()
		if !c.serve(w, r, body) {
			answered <- nil
			return
		}
		answered <- w.Result()
	}()
	select {
	case <-r.Context().Done():
		return nil, r.Context().Err()
	case response := <-answered:
		if err := r.Context().Err(); err != nil {
			return nil, err
		}
		if response == nil {
			return nil, &net.OpError{Op: "read", Net: "tcp", Err: net.ErrClosed}
		}
		response.Request = r
		return response, nil
	}
}

// ServeHTTP serves one request. It loses an answer by a panic with http.ErrAbortHandler.
func (c *Cloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !c.serve(w, r, readBody(r)) {
		panic(http.ErrAbortHandler)
	}
}

func (c *Cloud) locked(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}
