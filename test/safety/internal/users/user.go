// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// user is the operator and the tenant of one machine.
type user struct {
	*Crowd
	*world.Machine
	rnd     *rand.Rand      // gives each errand a stream of its own
	seen    timeline.Record // at the last look
	rewinds int             // that had happened at that look
	working bool            // the tenant has written at that look

	servedBy string // the conductor that has had the node since it was last seen idle; "" = that is unknown
}

const lookEvery = 700 * time.Millisecond

// exists is the field of a Record that says so.
const exists = "exists"

func (u *user) path(below string) string { return "/v1/nodes/" + u.UUID() + below }

func (u *user) act(ctx context.Context) {
	for turn := 0; ctx.Err() == nil; turn++ {
		rnd := rand.New(rand.NewPCG(u.rnd.Uint64(), 0))
		e := drawErrand(rnd, u.Machine, turn)
		patience := world.Pick(rnd, time.Minute, time.Minute, time.Minute, world.Between(rnd, 0, 5*time.Second))
		if turn < len(firstErrands) {
			patience = time.Minute
		}
		u.watch(ctx, timeline.Never, func() bool { return true })
		if ctx.Err() == nil && e.do(u, errand{ctx, rnd}) {
			u.watch(ctx, patience, func() bool { return !u.seen.Busy() })
		}
		ctxtime.Sleep(ctx, 150*time.Millisecond)
	}
}

// watch looks at the node until a look has succeeded and done holds, or the time is over.
func (u *user) watch(ctx context.Context, most time.Duration, done func() bool) {
	for began := time.Now(); time.Since(began) < most; {
		err := u.look()
		if err == nil && u.seen.State == "" {
			u.enrollInUse()
		} else if err == nil && done() {
			return
		}
		if !ctxtime.Sleep(ctx, lookEvery) {
			return
		}
	}
}

// look reads the node. A tenant whose node is active and idle works on its machine.
func (u *user) look() error {
	asOf := u.cfg.Log.Now()
	r, err := u.read()
	if err == nil && !r.Busy() {
		u.servedBy = r.Conductor
	} else if r.Conductor != u.servedBy {
		u.servedBy = ""
	}
	if u.working = false; err != nil {
		return err
	}
	if rewinds := u.cfg.Log.Rewinds(); !reflect.DeepEqual(r, u.seen) || rewinds != u.rewinds {
		if r.LastError != u.seen.LastError && rewinds == u.rewinds { // a rewind may bring an old error back
			u.noteStop(r.LastError)
		}
		u.seen, u.rewinds = r, rewinds
		u.cfg.Log.Add(u.Index, timeline.Seen{Record: r})
	}
	u.working = r.State == "active" && !r.Busy() && u.Write(asOf)
	return nil
}

func (u *user) read() (timeline.Record, error) {
	var n map[string]any
	err := u.get(u.path(""), &n)
	if err != nil && !errors.Is(err, errMissing) {
		return timeline.Record{}, err
	}
	r := timeline.Record{
		State: text(n, "provision_state"), Power: text(n, "power_state"), TargetPower: text(n, "target_power_state"), Locked: n["reservation"] != nil,
		Conductor:   text(n, "conductor"),
		Maintenance: n["maintenance"] == true, Reason: text(n, "maintenance_reason"), LastError: text(n, "last_error"), Fields: map[string]string{exists: text(n, "uuid")},
	}
	for _, field := range registers {
		r.Fields[field] = text(n, field)
	}
	return r, nil
}

func (u *user) end() (end timeline.End, err error) {
	if end.Record, err = u.read(); err != nil {
		return end, err
	}
	var list struct{ VIFs []struct{ ID string } }
	var n struct {
		Internal struct {
			CleanUp struct{ VIFs []string } `json:"open_clean_up"`
			Wait    *struct{ Over bool }    `json:"firmware_write_wait"`
		} `json:"driver_internal_info"`
	}
	if end.State != "" {
		err = errors.Join(u.get(u.path("/vifs"), &list), u.get(u.path(""), &n))
	}
	if end.State != "" && err == nil {
		var stop string
		stop, err = u.stop()
		end.Stopped = stop != ""
	}
	end.Unsure = len(n.Internal.CleanUp.VIFs) > 0
	end.PutOff = n.Internal.Wait != nil && !n.Internal.Wait.Over
	for _, listed := range list.VIFs {
		for k := range world.Tenants * timeline.Cards {
			if vif := u.VIF(k/timeline.Cards, k%timeline.Cards); vif.ID == listed.ID {
				end.VIFs[vif.Card] = vif.Network
			}
		}
	}
	u.Complete(&end)
	return end, err
}

// ask records a request, carries it out, and reports whether it was accepted.
func (u *user) ask(r timeline.Request, do func() result) bool { return u.askWithLag(r, 0, do) }

func (u *user) askWithLag(r timeline.Request, lag time.Duration, do func() result) bool {
	update := u.cfg.Log.Ask(r, u.Index)
	res := do()
	update(func(r *timeline.Request) { u.settle(r, res, lag) })
	return res.outcome == timeline.Accepted
}

// request is ask for one request to the node.
func (u *user) request(r timeline.Request, method, below string, body any) bool {
	return u.ask(r, func() result { return u.send(method, u.path(below), body) })
}

// node describes the machine to Ferrite.
func (u *user) node() map[string]any {
	info, properties := u.DriverInfo(), map[string]any{"cpu_arch": "x86_64"}
	info["fast_track"] = u.FastTrack
	n := map[string]any{
		"uuid": u.UUID(), "name": fmt.Sprint("m", u.Index), "driver": "ipmi", "driver_info": info, "properties": properties, "boot_interface": "ipxe",
		"deploy_interface": "direct", "inspect_interface": "agent", "rescue_interface": "agent", "network_interface": "noop",
	}
	if u.Redfish {
		n["driver"] = "redfish"
	}
	if u.VirtualMedia {
		n["boot_interface"] = "redfish-virtual-media"
	}
	if u.Switched {
		n["network_interface"] = "neutron"
	}
	if u.Spares {
		properties["skip_block_devices"] = []any{map[string]any{"serial": u.Disk(timeline.SparedDisk).Serial}}
	}
	return n
}

func (u *user) arrive() error {
	u.NoteUnread()
	enroll := func() result { return u.send(http.MethodPost, "/v1/nodes", u.node()) }
	r := timeline.Request{Text: "enroll", Sets: map[string]string{exists: u.UUID()}}
	if u.InUse {
		u.Write(u.cfg.Log.Now())
		r, enroll = u.inUseEnrolment()
	}
	var last result
	u.ask(r, func() result { last = insist(enroll); return last })
	for card := 0; card < timeline.Cards && !u.InUse && last.outcome == timeline.Accepted; card++ {
		port := u.Port(card)
		port["node_uuid"] = u.UUID()
		last = insist(func() result { return u.send(http.MethodPost, "/v1/ports", port) })
	}
	if last.outcome != timeline.Accepted {
		return errors.New(last.text)
	}
	return nil
}

// insist repeats a creation while its outcome is unknown, as on an overloaded host. A refusal after that means that it has succeeded.
func insist(create func() result) result {
	const tries = 20
	res := create()
	for try := 1; res.outcome == timeline.Unknown && try < tries; try++ {
		time.Sleep(time.Second)
		if res = create(); res.outcome == timeline.Refused {
			return result{outcome: timeline.Accepted}
		}
	}
	return res
}

// enrollInUse is what a careful operator does with a machine that has no node.
func (u *user) enrollInUse() bool {
	u.NoteUnread()
	return u.ask(u.inUseEnrolment())
}

func (u *user) inUseEnrolment() (timeline.Request, func() result) {
	return timeline.Request{Text: "ferrite node enroll, as in use", Intent: timeline.EnrollsInUse, Sets: map[string]string{exists: u.UUID()}}, func() result {
		n := u.node()
		n["in_use"], n["ports"] = "yes", []any{u.Port(0), u.Port(1)}
		file := filepath.Join(u.cfg.Folder, u.UUID()+".json")
		content, err := json.Marshal(map[string]any{"nodes": []any{n}})
		if err == nil {
			err = os.WriteFile(file, content, 0o600)
		}
		if err != nil {
			return result{outcome: timeline.Refused, text: err.Error()}
		}
		return u.run("node", "enroll", "--file", file, "--yes")
	}
}
