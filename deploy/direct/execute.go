// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/internal/host/wallclock"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// execute has the agent do a step.
func (r *runner) execute(ctx context.Context, a *agent.Agent, c bmc.StepCall, complete completer) (_ bmc.StepResult, err error) {
	if c.Again {
		if res, known, err := r.begun(ctx, a, c); known {
			return res, err
		}
	}
	flow := flows[c.Node.ProvisionState]
	if flow == "" {
		return bmc.StepResult{}, fmt.Errorf("an agent runs no steps in state %q", c.Node.ProvisionState)
	}
	if flow == "deploy" {
		release, err := r.roomForDrive(ctx, c.Node)
		if err != nil {
			return bmc.StepResult{}, err
		}
		defer release()
		if c.Node, err = r.withStoredDrive(r.sources.withFetchedDrive(ctx, c.Node)); err != nil {
			return bmc.StepResult{}, bmc.LastingError{Err: err}
		}
		if c.Node, err = r.withDriveNetwork(ctx, c); err != nil {
			return bmc.StepResult{}, err
		}
	}
	if c, err = complete(ctx, c); err != nil {
		return bmc.StepResult{}, err
	}
	args := c.Step.Args
	if c.Step.Interface == "raid" && c.Step.Step == "create_configuration" {
		if c.Node, args, err = selectVolumes(c.Node, args); err != nil {
			return bmc.StepResult{}, err
		}
	}
	bound, err := r.bound(ctx, a, c)
	if err != nil {
		return bmc.StepResult{}, err
	}
	params := r.stepParams(bound.node, args, bound.disks)
	params["step"] = map[string]any{"interface": c.Step.Interface, "step": c.Step.Step, "args": object(args), "run": c.Run}
	params[flow+"_version"] = c.Node.DriverInternalInfo[node.HardwareManagers]
	said, err := command(ctx, a, c, flow+".execute_"+flow+"_step", params)
	var e *agent.Error
	if errors.As(err, &e) && e.Sent && (e.Kind == agent.Gone || e.Kind == agent.Broken) { // it may be running: ask the agent
		if res, known, err := r.begun(ctx, a, c); known {
			return res, err
		}
	}
	if err != nil {
		return bmc.StepResult{}, gone(err, err)
	}
	if flow == "deploy" && c.Step.ChoosesDisks() {
		r.sightings.usedBy(c.Node.UUID, said.ID)
	}

	result, err := r.explained(ctx, a, c.Node, said)
	if result.Learned == nil {
		result.Learned = bound.begun
	}
	return result, err
}

// imageCall completes write_image.
func (r *runner) imageCall(ctx context.Context, c bmc.StepCall) (bmc.StepCall, error) {
	if !c.Step.WritesImage() || r.cfg.Drivers.Of(c.Node, "deploy").Install != nil { // other installers may have a step of that name
		return c, nil
	}
	n, err := r.withServedImage(ctx, c.Node)
	if err == nil {
		c.Step.Args, err = r.cfg.imageArgs(n, c.Step.Args)
	}
	return c, err
}

// Retry pauses of tell: an agent runs one command at a time, even synchronous ones.
const (
	busyPause = time.Second
	busyMost  = time.Minute
)

// tell sends a command, retrying while the agent is busy or briefly unreachable. It never resends one that may have arrived.
func tell(ctx context.Context, a *agent.Agent, name string, params map[string]any) (agent.Command, error) {
	return tellUntil(ctx, a, nil, time.Now().Add(busyMost), name, params)
}

// command is tell for commands that change the machine: every try needs the permit (S10). A renewed permit starts the step again, so the
// time limit counts from the phase.
func command(ctx context.Context, a *agent.Agent, c bmc.StepCall, name string, params map[string]any) (agent.Command, error) {
	left := busyMost - wallclock.Since(c.Node.Intent.Phased)
	return tellUntil(ctx, a, c.Permit, time.Now().Add(left), name, params)
}

func tellUntil(ctx context.Context, a *agent.Agent, p bmc.Permit, end time.Time, name string, params map[string]any) (agent.Command, error) {
	allowed := func() error {
		if p == nil {
			return nil
		}
		return bmc.CheckPermit(ctx, p)
	}
	for {
		if err := allowed(); err != nil {
			return agent.Command{}, err
		}
		said, err := a.Tell(ctx, name, params, allowed) // a large config drive may take longer than a permit lasts
		var e *agent.Error
		if !errors.As(err, &e) || e.Kind != agent.Busy && (e.Kind != agent.Gone || e.Sent) || errors.Is(err, agent.ErrCertificate) || time.Now().After(end) {
			return said, err
		}
		if e.Kind == agent.Busy { // by a command that we sent, and whose answer was lost
			if last, err := lastCommand(ctx, a); err == nil && !last.Ended() && strings.HasSuffix(name, "."+last.Name) {
				return last, nil
			}
		}
		if !ctxtime.Sleep(ctx, busyPause) {
			return said, ctx.Err()
		}
	}
}

// gone wraps err in bmc.ErrGone if the agent is gone or refuses the token. Else it returns otherwise.
func gone(err, otherwise error) error {
	if agent.Is(err, agent.Gone) || agent.Is(err, agent.Unauthorized) {
		return fmt.Errorf("%w: %w", bmc.ErrGone, err)
	}
	return otherwise
}

// begun looks for a step among the agent's commands. known false: the agent never got it.
func (r *runner) begun(ctx context.Context, a *agent.Agent, c bmc.StepCall) (res bmc.StepResult, known bool, err error) {
	said, err := a.Commands(ctx)
	if err != nil {
		return res, true, gone(err, lost(err))
	}
	for _, last := range slices.Backward(said.Commands) {
		if !strings.HasPrefix(last.Name, "execute_") {
			continue
		}
		if last.Status == agent.Succeeded && last.Step.Run != c.Run { // the step before
			return res, false, nil
		}
		res, err = r.explained(ctx, a, c.Node, last)
		return res, true, err
	}
	if len(said.Commands) == 0 { // it has forgotten even that it was asked for its steps
		return res, true, lost(errors.New("the agent has restarted since"))
	}
	return res, false, nil
}

func lost(err error) error { return fmt.Errorf("%w: %w", bmc.ErrLost, err) }

// outcome converts the current state of an agent command to a step result.
func outcome(c agent.Command) (bmc.StepResult, error) {
	if !c.Ended() {
		return bmc.StepResult{Task: c.ID}, nil
	}
	err := c.Err()
	if err == nil {
		learned, err := raidResult(c)
		return bmc.StepResult{Learned: learned}, err
	}
	if agent.Is(err, agent.Mismatch) {
		err = fmt.Errorf("%w: %w", bmc.ErrStepsChanged, err)
	}
	return bmc.StepResult{}, err
}

// patience limits the wait for a command. A longer one is checked at the next heartbeat, which the agent sends when it ends.
const patience = 10 * time.Second

// FollowStep polls a command. The first poll waits briefly for its end.
func (r *runner) FollowStep(ctx context.Context, n *node.Node, step node.StepSpec, task string) (bmc.StepResult, error) {
	if step.PreparesFile() {
		return r.fetchImage(ctx, n, pausedWait)
	}
	a, err := r.at(n)
	if err != nil {
		return bmc.StepResult{}, lost(err)
	}
	if _, again := r.waited.LoadOrStore(task, true); !again {
		soon, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		if c, err := a.Wait(soon, task); err == nil {
			r.waited.Delete(task)
			return r.explained(ctx, a, n, c)
		}
	}
	said, err := a.Commands(ctx)
	if err != nil {
		if ctx.Err() != nil {
			return bmc.StepResult{}, ctx.Err()
		}
		if agent.Deaf(err) {
			err = fmt.Errorf("%w: %w", bmc.ErrDeaf, err)
		}
		return bmc.StepResult{}, fmt.Errorf("%w: %w", bmc.ErrGone, err) // a broken command list, too, lasts until the agent restarts
	}
	for _, c := range said.Commands {
		if c.ID == task {
			if err := bootLoaderOverdue(n, c); err != nil {
				r.waited.Delete(task)
				return bmc.StepResult{}, err
			}
			if c.Ended() {
				r.waited.Delete(task)
			}
			return r.explained(ctx, a, n, c)
		}
	}
	r.waited.Delete(task)
	return bmc.StepResult{}, lost(errors.New("the agent has restarted since, and does not know the step any more"))
}
