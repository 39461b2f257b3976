// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/bench/internal/outside"
)

// IronicConfig says how Ferrite is compared with Ironic.
type IronicConfig struct {
	BMCs     int
	Large    int           // IPMI BMCs that Ferrite reads at full speed
	Rounds   int           // of the rates and the takeover; 0 = 1
	Interval time.Duration // of the power sync, in whole seconds
	Wait     time.Duration // for the consoles of a killed conductor
	Parts    []string      // "ipmi", "redfish", "ipmi-rate", "redfish-rate", "takeover"

	Endpoint string // a running service that takes the place of Debian's Ironic, in the first two parts; "" = none
	PIDs     []int  // its processes; nil = its CPU and memory are not measured

	Dir       string // for the services' data
	Self      string
	AfterTurn func(*Report) error // gets the report so far; may be nil
	Progress
}

// ErrNodesRemain means that the bench could not delete its nodes from IronicConfig.Endpoint.
var ErrNodesRemain = outside.ErrNodesRemain

const (
	ironicBench  = "ironic"
	takeoverPart = "takeover"
	rateSuffix   = "-rate" // of a part, after its protocol

	takeoverNodes = 60
)

// product is a contender that is measured from outside.
type product struct {
	name  string
	start func(context.Context, outside.Setup) (*outside.Service, error)
	slow  bool // it gets one takeover, and no turn at full speed
}

// comparison is a run of Ironic.
type comparison struct {
	IronicConfig
	report   *Report
	products []product // Ferrite is the last
}

// Ironic gives Ferrite and Ironic the same work in turns, through Ironic's API, and judges it at simulated BMCs.
// A part that fails does not keep the others from running.
func Ironic(ctx context.Context, cfg IronicConfig) (*Report, error) {
	cfg.Rounds = max(1, cfg.Rounds)
	r := newReport(ironicBench, cfg.BMCs, cfg.Rounds)
	r.Notes = cfg.method()
	peers, err := cfg.peers(ctx, r)
	if err != nil {
		return nil, err
	}
	c := comparison{cfg, r, append(peers, product{name: us, start: outside.Ferrite{Binary: cfg.Self}.Start})}

	var failures error
	for _, part := range cfg.Parts {
		if err := c.run(ctx, part); err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w", part, err))
		}
		if ctx.Err() != nil || errors.Is(failures, ErrNodesRemain) {
			break
		}
	}
	if failures != nil {
		return nil, failures
	}
	return r, nil
}

func turnName(product, part string) string { return product + ", " + part }

func isRate(part string) bool { return strings.HasSuffix(part, rateSuffix) }

// peers returns Ferrite's opponents, and notes their versions.
func (c IronicConfig) peers(ctx context.Context, r *Report) ([]product, error) {
	if c.Endpoint != "" {
		if slices.Contains(c.Parts, takeoverPart) {
			return nil, fmt.Errorf("the bench kills no conductor of a running service: leave out %s", takeoverPart)
		}
		if slices.ContainsFunc(c.Parts, isRate) {
			return nil, errors.New("the bench cannot set a running service to full speed: leave out the rates")
		}
		service, err := outside.Running(c.Endpoint, c.PIDs)
		if err != nil {
			return nil, err
		}
		running := func(context.Context, outside.Setup) (*outside.Service, error) { return service, nil }
		return []product{{name: "endpoint", start: running}}, service.CheckEmpty(ctx) // now, because its turn is the last
	}

	installed, err := outside.IronicVersion(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w; \"make bench-ironic\" installs Debian's Ironic, and --endpoint measures one that runs", err)
	}
	r.Versions["ironic"] = installed
	r.Versions["ipmitool"] = version("ipmitool")
	_, r.Versions["mariadb"], _ = strings.Cut(version(outside.MariaDB), "Ver ")

	return []product{
		{name: "ironic", start: outside.Ironic{}.Start, slow: true},
		{name: "ironic tuned", start: outside.Ironic{Tuned: true}.Start},
	}, nil
}

// run adds the rows and ratios of one part.
func (c comparison) run(ctx context.Context, part string) error {
	entrants := c.entrants(part)
	ferrite, peers := entrants[len(entrants)-1], entrants[:len(entrants)-1]

	var err error
	switch ferrite.purpose {
	case outside.ForWatch:
		err = c.arriveAndWatch(ctx, entrants)
	case outside.ForRate:
		err = c.inRounds(ctx, entrants, measureRate)
	case outside.ForTakeover:
		err = c.inRounds(ctx, entrants, c.measureTakeover)
	}

	for _, peer := range peers {
		c.report.compare(peer.row, ferrite.row, figCPU)
		c.report.compare(ferrite.row, peer.row, figMostReadings)
	}
	return errors.Join(err, c.save())
}

// save passes on the report so far.
func (c comparison) save() error {
	c.report.sum()
	if c.AfterTurn == nil {
		return nil
	}
	return c.AfterTurn(c.report)
}
