// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/internal/testkit/memnet"
	"ferrite/node"
)

// onePermit is good for a single command.
type onePermit struct{ asked int }

func (p *onePermit) OK(context.Context) error { p.asked++; return nil }
func (p *onePermit) Live() bool               { return p.asked <= 1 }

func TestABusyAgentIsNotCommandedAfterThePermit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var posts atomic.Int32
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				posts.Add(1)
			}
			http.Error(w, `{"faultcode":"Client","faultstring":"Agent is busy"}`, http.StatusConflict)
		}))
		_ = s.Listener.Close()
		ln := memnet.Listen()
		s.Listener = ln
		s.Start()
		defer s.Close()
		cfg := agent.Defaults()
		cfg.Dial = func(ctx context.Context, _, _ string) (net.Conn, error) { return ln.DialContext(ctx) }
		n := &node.Node{ProvisionState: node.Cleaning, Intent: &node.Intent{Phased: time.Now()}, DriverInternalInfo: map[string]any{"agent_url": s.URL}}
		r := &runner{cfg: Config{MACs: func(string) []string { return nil }}, agents: agent.New(cfg)}
		_, err := r.RunStep(t.Context(), bmc.StepCall{Node: n, Permit: &onePermit{}, Step: node.StepSpec{Interface: "deploy", Step: "erase_pstore", Agent: true}})
		if !errors.Is(err, bmc.ErrPermit) || posts.Load() != 1 {
			t.Errorf("%d commands, error %v; wanted one, and the end of the permit", posts.Load(), err)
		}
	})
}
