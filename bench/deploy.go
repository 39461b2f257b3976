// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"ferrite/client"
	"ferrite/internal/host/launch"
	"ferrite/node"
)

// DeployConfig says how many machines are installed.
type DeployConfig struct {
	BMCs   int
	Rounds int
	For    time.Duration // of a round of DeployWaiting
	Boot   time.Duration // from power on to the agent's start; only DeployFastTrack sets it
	Self   string        // the ferrite binary, for workers
	Dir    string        // for their data
	Progress
}

const (
	askers    = 32                    // requests at a time
	lookEvery = 20 * time.Millisecond // poll interval of the awaited node; the reported latency is that of these reads
	longest   = 15 * time.Minute      // of a round
)

// Deploy installs a fleet of simulated machines at once, through their BMCs and agents, with an image from elsewhere.
func Deploy(ctx context.Context, cfg DeployConfig) (*Report, error) {
	s := &installation{ctx: ctx, cfg: cfg, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}}
	defer s.close()
	if err := s.begin(s.startAlone, 0); err != nil {
		return nil, err
	}
	if err := s.inspect(); err != nil {
		return nil, err
	}
	if err := s.enrollSpares(); err != nil {
		return nil, err
	}
	r := newReport("deploy", cfg.BMCs, cfg.Rounds)
	r.Notes = append(r.Notes, "From the first request to the last active machine. BMCs and agents are simulated by one process and pause as real ones do, "+
		"but boot and write at once; another process serves the image. The CPU is all that the conductor used meanwhile, its log and new TLS connections included. "+
		"Power is the time until a request for an idle fake-hardware node is accepted, measured while each round is repeated.", inventoryNote)
	row := r.row("ferrite, direct deploy", "")
	for i := range cfg.Rounds {
		cfg.say("round %d of %d: installing %d machines", i+1, cfg.Rounds, cfg.BMCs)
		if err := s.round(row); err != nil {
			return nil, err
		}
		cfg.say("the same with power requests")
		if err := s.powerRound(row); err != nil {
			return nil, err
		}
	}
	r.sum()
	r.Charts = []Chart{{
		Name: "deploy", Title: fmt.Sprintf("%d machines installed at once", cfg.BMCs),
		X: "seconds after the first request", Y: "share of the machines that are active", Share: true, Steps: true, Curves: s.curves,
	}}
	return r, nil
}

// installation is conductors, machines, and an image.
type installation struct {
	ctx    context.Context
	cfg    DeployConfig
	crew   crew
	at     *helper
	yard   *helper
	api    *client.Client
	source map[string]any
	curves []Curve // one a round

	cluster []*helper   // the conductors, if there are several
	refused atomic.Bool // a request of this round has failed, so its node will never be active
	tenant  *tenant     // it asks for the deployments, if they are in a cloud
}

func (s *installation) close() {
	s.crew.goHome()
	if s.api != nil {
		s.api.Close()
	}
}

// begin brings all machines to available. conductors starts s.at and returns the URL of its API; step is how long an agent's step takes.
func (s *installation) begin(conductors func(setup) (string, error), step time.Duration) error {
	image, err := s.serve()
	if err != nil {
		return err
	}
	port, err := freePort()
	if err != nil {
		return err
	}
	boot, err := launch.Address("127.0.0.1")
	if err != nil {
		return err
	}
	s.cfg.say("starting conductors and %d machines", s.cfg.BMCs)
	url, err := conductors(setup{Port: port, Boot: boot, Image: image})
	if err != nil {
		return err
	}
	if s.yard, err = s.crew.hire(setup{Kind: "yard", BMCs: s.cfg.BMCs, Port: port, Boot: boot, Step: step, BootTime: s.cfg.Boot}); err != nil {
		return err
	}
	cards, err := s.yard.ask(request{})
	if err != nil {
		return err
	}
	s.api = client.New(url, client.WithConnections(askers), client.WithVersion("1.89"), client.WithPoll(lookEvery))
	s.cfg.say("enrolling %d nodes", s.cfg.BMCs)
	return s.each(func(i int) error {
		n, err := s.api.CreateNode(s.ctx, client.NewNode{
			Name: ident(i), Driver: "ipmi", DriverInfo: driverInfo(i, port), Fields: map[string]any{"deploy_interface": "direct", "automated_clean": false},
		})
		if err == nil {
			_, err = s.api.CreatePort(s.ctx, client.Port{NodeUUID: n.UUID, Address: cards.Names[i]})
		}
		if err == nil {
			err = s.turn(i, "manage", node.Manageable)
		}
		if err == nil {
			err = s.turn(i, "provide", node.Available)
		}
		return err
	})
}

func (s *installation) startAlone(c setup) (url string, err error) {
	c.Kind = "conductor"
	if s.at, err = s.crew.hire(c); err != nil {
		return "", err
	}
	a, err := s.at.ask(request{Do: "url"})
	return a.Text, err
}

func (s *installation) setImage(i int) error {
	_, err := s.api.Patch(s.ctx, ident(i), client.Op{Op: "add", Path: "/instance_info", Value: s.source})
	return err
}

func ident(i int) string { return fmt.Sprintf("n%06d", i) }

// serve offers the image. A worker does, because a thousand downloads in this process would delay the requests that it times.
func (s *installation) serve() (url string, err error) {
	server, err := s.crew.hire(setup{Kind: "images"})
	if err != nil {
		return "", err
	}
	a, err := server.ask(request{})
	sum := sha256.Sum256(smallImage())
	s.source = map[string]any{"image_source": a.Text, "image_os_hash_algo": "sha256", "image_os_hash_value": hex.EncodeToString(sum[:])}
	return a.Text, err
}

// each does something with all nodes, some at a time.
func (s *installation) each(do func(i int) error) error {
	return inParallel(askers, s.cfg.BMCs, func(i int) error {
		if err := do(i); err != nil {
			return fmt.Errorf("%s: %w", ident(i), err)
		}
		return nil
	})
}

func (s *installation) turn(i int, verb string, want node.State) error {
	if err := s.api.SetProvision(s.ctx, ident(i), verb); err != nil {
		return err
	}
	_, err := s.api.WaitProvision(s.ctx, ident(i), want)
	return err
}

// round installs all machines at once, and then undeploys them.
func (s *installation) round(row *Row) error {
	if err := s.each(s.setImage); err != nil {
		return err
	}
	cpu, commits, err := s.used()
	if err != nil {
		return err
	}
	start := time.Now()
	asked := make(chan error, 1)
	go func() {
		err := s.each(s.deploy)
		s.refused.Store(err != nil)
		asked <- err
	}()
	times, failed, err := s.watch(start)
	took := time.Since(start)
	if err := cmp.Or(<-asked, err); err != nil {
		return err
	}
	cpuNow, commitsNow, err := s.used()
	if err != nil {
		return err
	}
	slices.Sort(times)
	if err := s.chartActive(start); err != nil {
		return err
	}
	row.add(figToActive, took.Seconds())
	row.add(figDeployCPU, (cpuNow-cpu)/1e3/float64(s.cfg.BMCs))
	row.add("commits_per_deploy", (commitsNow-commits)/float64(s.cfg.BMCs))
	row.add("get_p99_ms", times[len(times)*99/100])
	row.add("failed", float64(len(failed)))
	if len(failed) > 0 {
		row.Note = failed[0]
	}
	if s.tenant != nil {
		s.tenant.count(row)
	}
	return s.undeploy()
}

func (s *installation) deploy(i int) error {
	if s.tenant != nil {
		if err := s.tenant.attach(i); err != nil {
			return err
		}
	}
	return s.api.SetProvision(s.ctx, ident(i), "active")
}

func (s *installation) undeploy() error {
	return s.each(func(i int) error { return s.turn(i, "deleted", node.Available) })
}

// used returns the conductor's CPU time in us and its log entries so far.
func (s *installation) used() (cpu, commits float64, err error) {
	a, err := s.at.ask(request{Do: "cpu"})
	if err != nil {
		return 0, 0, err
	}
	b, err := s.at.ask(request{Do: "commits"})
	return a.Sample.CPU, float64(b.Writes), err
}

// watch reads one node after the other until each is active or has failed.
func (s *installation) watch(start time.Time) (times []float64, failed []string, err error) {
	for i := 0; i < s.cfg.BMCs; {
		t := time.Now()
		n, err := s.api.GetNode(s.ctx, ident(i))
		if err != nil {
			return nil, nil, err
		}
		times = append(times, float64(time.Since(t).Microseconds())/1e3)
		switch n.ProvisionState {
		case node.Active:
		case node.DeployFailed, node.DeployHold:
			failed = append(failed, fmt.Sprintf("%s: %s", ident(i), n.LastError))
		default:
			if time.Since(start) > longest || s.refused.Load() {
				return nil, nil, fmt.Errorf("%s is still %q after %s", ident(i), n.ProvisionState, time.Since(start).Round(time.Second))
			}
			time.Sleep(lookEvery)
			continue
		}
		i++
		s.cfg.step(i, s.cfg.BMCs)
	}
	return times, failed, nil
}
