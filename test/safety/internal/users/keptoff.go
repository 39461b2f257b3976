// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// This file has the emergency stops of a machine's user and of its rack's operator (H8).

// How long after the answer to a stop a start may still reach the BMC. A conductor that has lost the node may go on while its permit lasts.
const (
	inTransit      = 3 * time.Second
	withOldPermits = doubtful
)

// powerRequest is a stop or a restore.
type powerRequest struct {
	timeline.Request
	target string
	args   map[string]any
}

func drawStop(rnd *rand.Rand) powerRequest {
	reason := world.Pick(rnd, timeline.StopReasons...)
	p := powerRequest{target: world.Pick(rnd, "power off", "soft power off"), args: map[string]any{"keep_off": reason}}
	if limit := world.Pick(rnd, 0, 2, 8); limit > 0 && p.target != "power off" {
		p.args["force_after"] = limit
	}
	p.Request = timeline.Request{Text: fmt.Sprint(p.target, " with ", p.args), Intent: timeline.KeepsOff | timeline.Interrupts, Reason: reason}
	return p
}

func restoreOf(reason string) powerRequest {
	p := powerRequest{target: "restore", args: map[string]any{}}
	if reason != "" {
		p.args["reason"] = reason
	}
	p.Request = timeline.Request{Text: fmt.Sprintf("restore %q", reason), Intent: timeline.Restores, Reason: reason}
	return p
}

// begin records the request, and then reads the node. end completes the record; moved says that the node may have changed its conductor.
func (u *user) begin(p powerRequest) (end func(res result, moved bool)) {
	update := u.cfg.Log.Ask(p.Request, u.Index)
	shown, _ := u.read() // the laws expect nothing of a node that was not read
	update(func(r *timeline.Request) { r.Shown = shown })

	return func(res result, moved bool) {
		var lag time.Duration
		switch {
		case p.Intent&timeline.KeepsOff == 0:
		case moved:
			lag = withOldPermits
		default:
			lag = inTransit
		}
		update(func(r *timeline.Request) { u.settle(r, res, lag) })
	}
}

func (u *user) askPower(p powerRequest) {
	end := u.begin(p)
	p.args["target"] = p.target
	res := u.send(http.MethodPut, u.path("/states/power"), p.args)

	after, _ := u.read() // if that fails, it names no conductor
	end(res, u.servedBy == "" || after.Conductor != u.servedBy)
}

// keepOff makes what may follow a stop come much sooner than separate errands would.
func (u *user) keepOff(e errand) bool {
	stop := func() { u.askPower(drawStop(e.rnd)) }
	switchOff := func() { u.switchTo("power off") }
	world.Pick(e.rnd, func() {}, func() {}, func() { u.shutDown(e) }, func() { u.startSlowly(e.ctx) })()
	stop()

	for range e.rnd.IntN(4) {
		u.watch(e.ctx, world.Between(e.rnd, 0, 6*time.Second), func() bool { return false })
		world.Pick(e.rnd, stop, stop, switchOff, switchOff,
			func() { verb("deleted", timeline.GivesUpData|timeline.Undeploys)(u, e) },
			func() { u.askPower(restoreOf(world.Pick(e.rnd, "", world.Pick(e.rnd, timeline.StopReasons...)))) },
		)()
	}
	u.watch(e.ctx, world.Between(e.rnd, 0, 12*time.Second), func() bool { return false })
	staysStopped := e.rnd.IntN(8) == 0 || e.ctx.Err() != nil
	return !staysStopped && u.restoreAll(e)
}

// startSlowly leaves a power-on under way that the driver has to send several times.
func (u *user) startSlowly(ctx context.Context) {
	u.switchTo("power off")
	u.watch(ctx, longestFlow, func() bool { return u.seen.TargetPower == "" })
	u.Occupy()
	u.switchTo("power on")
	ctxtime.Sleep(ctx, 200*time.Millisecond)
}

// restoreAll ends each stop. While the machine is off and was meant to run, it repeats that, because a fault may have hit the start.
func (u *user) restoreAll(e errand) bool {
	for tries := 0; e.ctx.Err() == nil; {
		calm := u.cfg.Log.Calm()
		for _, reason := range append([]string{""}, timeline.StopReasons...) {
			u.askPower(restoreOf(reason))
		}
		u.watch(e.ctx, usableWithin, func() bool { return !u.missesStart() })
		u.watch(e.ctx, 2*longestFlow, func() bool { return u.seen.TargetPower == "" })
		if calm {
			tries++
		}
		if !u.missesStart() {
			break
		}
		if tries == mostTries && e.ctx.Err() == nil {
			u.cfg.Log.Add(u.Index, timeline.Settled{Record: u.seen})
			break
		}
	}
	return false
}

func (u *user) missesStart() bool { return laws.MissesStart(u.Index, u.cfg.Log.Of(u.Index), u.seen) }

func (u *user) shutDownWithLimit(e errand) bool {
	limit := world.Pick(e.rnd, 1, 3, 8)
	r := timeline.Request{Text: fmt.Sprintf("shut down within %d s", limit), Intent: timeline.IntentOfPower("soft power off")}
	return u.askWithLag(r, world.LongestShutdown, func() result {
		return u.send(http.MethodPut, u.path("/states/power"), map[string]any{"target": "soft power off", "force_after": limit})
	})
}

// keepOff stops the rack by a job, and restores it by another.
func (r *rack) keepOff(ctx context.Context) {
	stop, lasts := drawStop(r.rnd), world.Between(r.rnd, 0, 15*time.Second)
	r.runPowerJob(ctx, stop)
	if ctxtime.Sleep(ctx, lasts) {
		r.runPowerJob(ctx, restoreOf(stop.Reason))
	}
}

// runPowerJob waits for the job's end, because only then its sender knows which machines it has reached.
func (r *rack) runPowerJob(ctx context.Context, p powerRequest) {
	r.powerJobs++
	p.Text = "job of an emergency: " + p.Text
	var targets []string
	ends := map[string]func(result, bool){}
	for _, u := range r.users {
		if slices.Contains(r.machines, u.Machine) {
			targets, ends[u.UUID()] = append(targets, u.UUID()), u.begin(p)
		}
	}

	id := fmt.Sprintf("%08d-0e0e-4000-8000-%012d", r.machines[0].Index, r.powerJobs)
	res := r.send(http.MethodPost, "/v1/x/bulk", map[string]any{"uuid": id, "selector": strings.Join(targets, " "), "verb": "power", "target": p.target, "args": p.args})
	if res.outcome == timeline.Refused {
		for _, end := range ends {
			end(res, true)
		}
		return
	}

	states, ended := r.awaitJob(ctx, id)
	for node, end := range ends {
		switch {
		case !ended: // it may still take effect
		case states[node] == "succeeded":
			end(result{outcome: timeline.Accepted}, true)
		default:
			end(result{outcome: timeline.Unknown, text: states[node]}, true)
		}
	}
}

// awaitJob returns the state of each node of a job that has ended, or does not exist.
func (r *rack) awaitJob(ctx context.Context, id string) (states map[string]string, ended bool) {
	for began := time.Now(); ctxtime.Sleep(ctx, lookEvery); r.follow() {
		var job struct {
			Finished string `json:"finished_at"`
		}
		var list struct {
			Nodes []struct{ UUID, State string }
		}
		err := r.get("/v1/x/bulk/"+id, &job)
		if errors.Is(err, errMissing) && time.Since(began) > doubtful {
			return nil, true
		}
		if job.Finished == "" || r.get("/v1/x/bulk/"+id+"/nodes", &list) != nil {
			continue
		}
		states = map[string]string{}
		for _, n := range list.Nodes {
			states[n.UUID] = n.State
		}
		return states, true
	}
	return nil, false
}
