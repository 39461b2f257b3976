// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"runtime"
	"time"
)

// APIConfig configures the API benchmark.
type APIConfig struct {
	Nodes    int
	Clients  int
	Watchers int
	For      time.Duration // each case
	Rounds   int
	Only     string // runs the cases whose names contain it; "" = all
	Dir      string // for its data
	Self     string // the binary that the conductors of DeployedAPI run
	Heft
	Progress
}

const figRequests = "requests_per_s"

// healthName names the cheapest request, the baseline for the other cases.
const healthName = "an answer of two bytes (/healthz)"

// minimalHealthName is the same request from apiClient, which sends all others but one GET.
const minimalHealthName = "/healthz, minimal client"

// apiCase is one row of the report.
type apiCase struct {
	name    string
	goal    string // at 50,000 nodes and 64 clients on two cores
	against string // the row that its rate is divided by, "" = none
	scales  bool   // it also runs on a tenth of the fleet
	run     func(ctx context.Context, s *apiSite, row *Row) error
}

// API measures rates, latency and CPU time of requests, client and server on the same machine.
func API(ctx context.Context, cfg APIConfig) (*Report, error) {
	cases, err := chosen(apiCases, func(x apiCase) string { return x.name }, cfg.Only)
	if err != nil {
		return nil, err
	}
	r := newReport("api", cfg.Nodes, cfg.Rounds)
	cfg.describe(r)
	r.Notes = append(r.Notes,
		fmt.Sprintf("%d clients, %s a turn. Client and server share the machine, and one process: CPU times include both.", cfg.Clients, cfg.For),
		"The rows \""+healthName+"\" and \"GET one node\" use net/http's client; all others use a minimal one.",
		"Goals are for 50,000 nodes, 64 clients and 5,000 watchers on two cores.")
	var scaling []apiCase
	for _, x := range cases {
		if x.scales {
			scaling = append(scaling, apiCase{name: tenth(x.name), run: x.run})
		}
	}
	small := cfg
	small.Nodes = max(1, cfg.Nodes/10)
	if err := measureAPI(ctx, r, small, scaling); err != nil {
		return nil, err
	}
	if err := measureAPI(ctx, r, cfg, cases); err != nil {
		return nil, err
	}
	r.sum()
	for _, x := range cases {
		if other := r.find(x.against); other != nil {
			r.compare(r.find(x.name), other, figRequests)
		}
		if x.scales {
			r.compare(r.find(x.name), r.find(tenth(x.name)), figRequests)
		}
	}
	return r, nil
}

func tenth(name string) string { return "a tenth of the fleet" + name[len(us):] }

// measureAPI runs cases in turns on a conductor of their own.
func measureAPI(ctx context.Context, r *Report, cfg APIConfig, cases []apiCase) error {
	if len(cases) == 0 {
		return nil
	}
	before := liveHeap()
	cfg.say("storing %d nodes", cfg.Nodes)
	s, err := newAPISite(ctx, cfg)
	if err != nil {
		return err
	}
	defer s.close()
	stored := liveHeap()
	for _, x := range cases {
		r.row(x.name, x.goal).Nodes = cfg.Nodes
	}
	cfg.say("%d rounds of %d cases", cfg.Rounds, len(cases))
	for i := range cfg.Rounds {
		for k, x := range cases {
			if err := x.run(ctx, s, r.find(x.name)); err != nil {
				return fmt.Errorf("%s: %w", x.name, err)
			}
			cfg.step(i*len(cases)+k+1, cfg.Rounds*len(cases))
		}
	}
	r.row(fmt.Sprintf("live heap with %d nodes", cfg.Nodes), "").set("stored_mb", stored-before).set("afterwards_mb", liveHeap()-before)
	return nil
}

// liveHeap is in MB.
func liveHeap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / 1e6
}
