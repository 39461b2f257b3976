// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi"
	"ferrite/internal/openstack/keystone"
	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// sliceStore is an empty store with nodes in a slice: it measures the cost of a list without that of the store.
type sliceStore struct {
	persistence.Store
	nodes  []*node.Node
	byUUID map[string]*node.Node
}

func newSliceStore(n int) *sliceStore {
	s := &sliceStore{Store: memory.New(memory.Options{}), byUUID: map[string]*node.Node{}}
	for i := range n {
		in := map[string]string{}
		for _, k := range node.InterfaceKinds {
			in[k] = "ipmitool"
		}
		x := &node.Node{
			UUID: fleetID(i), Name: fmt.Sprintf("rack%d-u%d", i/40, i%40), Driver: "ipmi", Interfaces: in, ResourceClass: "baremetal",
			DriverInfo: map[string]any{"ipmi_address": fmt.Sprintf("10.0.%d.%d", i/250, i%250), "ipmi_username": "admin", "ipmi_password": "secret"},
			Properties: map[string]any{"cpu_arch": "x86_64", "memory_mb": 262144.0, "cpus": 64.0, "local_gb": 900.0, "vendor": "intel corporation"},
			PowerState: node.PowerOn, ProvisionState: node.Available, CreatedAt: sampleMade, UpdatedAt: sampleUpdated, ProvisionUpdatedAt: sampleUpdated,
			DriverInternalInfo: map[string]any{"last_power_state_change": "2026-03-02T09:00:01+00:00"}, Created: node.Rev(i + 1), Outer: 1,
		}
		s.nodes = append(s.nodes, x)
		s.byUUID[x.UUID] = x
	}
	return s
}

func (s *sliceStore) Node(id string) (*node.Node, bool) { n, ok := s.byUUID[id]; return n, ok }

func (s *sliceStore) Nodes(after *node.Node, fn func(*node.Node) bool) {
	start := 0
	if after != nil {
		start = int(after.Created)
	}
	for _, n := range s.nodes[start:] {
		if !fn(n) {
			return
		}
	}
}

// yes accepts every update and returns the requested value.
type yes struct{}

func (yes) Do(_ context.Context, _ string, _ node.Meta, m node.Msg) (any, error) {
	if u, ok := m.(node.UpdateNode); ok {
		return u.Want, nil
	}
	return nil, nil
}

func benchmarkRequest(b *testing.B, nodes int, method, uri, body string) {
	benchmarkRequestOf(b, "", nodes, method, uri, body)
}

// benchmarkRequestOf sends the request of a user of Keystone; "" = there is no authentication.
func benchmarkRequestOf(b *testing.B, user string, nodes int, method, uri, body string) {
	var tokens *keystone.Validator
	var token string
	if user != "" {
		k := keystonetest.Start(b)
		tokens, token = validatorOf(b, k), k.Token(user)
	}

	discard := slog.New(slog.DiscardHandler)
	api, err := httpapi.New(httpapi.Config{Commands: yes{}, Store: newSliceStore(nodes), Hardware: hardware{}, Members: members{}, Logger: discard, Audit: discard, Tokens: tokens})
	if err != nil {
		b.Fatal(err)
	}
	var ctx fasthttp.RequestCtx
	run := func() {
		ctx.Request.Reset()
		ctx.Response.ResetBody()
		ctx.Request.Header.SetMethod(method)
		ctx.Request.SetRequestURI(uri)
		ctx.Request.Header.SetHost("h:6385")
		ctx.Request.Header.Set("X-OpenStack-Ironic-API-Version", "1.115")
		if token != "" {
			ctx.Request.Header.Set("X-Auth-Token", token)
		}
		ctx.Request.SetBodyString(body)
		api.Handler(&ctx)
	}
	run()
	if ctx.Response.StatusCode() != 200 {
		b.Fatalf("%s %s: %s", method, uri, ctx.Response.Body())
	}
	b.SetBytes(int64(len(ctx.Response.Body())))
	b.ReportAllocs()
	for b.Loop() {
		run()
	}
}

func BenchmarkGetNode(b *testing.B) {
	benchmarkRequest(b, 1000, "GET", "/v1/nodes/"+fleetID(500), "")
}

func BenchmarkGetNodeWithKeystone(b *testing.B) {
	benchmarkRequestOf(b, "member@system", 1000, "GET", "/v1/nodes/"+fleetID(500), "")
}

// The project has no nodes, so this measures 1,000 verdicts.
func BenchmarkListOfAProject(b *testing.B) {
	benchmarkRequestOf(b, "member@blue", 1000, "GET", "/v1/nodes", "")
}

func BenchmarkListDetail1000(b *testing.B) {
	benchmarkRequest(b, 1000, "GET", "/v1/nodes/detail", "")
}

func BenchmarkListShort1000(b *testing.B) { benchmarkRequest(b, 1000, "GET", "/v1/nodes", "") }

func BenchmarkPatch(b *testing.B) {
	benchmarkRequest(b, 1000, "PATCH", "/v1/nodes/"+fleetID(500), `[{"op":"add","path":"/extra/a","value":1},{"op":"replace","path":"/properties/cpu_arch","value":"arm"}]`)
}

// A list's allocations do not grow with its items: encoders append to the response's buffer.
func TestListAllocations(t *testing.T) {
	measure := func(nodes int) float64 {
		discard := slog.New(slog.DiscardHandler)
		api, err := httpapi.New(httpapi.Config{Commands: yes{}, Store: newSliceStore(nodes), Hardware: hardware{}, Members: members{}, Logger: discard, Audit: discard})
		if err != nil {
			t.Fatal(err)
		}
		var ctx fasthttp.RequestCtx
		ctx.Request.SetRequestURI("/v1/nodes/detail")
		ctx.Request.Header.SetHost("h:6385")
		ctx.Request.Header.Set("X-OpenStack-Ironic-API-Version", "1.115")
		return testing.AllocsPerRun(20, func() { api.Handler(&ctx) })
	}
	few, many := measure(10), measure(900)
	if many > few+50 {
		t.Errorf("a list of 900 allocates %.0f times, of 10 %.0f: wanted as good as no difference", many, few)
	}
}
