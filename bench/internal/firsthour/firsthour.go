// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"context"
	"fmt"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
)

// Config describes a run.
type Config struct {
	Binary   string // is both the conductor and the command
	Dir      string // takes the data and the logs
	Machines int
	Calm     time.Duration // the conductor is at rest when it has used less than RestShare for so long
	Say      func(step string)

	// These are for RunPhases.
	Profile sim.Profile
	Hurry   float64 // divides its times
	Redfish bool
	Phases  []string
	Limit   time.Duration // of a phase
}

// The names of the steps.
const (
	Enroll   = "enroll"
	Verify   = "verify"
	SwitchOn = "switch on"
	Rest     = "come to rest"
)

// A conductor is at rest below RestShare of a core. A run waits up to RestWait for that.
const (
	RestShare = 0.1
	RestWait  = 5 * time.Minute
)

// Step is what a step has cost for the whole fleet. The cost of Rest includes the calm time, and its Seconds do not.
type Step struct {
	Name string
	Cost
}

// Result is one run.
type Result struct {
	Steps      []Step
	Whole      Cost
	Rested     bool  // false = RestWait has passed first
	PeakMemory int64 // anonymous, in bytes
}

// Run measures one binary.
func Run(ctx context.Context, cfg Config) (*Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	s := &site{Config: cfg}
	defer s.stop()
	if err := s.start(ctx); err != nil {
		return nil, err
	}
	go s.watchMemory(ctx)

	r := &Result{}
	steps := []struct {
		name string
		run  func() error
	}{
		{Enroll, func() error { return s.command(ctx, "enroll", "--file", s.nodesFile()) }},
		{Verify, func() error { return s.command(ctx, "provision", "manage", "--select", "*", "--wait") }},
		{SwitchOn, func() error { return s.command(ctx, "power", "on", "--select", "*", "--wait") }},
		{Rest, func() (err error) {
			r.Rested, err = awaitRest(ctx, cfg.Calm, s.cpu)
			return err
		}},
	}

	first, err := s.used(ctx)
	if err != nil {
		return nil, err
	}
	before := first
	for _, step := range steps {
		cfg.Say(step.name)
		if err := step.run(); err != nil {
			return nil, fmt.Errorf("%s: %w", step.name, err)
		}
		after, err := s.used(ctx)
		if err != nil {
			return nil, err
		}
		if step.name == Rest {
			after.Seconds -= cfg.Calm.Seconds()
		}
		r.Steps = append(r.Steps, Step{step.name, after.since(before)})
		before = after
	}

	r.Whole = before.since(first)
	r.PeakMemory = s.peakMemory.Load()
	return r, s.checkAllOn()
}

// awaitRest returns at the end of the first calm time. cpu returns the seconds that the conductor has used so far.
func awaitRest(ctx context.Context, calm time.Duration, cpu func() (float64, error)) (rested bool, _ error) {
	const looks = 45 // in one calm time
	var seen []float64
	for end := time.Now().Add(RestWait + calm); time.Now().Before(end); {
		now, err := cpu()
		if err != nil {
			return false, err
		}
		if len(seen) == looks {
			if now-seen[0] < RestShare*calm.Seconds() {
				return true, nil
			}
			seen = seen[1:]
		}
		seen = append(seen, now)

		if !ctxtime.Sleep(ctx, calm/looks) {
			return false, ctx.Err()
		}
	}
	return false, nil
}
