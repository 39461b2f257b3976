// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"ferrite/client"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// The names of the phases, beside Enroll and Verify.
const (
	SoftOff = "soft-off"
	On      = "on"
	Off     = "off"
	Provide = "provide"
	Deploy  = "deploy"
)

// phase is a command for all machines, and the state or the power that it leads to.
type phase struct {
	name  string
	args  []string
	state node.State
	power node.PowerState
}

// phases returns them in their order, in which each leaves the machines as the next one needs them.
func (s *site) phases() []phase {
	all := func(args ...string) []string { return append(args, "--select", "sim*", "--wait") }
	return []phase{
		{name: Enroll, args: []string{"enroll", "--file", s.nodesFile()}, state: node.Enroll},
		{name: Verify, args: all("provision", "manage"), state: node.Manageable},
		{name: SoftOff, args: all("power", "soft-off"), power: node.PowerOff},
		{name: On, args: all("power", "on"), power: node.PowerOn},
		{name: Off, args: all("power", "off"), power: node.PowerOff},
		{name: Provide, args: all("provision", "provide"), state: node.Available},
		{name: Deploy, args: all("deploy", "--image", s.image), state: node.Active},
	}
}

// Outcome is what a phase has taken.
type Outcome struct {
	Name                string
	Seconds, CPUSeconds float64 // until the command has ended
	PeakMemory          int64   // anonymous, in bytes
	Stopped             bool    // at Config.Limit
	Failed              int     // nodes, by the command's own report
	FirstError          string
	Reached             int // nodes at the goal, once the conductor has finished or the phase was stopped
	MostStarts          int // of machines within a second in one /24
	SlowestRequest      time.Duration
	FailedRequests      int
}

// RunPhases measures the phases of the configuration, up to the first that reaches its limit.
func RunPhases(ctx context.Context, cfg Config) (outcomes []Outcome, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	s := &site{Config: cfg}
	defer s.stop()
	if err := s.start(ctx); err != nil {
		return nil, err
	}
	go s.watchMemory(ctx)
	api := client.New(s.api, client.WithVersion("1.89"))
	defer api.Close()
	if _, err := api.CreateNode(ctx, client.NewNode{Name: spareNode, Driver: "fake-hardware"}); err != nil {
		return nil, err
	}

	for _, p := range s.phases() {
		if !s.runs(p.name) {
			if err := s.prepare(ctx, p); err != nil {
				return nil, fmt.Errorf("preparing by %s: %w", p.name, err)
			}
			continue
		}
		cfg.Say(p.name)
		o, err := s.measure(ctx, api, p)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.name, err)
		}
		cfg.Say(fmt.Sprintf("%s took %.0f s; %d nodes have reached the goal, and %d have failed", p.name, o.Seconds, o.Reached, o.Failed))
		outcomes = append(outcomes, o)
		if o.Stopped {
			break
		}
	}
	return outcomes, nil
}

// runs reports whether a phase is measured. Two ways of switching off need a start between them.
func (c Config) runs(phase string) bool {
	between := phase == On && c.runs(SoftOff) && c.runs(Off)
	return between || slices.Contains(c.Phases, phase)
}

// beginsOn reports whether the first phase that switches needs running machines.
func (c Config) beginsOn() bool { return c.runs(SoftOff) || c.runs(Off) && !c.runs(On) }

// prepare runs a phase that is not measured, if all others need it. The BMCs answer at once meanwhile.
func (s *site) prepare(ctx context.Context, p phase) error {
	if p.name != Enroll && p.name != Verify {
		return nil
	}
	s.Say(p.name + ", which is not measured")
	for i := range s.Machines {
		s.machines.BMC(i).SetLatency(0)
	}
	err := s.command(ctx, p.args...)

	answer := s.Profile.IPMI
	if s.Redfish {
		answer = s.Profile.Redfish
	}
	for i := range s.Machines {
		bmc := s.machines.BMC(i)
		bmc.SetLatency(bmc.Takes(answer))
	}
	return err
}

func (s *site) measure(ctx context.Context, api *client.Client, p phase) (Outcome, error) {
	limited, cancel := context.WithTimeout(ctx, s.Limit)
	defer cancel()
	s.peakMemory.Store(0)
	s.starts.reset()
	before, err := s.cpu()
	if err != nil {
		return Outcome{}, err
	}

	var report bytes.Buffer
	began, stopProbe := time.Now(), probe(ctx, api)
	failure := s.commandTo(limited, &report, append(p.args, "-o", "json"))
	o := Outcome{Name: p.name, Seconds: time.Since(began).Seconds(), Stopped: errors.Is(failure, context.DeadlineExceeded)}
	o.SlowestRequest, o.FailedRequests = stopProbe()
	if !o.Stopped {
		o.countFailures(report.Bytes())
		if failure != nil && o.Failed == 0 { // it has not got as far as the nodes
			return o, failure
		}
	}

	after, err := s.cpu()
	if err != nil {
		return o, err
	}
	s.noteMemory()
	o.CPUSeconds, o.PeakMemory, o.MostStarts = after-before, s.peakMemory.Load(), s.starts.most()

	// A command can give up on nodes that the conductor still works on.
	for {
		var busy bool
		o.Reached, busy, err = s.count(ctx, api, p)
		if err != nil || !busy {
			return o, err
		}
		if !ctxtime.Sleep(limited, 5*time.Second) {
			o.Stopped = true
			return o, nil
		}
	}
}

func (o *Outcome) countFailures(report []byte) {
	var results []struct {
		Node, Error string
		OK          bool
	}
	_ = json.Unmarshal(report, &results) // without a report, the command's exit code decides
	for _, r := range results {
		if r.OK {
			continue
		}
		if o.Failed++; o.Failed == 1 {
			o.FirstError = r.Node + ": " + r.Error
		}
	}
}

// count returns how many nodes are at the goal of a phase, and whether the conductor still works on one. Power is judged at the machines too.
func (s *site) count(ctx context.Context, api *client.Client, p phase) (reached int, busy bool, _ error) {
	fields := []string{"name", "provision_state", "target_provision_state", "power_state", "target_power_state", "last_error"}
	nodes, err := api.ListNodes(ctx, client.Query{Fields: fields})
	for _, n := range nodes {
		var i int
		if _, err := fmt.Sscanf(n.Name, "sim%d", &i); err != nil {
			continue // the spare one
		}
		switched := p.power != "" && n.PowerState == p.power && s.machines.BMC(i).Power() == (p.power == node.PowerOn)
		switch {
		case n.TargetPowerState != "", n.TargetProvisionState != "" && n.LastError == "":
			busy = true
		case switched, n.ProvisionState == p.state:
			reached++
		}
	}
	return reached, busy, err
}
