// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/procfs"

	"ferrite/internal/launch"
	"ferrite/sim"
)

const (
	answerTime  = time.Minute // for the conductor's start, and for its figures
	commandTime = time.Hour
)

// site is a lone conductor and its machines.
type site struct {
	Config
	machines   *sim.Fleet
	conductor  *launch.Process
	proc       procfs.Proc // of the conductor
	api        string      // its URL
	started    time.Time
	peakMemory atomic.Int64
}

func (s *site) start(ctx context.Context) error {
	if err := s.startMachines(ctx); err != nil {
		return err
	}

	free, err := launch.Cluster("", "127.0.0.1")
	if err != nil {
		return err
	}
	lone := launch.Conductor{Dir: filepath.Join(s.Dir, "data"), API: free[0].API, NATS: free[0].NATS}
	s.api = "http://" + lone.API
	s.started = time.Now()

	args := append([]string{"serve", "--notification-level", "info"}, lone.Flags()...)
	s.conductor, err = launch.Start(launch.Command(s.Binary, args...), lone.Dir+".log")
	if err != nil {
		return err
	}
	answers := func() error {
		_, err := s.used(ctx)
		return err
	}
	if err := launch.Await(ctx, answerTime, answers, s.conductor); err != nil {
		return err
	}

	s.proc, err = procfs.NewProc(s.conductor.Cmd.Process.Pid)
	return err
}

func (s *site) startMachines(ctx context.Context) error {
	port, err := launch.Port("127.0.0.1")
	if err != nil {
		return err
	}
	cfg := sim.Defaults()
	cfg.BMCs = s.Machines
	cfg.Listen = fmt.Sprint("0.0.0.0:", port)
	s.machines, err = sim.New(cfg)
	if err != nil {
		return err
	}
	for i := range s.Machines {
		s.machines.BMC(i).SetPower(false)
	}
	go func() { _ = s.machines.Run(ctx) }() // a failure shows as silent BMCs

	list, err := json.Marshal(map[string]any{"nodes": s.machines.Nodes()})
	if err != nil {
		return err
	}
	return os.WriteFile(s.nodesFile(), list, 0o600)
}

func (s *site) nodesFile() string { return filepath.Join(s.Dir, "nodes.json") }

// command runs one of "ferrite node".
func (s *site) command(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()

	args = slices.Concat([]string{"node"}, args, []string{"--yes", "--api", s.api})
	p, err := launch.Start(launch.Command(s.Binary, args...), "")
	if err != nil {
		return err
	}
	defer p.Kill()

	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-s.conductor.Done:
		return fmt.Errorf("the conductor has ended (%s); --keep-data keeps its log", s.conductor.Cmd.ProcessState)
	case <-p.Done:
	}
	if !p.Cmd.ProcessState.Success() {
		return fmt.Errorf("the command has failed: %.2000s", p)
	}
	return nil
}

// checkAllOn judges at the machines.
func (s *site) checkAllOn() error {
	for i := range s.Machines {
		if !s.machines.BMC(i).Power() {
			return fmt.Errorf("machine %d is off, although the command has reported success", i)
		}
	}
	return nil
}

func (s *site) stop() {
	s.conductor.Kill()
	if s.machines != nil {
		s.machines.Close()
	}
}
