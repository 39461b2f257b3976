// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"ferrite/bench/internal/outside"
)

// IronicConfig says how Ferrite is compared with Ironic.
type IronicConfig struct {
	BMCs     int
	Large    int           // BMCs of Ferrite's further turn, from which its largest fleet is computed
	Interval time.Duration // of the power sync, in whole seconds
	Wait     time.Duration // for the consoles of a killed conductor
	Parts    []string      // "ipmi", "redfish", "takeover"

	Endpoint string // a running service that takes the place of Debian's Ironic, without a takeover; "" = none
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
	largeFerrite = us + " large"

	takeoverConductors = 3
	takeoverNodes      = 60
)

// product is a contender that is measured from outside.
type product struct {
	name  string
	bmcs  int
	start func(context.Context, outside.Setup) (*outside.Service, error)
}

// Ironic gives Ferrite and Ironic the same work in turns, through Ironic's API, and judges it at simulated BMCs.
func Ironic(ctx context.Context, cfg IronicConfig) (*Report, error) {
	r := newReport(ironicBench, cfg.BMCs, 1)
	r.Notes = cfg.method()
	peers, err := cfg.peers(ctx, r)
	if err != nil {
		return nil, err
	}

	ferrite := outside.Ferrite{Binary: cfg.Self}
	for _, part := range cfg.Parts {
		products := append(slices.Clone(peers), product{us, cfg.BMCs, ferrite.Start})
		if part != takeoverPart {
			products = append(products, product{largeFerrite, cfg.Large, ferrite.Start})
		}

		for _, p := range products {
			if err := cfg.turn(ctx, r, p, part); err != nil {
				return nil, fmt.Errorf("%s: %w", turnName(p.name, part), err)
			}
		}
		for _, p := range peers {
			r.compare(r.find(turnName(p.name, part)), r.find(turnName(us, part)), figCPU)
		}
	}
	return r, nil
}

func turnName(product, part string) string { return product + ", " + part }

// peers returns Ferrite's opponents, and notes their versions.
func (c IronicConfig) peers(ctx context.Context, r *Report) ([]product, error) {
	if c.Endpoint != "" {
		if slices.Contains(c.Parts, takeoverPart) {
			return nil, fmt.Errorf("the bench kills no conductor of a running service: leave out %s", takeoverPart)
		}
		service, err := outside.Running(c.Endpoint, c.PIDs)
		running := func(context.Context, outside.Setup) (*outside.Service, error) { return service, nil }
		return []product{{"endpoint", c.BMCs, running}}, err
	}

	installed, err := outside.IronicVersion(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w; \"make bench-ironic\" installs Debian's Ironic, and --endpoint measures one that runs", err)
	}
	r.Versions["ironic"] = installed
	r.Versions["ipmitool"] = version("ipmitool")
	_, r.Versions["mariadb"], _ = strings.Cut(version(outside.MariaDB), "Ver ")

	return []product{
		{"ironic", c.BMCs, outside.Ironic{}.Start},
		{"ironic tuned", c.BMCs, outside.Ironic{Tuned: true}.Start},
	}, nil
}

// turn adds a product's row for one part.
func (c IronicConfig) turn(ctx context.Context, r *Report, p product, part string) error {
	row := r.row(turnName(p.name, part), "")
	say := func(format string, args ...any) { c.say(row.Name+": "+format, args...) }
	t := outside.Turn{Protocol: outside.Protocol(part), Machines: p.bmcs, Interval: c.Interval, Say: say}

	measure := c.measureSync
	if part == takeoverPart {
		t.Protocol, t.Machines = outside.IPMI, takeoverNodes
		measure = c.measureTakeover
	}
	row.Nodes = t.Machines

	say("starting")
	if err := measure(ctx, p, t, row); err != nil {
		return err
	}

	row.sum()
	if c.AfterTurn == nil {
		return nil
	}
	return c.AfterTurn(r)
}

// start runs a product in a new folder.
func (c IronicConfig) start(ctx context.Context, p product, conductors int) (*outside.Service, error) {
	dir, err := os.MkdirTemp(c.Dir, plain(p.name))
	if err == nil {
		dir, err = filepath.Abs(dir)
	}
	if err != nil {
		return nil, err
	}
	return p.start(ctx, outside.Setup{Dir: dir, Conductors: conductors, Interval: c.Interval})
}

func (c IronicConfig) measureSync(ctx context.Context, p product, t outside.Turn, row *Row) error {
	service, err := c.start(ctx, p, 1)
	if err != nil {
		return err
	}
	defer service.Stop()

	f, err := t.Sync(ctx, service)
	if err != nil {
		return err
	}

	row.setSync(t, f)
	switch p.name {
	case us: // an idle conductor's costs dominate a small fleet
	case largeFerrite:
		row.setLargestByCosts(t, f)
	default:
		row.setLargestBySweep(t, f)
	}
	return nil
}

func (c IronicConfig) measureTakeover(ctx context.Context, p product, t outside.Turn, row *Row) error {
	service, err := c.start(ctx, p, takeoverConductors)
	if err != nil {
		return err
	}
	defer service.Stop()

	f, err := t.Takeover(ctx, service, c.Wait)
	if err != nil {
		return err
	}

	row.setTakeover(f)
	return nil
}
