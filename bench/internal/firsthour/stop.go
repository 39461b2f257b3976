// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"ferrite/internal/host/launch"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
)

// StopConfig describes an emergency stop.
type StopConfig struct {
	ForceAfter time.Duration
	KillAfter  time.Duration // from the beginning of the stop until the leader is killed
	Watch      time.Duration // how long all machines must have been off, after the command has ended
	Gossip     string        // the profile of the conductors
}

// Of the fleet, one machine in deployedShare is being deployed, one in startedShare is being switched on, and the others run. One in
// hungShare ignores its button.
const (
	deployedShare = 50
	startedShare  = 3
	hungShare     = 20
)

// StopOutcome is what a stop has achieved.
type StopOutcome struct {
	Outcome // of the command
	PowerCounts
	Running, Waiting int // when the stop began: the machines that were on, and those that the two jobs had yet to start
}

// RunStop shuts a fleet down and keeps it off, while a power-on and a deployment are under way, and kills the leader meanwhile.
func RunStop(ctx context.Context, cfg Config, stop StopConfig) (*StopOutcome, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	cfg.Phases = []string{Provide} // the machines get agents
	deployed := cfg.Machines - cfg.Machines/deployedShare
	t := &trio{site: &site{Config: cfg, running: deployed - cfg.Machines/startedShare}}
	defer t.stop()
	if err := t.start(ctx, "--gossip-profile", stop.Gossip, "--automated-clean=false"); err != nil {
		return nil, err
	}
	for _, p := range t.phases() {
		if err := t.prepare(ctx, p); err != nil {
			return nil, fmt.Errorf("preparing by %s: %w", p.name, err)
		}
	}
	for i := 0; i < cfg.Machines; i += hungShare {
		if err := t.machines.BMC(i).SetFault(sim.NoShutdown); err != nil {
			return nil, err
		}
	}

	power := newPowerLog(t.running)
	t.machines.OnPower(power.note)
	if err := t.beginWork(ctx, power, deployed); err != nil {
		return nil, err
	}
	return t.measureStop(ctx, power, stop)
}

// beginWork deploys the machines from a number on, and starts the others that are off. It returns when both jobs have started some.
func (t *trio) beginWork(ctx context.Context, power *powerLog, deployed int) error {
	names := func(from, to int) string {
		return fmt.Sprintf("sim[%0*d-%0[1]*[3]d]", len(strconv.Itoa(t.Machines-1)), from, to-1)
	}
	toDeploy, toStart := names(deployed, t.Machines), names(t.running, deployed)

	for _, step := range []struct {
		name   string
		args   []string
		starts int // machines that are awaited
	}{
		{"providing " + toDeploy, []string{"provision", "provide", toDeploy, "--wait"}, 0},
		{"deploying " + toDeploy, []string{"deploy", toDeploy, "--image", t.image, "--detach"}, min((t.Machines-deployed)/2, 50)},
		{"starting " + toStart, []string{"power", "on", toStart, "--detach"}, (deployed - t.running) / 10},
	} {
		t.Say(step.name)
		wanted := power.counts().StillOn + step.starts
		if err := t.command(ctx, step.args...); err != nil {
			return err
		}
		err := launch.Await(ctx, t.Limit, func() error {
			if on := power.counts().StillOn; on < wanted {
				return fmt.Errorf("%d machines are on, and %d are awaited", on, wanted)
			}
			return nil
		}, t.conductor)
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *trio) measureStop(ctx context.Context, power *powerLog, stop StopConfig) (*StopOutcome, error) {
	leader, err := t.leader(ctx)
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, t.Limit)
	defer cancel()

	began := power.begin()
	o := &StopOutcome{Running: power.counts().StillOn}
	o.Waiting = t.Machines - o.Running
	defer time.AfterFunc(stop.KillAfter, leader.Kill).Stop()
	go t.tell(limited, power, began)

	var report bytes.Buffer
	failure := t.commandTo(limited, &report, []string{
		"power", "soft-off", "--select", "sim*", "--keep-off", "cooling failure", "--force-after", stop.ForceAfter.String(), "--wait", "-o", "json",
	})
	ended := time.Now()
	o.Seconds, o.Stopped = ended.Sub(began).Seconds(), errors.Is(failure, context.DeadlineExceeded)
	o.countFailures(report.Bytes())
	if failure != nil && o.Failed == 0 && !o.Stopped { // it has not got as far as the nodes
		return nil, failure
	}

	for time.Since(ended) < stop.Watch || power.offFor() < stop.Watch {
		if !ctxtime.Sleep(limited, time.Second) {
			o.Stopped = true
			break
		}
	}
	o.PowerCounts = power.counts()
	if leader.Runs() {
		return nil, fmt.Errorf("the stop was over before the leader was to be killed after %s", stop.KillAfter)
	}
	return o, ctx.Err()
}

// tell shows the progress of the stop until ctx ends.
func (t *trio) tell(ctx context.Context, power *powerLog, began time.Time) {
	for goesOn := true; goesOn; goesOn = ctxtime.Sleep(ctx, 30*time.Second) {
		t.Say(fmt.Sprintf("%.0f s after the stop began, %d machines are on", time.Since(began).Seconds(), power.counts().StillOn))
	}
}
