// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/valyala/fasthttp"

	"ferrite/bmc/ipmi/engine"
	"ferrite/client"
	"ferrite/cluster/clustertest"
	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/memnet"
)

// gossipInMemory carries the gossip of the test that runs on the fake clock.
var gossipInMemory *clustertest.Gossip

// onFakeClock runs a test in a bubble, where time passes only while every goroutine waits: a timeout costs nothing, and a busy host
// cannot make one expire. The helpers of this package, simtest and http.DefaultClient then use a network in memory. The test starts its
// servers with newServer and startCloud, makes its clients with newClient, and uses flowRig.together in place of t.Run.
//
// A test that needs NATS, Keystone's middleware, a webhook, traps or another program stays on real time. A goroutine that waits for a real
// socket or a sync.Mutex stops the clock, and so does a loop that never sleeps; the test then hangs.
//
// Such tests are not parallel. So they can replace http.DefaultTransport, and the single thread that a bubble gets under the race
// detector slows no test on real time.
func onFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	t.Setenv("ON_FAKE_CLOCK", "1") // it panics in a parallel test
	startLibraries(t)
	emptyPools()
	defer emptyPools()
	defer func(outside http.RoundTripper) { http.DefaultTransport = outside }(http.DefaultTransport)
	today := time.Now()
	bubble.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(today)) // a bubble begins in 2000, but files get their times from the host
		// On a fake clock, a request can come at the very instant at which the API closes an idle connection. So the client closes it first.
		web := &http.Transport{DialContext: memnet.Use(t).DialContext, IdleConnTimeout: 100 * time.Second}
		http.DefaultTransport, gossipInMemory = web, clustertest.NewGossip()
		t.Cleanup(func() {
			web.CloseIdleConnections()
			time.Sleep(time.Hour) // idle connections and sleepers end; a goroutine that still remains fails the test
		})
		test(t)
	})
}

// startLibraries makes them set up what they keep for the life of the process, which must not belong to a bubble.
func startLibraries(t *testing.T) {
	t.Helper()
	new(fasthttp.ResponseHeader).Header()                                     // a goroutine that keeps the date
	_, err := net.DefaultResolver.LookupNetIP(t.Context(), "ip", "localhost") // channels that guard the resolver's files
	require.NoError(t, err)
}

// emptyPools empties every sync.Pool, which takes two collections. Pooled compressors have channels, and a channel that was made in a
// bubble must not be used outside it.
func emptyPools() {
	runtime.GC()
	runtime.GC()
}

// useNetwork puts a conductor on a network in memory. It gets no NATS server, which would open sockets.
func useNetwork(c *Config, n *memnet.Network) {
	c.ListenTCP, c.NATSListen = n.Listen, ""
	c.Direct.DialAgent, c.ImageServers.Dial = n.DialContext, n.DialContext
	c.IPMI.Listen = func() engine.Socket { return n.ListenUDP() }
	c.Redfish.Dial = func(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
		return n.DialContext(ctx, "tcp", to.String())
	}
}

// memoryCable connects the logs of conductors on a network in memory.
type memoryCable struct{ *memnet.Network }

func (c memoryCable) Dial(ctx context.Context, address string) (net.Conn, error) {
	return c.DialContext(ctx, "tcp", address)
}

func (memoryCable) Lost(string) bool                     { return false }
func (memoryCable) Relay(address string) (string, error) { return address, nil }

// dialer returns the dial function of the test's network; nil = the host's.
func dialer(t *testing.T) func(ctx context.Context, network, address string) (net.Conn, error) {
	if n := memnet.Of(t); n != nil {
		return n.DialContext
	}
	return nil
}

// listen opens a free port on the test's network.
func listen(t *testing.T) net.Listener {
	t.Helper()
	open := net.Listen
	if n := memnet.Of(t); n != nil {
		open = n.Listen
	}
	ln, err := open("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	return ln
}

// unstartedServer is httptest.NewUnstartedServer on the test's network.
func unstartedServer(t *testing.T, h http.Handler) *httptest.Server {
	t.Helper()
	return &httptest.Server{Listener: listen(t), Config: &http.Server{Handler: h}}
}

// newServer is httptest.NewServer on the test's network.
func newServer(t *testing.T, h http.Handler) *httptest.Server {
	t.Helper()
	s := unstartedServer(t, h)
	s.Start()
	return s
}

// trustingTransport accepts any certificate on the test's network.
func trustingTransport(t *testing.T) *http.Transport {
	web := &http.Transport{DialContext: dialer(t), TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	t.Cleanup(web.CloseIdleConnections)
	return web
}

// newClient is client.New on the test's network.
func newClient(t *testing.T, url string, opts ...client.Option) *client.Client {
	if memnet.Of(t) != nil {
		opts = append([]client.Option{client.WithHTTPClient(http.DefaultClient)}, opts...)
	}
	return client.New(url, opts...)
}

// startCloud is simcloud.Start on the test's network. It also returns the account that a conductor has there.
func startCloud(t *testing.T) (*simcloud.Cloud, openstack.Account) {
	t.Helper()
	cloud := simcloud.New()
	cloud.Serve(listen(t))
	t.Cleanup(cloud.Close)
	return cloud, openstack.Account{
		Auth: openstack.Password, AuthURL: cloud.AuthURL(), User: simcloud.ServiceUser, Password: simcloud.Password, Project: simcloud.ServiceProject,
		Dial: dialer(t),
	}
}
