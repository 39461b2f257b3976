// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/procfs"

	"ferrite/internal/host/launch"
	"ferrite/internal/sim"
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
	starts     starts
	running    int      // so many of the machines are on at first, whatever the phases need
	image      string   // its URL; "" = the machines have no agents
	bootFlags  []string // of the conductor, for agents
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

	args := slices.Concat([]string{"serve", "--notification-level", "info"}, lone.Flags(), s.bootFlags)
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

func (s *site) nodesFile() string { return filepath.Join(s.Dir, "nodes.json") }

// command runs one of "ferrite node".
func (s *site) command(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	return s.commandTo(ctx, nil, args)
}

// commandTo is command without a limit of its own. If stdout is nil, that output is part of the error.
func (s *site) commandTo(ctx context.Context, stdout io.Writer, args []string) error {
	cmd := launch.Command(s.Binary, slices.Concat([]string{"node"}, args, []string{"--yes", "--api", s.api})...)
	cmd.Stdout = stdout
	p, err := launch.Start(cmd, "")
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
