// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

const rackSize = 5

// rack is an operator who starts jobs for some machines, without a word to their users.
type rack struct {
	*Crowd
	machines []*world.Machine
	rnd      *rand.Rand
	jobs     []*job

	powerJobs int // stops and restores so far
}

// job is a request that stands until its job has ended.
type job struct {
	uuid    string
	request timeline.Request
	update  func(func(*timeline.Request))
	open    bool
}

func (r *rack) act(ctx context.Context) {
	for {
		for range 5 + r.rnd.IntN(25) {
			if !ctxtime.Sleep(ctx, time.Second) {
				return
			}
			r.follow()
		}
		recent := r.jobs[max(0, len(r.jobs)-4):]
		switch choice, which := r.rnd.IntN(11), r.rnd.IntN(12); {
		case choice == 10:
			r.keepOff(ctx)
		case choice < 5 || len(recent) == 0:
			r.start()
		case choice < 6:
			r.cancel(recent[len(recent)-1])
		default:
			earlier := recent[which%len(recent)]
			again := timeline.Request{Text: "retry of " + earlier.request.Text, Intent: earlier.request.Intent}
			r.create(again, "/v1/x/bulk/"+earlier.uuid+"/retry", map[string]any{})
		}
	}
}

func (r *rack) start() {
	url, checksum := r.machines[0].Image()
	component, file := firmwareFile(r.rnd)
	deploy := map[string]any{"verb": "provision", "target": "active", "args": map[string]any{"deployment": map[string]any{"image": url, "checksum": checksum, "format": "raw"}}}
	choice := world.Pick(r.rnd, []struct {
		text   string
		intent timeline.Intent
		body   map[string]any
	}{
		{"deploy", timeline.TakesForFree, deploy},
		{"deploy", timeline.TakesForFree, deploy},
		{"deploy", timeline.TakesForFree, deploy},
		{"provide", timeline.TakesForFree, map[string]any{"verb": "provision", "target": "provide"}},
		{"undeploy", timeline.GivesUpData, map[string]any{"verb": "provision", "target": "deleted"}},
		{"reboot", timeline.Interrupts, map[string]any{"verb": "power", "target": "rebooting"}},
		{"patch", 0, map[string]any{"verb": "patch", "patch": []any{map[string]any{"op": "add", "path": "/extra/rack", "value": file}}}},
		{"firmware", timeline.Interrupts | timeline.Flashes, map[string]any{
			"verb": "firmware", "confirm_active": true, "args": map[string]any{"component": component, "url": r.machines[0].File(file), "allow_mixed_models": true},
		}},
	}...)
	var targets []string
	for _, m := range r.machines {
		if m.Redfish || choice.intent&timeline.Flashes == 0 {
			targets = append(targets, m.UUID())
		}
	}
	body := map[string]any{"selector": strings.Join(targets, " "), "concurrency": 1 + r.rnd.IntN(2), "wave_size": 1 + r.rnd.IntN(2), "interval": max(float64(r.rnd.IntN(8)), 0.001), "timeout": 40}
	maps.Copy(body, choice.body)
	request := timeline.Request{Text: choice.text, Intent: choice.intent, Counted: r.rnd.IntN(2) == 0 && choice.text == "undeploy"}
	if request.Counted {
		body["expect_in_use"], request.Text = len(targets), choice.text+" with expect_in_use"
	}
	r.create(request, "/v1/x/bulk", body)
}

func (r *rack) create(request timeline.Request, path string, body map[string]any) {
	j := &job{uuid: fmt.Sprintf("%08d-0b0b-4000-8000-%012d", r.machines[0].Index, len(r.jobs)), request: request}
	r.jobs, body["uuid"] = append(r.jobs, j), j.uuid
	request.Text = fmt.Sprintf("job %d: %s", len(r.jobs), request.Text)
	j.update = r.cfg.Log.Ask(request, r.indexes()...)
	res := r.send(http.MethodPost, path, body)
	j.update(func(q *timeline.Request) {
		r.settle(q, res, 0)
		j.request.Until, j.open, q.Until = q.Until, res.outcome != timeline.Refused, timeline.Never
	})
}

func (r *rack) indexes() (all []int) {
	for _, m := range r.machines {
		all = append(all, m.Index)
	}
	return all
}

func (r *rack) cancel(j *job) {
	update := r.cfg.Log.Ask(timeline.Request{Text: "cancel the last job"}, r.indexes()...)
	res := r.send(http.MethodPost, "/v1/x/bulk/"+j.uuid+"/cancel", nil)
	update(func(q *timeline.Request) { r.settle(q, res, 0) })
}

// follow records which nodes the open jobs have yet to start, and which jobs have ended.
func (r *rack) follow() {
	for _, j := range r.jobs {
		if !j.open {
			continue
		}
		var state struct {
			Finished string `json:"finished_at"`
		}
		asOf := r.cfg.Log.Now()
		err := r.get("/v1/x/bulk/"+j.uuid, &state)
		neverCreated := errors.Is(err, errMissing) && asOf > j.request.Until
		if neverCreated || state.Finished != "" {
			j.open = false
			j.update(func(q *timeline.Request) { q.Until = r.cfg.Log.Now() })
		} else if err == nil {
			r.notePending(j, asOf)
		}
	}
}

func (r *rack) notePending(j *job, asOf timeline.Time) {
	var list struct {
		Nodes []struct{ UUID string }
	}
	if r.get("/v1/x/bulk/"+j.uuid+"/nodes?state=pending", &list) != nil {
		return
	}
	j.update(func(q *timeline.Request) {
		pending := map[int]timeline.Time{}
		maps.Copy(pending, q.Pending)
		for _, n := range list.Nodes {
			for _, m := range r.machines {
				if m.UUID() == n.UUID {
					pending[m.Index] = asOf
				}
			}
		}
		q.Pending = pending
	})
}
