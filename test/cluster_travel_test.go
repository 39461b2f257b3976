// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"ferrite/internal/testkit/testwait"
)

// traveller is a machine of the conductor that is to be lost.
type traveller struct {
	machine int
	uuid    string
	next    int    // of journeys
	place   string // the failpoint to stop at, and which occurrence of it
	pass    int
	stood   bool
	told    int // commands of its agents before
	lost    bool
	own     *journey // instead of the next of journeys
}

func (v *traveller) journey() journey { return *cmp.Or(v.own, &journeys[v.next%len(journeys)]) }

func (v *traveller) String() string {
	return fmt.Sprintf("%s of machine %d (%s %d, stood there: %v)", v.journey().name, v.machine, v.place, v.pass, v.stood)
}

// expedition is a yard with travellers that all belong to one conductor.
type expedition struct {
	*yard
	victim *site
	file   string // of its failpoints
	media  bool
	group  []*traveller
}

func newExpedition(t *testing.T, media bool) *expedition {
	t.Helper()
	size := 10
	if long() {
		size = 20
	}
	x := enrollExpedition(t, size, media)
	x.each(func(v *traveller) { x.reach(v, journeys[:2]...) })
	return x
}

// reach runs flows until the machine is where its journey begins.
func (x *expedition) reach(v *traveller, way ...journey) {
	for _, j := range way {
		if x.state(v.uuid) != v.journey().from {
			x.prepare(v.uuid)
			x.begin(v, j.ask)
			x.arrives(v, j)
		}
	}
}

// begin requests a flow. A 503 leaves open whether it was accepted, so the node's record decides if the retry is refused.
func (x *expedition) begin(v *traveller, request map[string]any) {
	path := "/v1/nodes/" + v.uuid
	before, unsure := x.changedAt(v), false
	testwait.Until(x.t, fmt.Sprintf("%v to be accepted for %s", request, v), func() bool {
		code, doc, err := x.ask("PUT", path+"/states/provision", request)
		if err != nil || code == http.StatusServiceUnavailable {
			unsure = true
			return false
		}
		if code != http.StatusAccepted && (!unsure || x.changedAt(v) == before) {
			x.t.Fatalf("%s: %v: %d %v, wanted 202", v, request, code, doc)
		}
		return true
	})
}

// enrollExpedition makes size manageable nodes that one conductor owns. With media they boot from a virtual CD.
func enrollExpedition(t *testing.T, size int, media bool, simFlags ...string) *expedition {
	t.Helper()
	dir, bin := t.TempDir(), killable(t)
	redfish := ""
	if media {
		redfish = fmt.Sprintf(":%d", freePort(t, "tcp"))
		simFlags = append(simFlags, "--redfish", redfish, "--redfish-plain")
	}
	x := &expedition{media: media, yard: newYard(t, bin, func(s *site) []string { return []string{"FAILPOINTS_FILE=" + filepath.Join(dir, s.name())} }, 5*size, simFlags...)}
	of := map[*site][]*traveller{}
	for i := 0; x.victim == nil; i++ {
		if i == 5*size {
			t.Fatalf("of %d machines no conductor has %d: the hash places badly", i, size)
		}
		fields := map[string]any{"driver": "ipmi", "name": fmt.Sprintf("m%d", i), "deploy_interface": "direct", "driver_info": x.farm.driverInfo(i)}
		if media {
			fields["driver"], fields["boot_interface"] = "redfish", "redfish-virtual-media"
			fields["driver_info"] = map[string]any{"redfish_address": "http://" + x.farm.address(i) + redfish, "redfish_username": "admin", "redfish_password": "password"}
		}
		doc := x.must(http.StatusCreated, "POST", "/v1/nodes", fields)
		id, _ := doc["uuid"].(string)
		var at *site
		testwait.Until(t, "all to agree on a node's owner", func() bool { at = x.placed(id); return at != nil })
		if of[at] = append(of[at], &traveller{machine: i, uuid: id, next: len(of[at])}); len(of[at]) == size {
			x.victim, x.group = at, of[at]
		}
	}
	x.file = filepath.Join(dir, x.victim.name())
	x.each(func(v *traveller) {
		mac, _ := x.farm.get(v.machine)["mac"].(string)
		x.must(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": v.uuid, "address": mac})
		x.begin(v, map[string]any{"target": "manage"})
		x.await(v.uuid, provision("manageable"))
	})
	return x
}

// placed is the owner that all agree on, nil = they do not yet.
func (x *expedition) placed(id string) (at *site) {
	for _, s := range x.all {
		_, doc, _, err := x.do(s, "GET", "/v1/x/cluster/owners/"+id, nil, nil)
		i := slices.IndexFunc(x.all, func(m *site) bool { return m.name() == doc["placed"] })
		if err != nil || i < 0 || at != nil && at != x.all[i] {
			return nil
		}
		at = x.all[i]
	}
	return at
}

// each does something for all travellers, twenty at a time.
func (x *expedition) each(do func(*traveller)) {
	var all sync.WaitGroup
	slots := make(chan struct{}, 20) // a hundred pollers would starve the conductors on a small machine
	for _, v := range x.group {
		all.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			do(v)
		})
	}
	all.Wait()
}

func (x *expedition) state(id string) string {
	_, doc, _ := x.ask("GET", "/v1/nodes/"+id, nil)
	s, _ := doc["provision_state"].(string)
	return s
}

// prepare names the image, which a tear down takes away.
func (x *expedition) prepare(id string) {
	x.must(http.StatusOK, "PATCH", "/v1/nodes/"+id, []map[string]any{{"op": "add", "path": "/instance_info", "value": map[string]any{
		"image_source": x.image, "image_os_hash_algo": "sha256", "image_os_hash_value": x.sum,
	}}})
}

// depart begins the next journey of all, and waits until each traveller is at its failpoint or has finished without reaching it.
func (x *expedition) depart() {
	x.t.Helper()
	var lines []string
	x.each(func(v *traveller) {
		testwait.Until(x.t, "the victim to have its nodes again", func() bool { return x.placed(v.uuid) == x.victim })
		if v.journey().from != x.state(v.uuid) {
			x.begin(v, map[string]any{"target": "manage"})
			x.await(v.uuid, provision("manageable"))
		}
		if v.journey().to == "active" && v.journey().from == "available" && v.own == nil {
			x.prepare(v.uuid)
		}
		v.told, v.stood = len(x.ledger(v.machine).Commands), false
	})
	for _, v := range x.group {
		lines = append(lines, fmt.Sprintf("%s %d %d %s", v.place, v.pass, v.next, v.uuid)) // a conductor that was paused still counts for former ones
		_ = os.Remove(x.file + "." + v.uuid)                                               // of the journey before
	}
	if err := os.WriteFile(x.file, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		x.t.Fatal(err)
	}
	x.each(func(v *traveller) {
		x.travel(v)
		if v.stood {
			_, doc, _ := x.ask("GET", "/v1/nodes/"+v.uuid, nil)
			x.t.Logf("%s: %v %v %v %v", v, doc["provision_state"], doc["clean_step"], doc["deploy_step"], doc["service_step"])
		}
	})
}

// travel asks the victim for a journey, and waits until that stands or ends. A busy victim may answer 503.
func (x *expedition) travel(v *traveller) {
	answer := make(chan int, 1)
	send := func() { // a request held before its first log entry gets no response
		code, _, _, _ := x.do(x.victim, "PUT", "/v1/nodes/"+v.uuid+"/states/provision", v.journey().ask, nil)
		answer <- code
	}
	before := x.changedAt(v)
	go send()

	accepted, unsure := false, false
	testwait.Within(x.t, x.patience(v), fmt.Sprintf("%s to stand or end", v), func() bool {
		code := 0
		select {
		case code = <-answer:
		default:
		}
		if _, err := os.Stat(x.file + "." + v.uuid); err == nil {
			v.stood = true
			return true
		}

		unavailable := code == http.StatusServiceUnavailable
		unsure = unsure || unavailable
		begunAnyway := unsure && x.changedAt(v) != before
		accepted = accepted || code == http.StatusAccepted || begunAnyway
		if unavailable && !accepted {
			go send()
		}
		return accepted && x.ended(v.uuid)
	})
}

// changedAt returns when the provision state of a traveller last changed.
func (x *expedition) changedAt(v *traveller) any {
	return x.must(http.StatusOK, "GET", "/v1/nodes/"+v.uuid, nil)["provision_updated_at"]
}

// ended reports whether nothing is under way on a node.
func (x *expedition) ended(id string) bool {
	code, doc, err := x.ask("GET", "/v1/nodes/"+id, nil)
	return err == nil && code == http.StatusOK && doc["target_provision_state"] == nil && doc["reservation"] == nil || failed(doc)
}

func failed(doc map[string]any) bool {
	s, _ := doc["provision_state"].(string)
	return strings.HasSuffix(s, "failed") || strings.HasSuffix(s, "hold") || s == "error"
}

// patience is the time in which a journey must end. Each killed conductor leaves its session behind for a minute, so a few rounds fill
// a BMC's slots. The next owner then backs off for up to another minute.
func (x *expedition) patience(v *traveller) time.Duration {
	const slots, longestBackOff = 4, time.Minute
	if sessions, _ := x.farm.get(v.machine)["sessions"].(float64); sessions < slots {
		return testwait.Timeout
	}
	x.t.Logf("%s: its BMC has no free session slot", v)
	return testwait.Timeout + longestBackOff
}

// arrives waits for the end of a journey.
func (x *expedition) arrives(v *traveller, j journey) {
	x.t.Helper()
	v.lost = true
	want := provision(j.to)
	var doc map[string]any
	defer func() {
		if v.lost {
			l := x.ledger(v.machine)
			x.t.Errorf("%s: %v, %v; the agent is %s (%s), and was told %+v", v, doc["provision_state"], doc["last_error"], l.State, l.Note, l.Commands[v.told:])
		}
	}()
	testwait.Within(x.t, x.patience(v), fmt.Sprintf("the end of %s", v), func() bool {
		code, d, err := x.ask("GET", "/v1/nodes/"+v.uuid, nil)
		if err != nil || code != http.StatusOK {
			return false
		}
		doc = d
		return has(doc, want) || failed(doc)
	})
	v.lost = !has(doc, want) || doc["last_error"] != nil
}

// judge checks the outcome of a journey: it is as if nothing had happened, and no step was begun twice.
func (x *expedition) judge(v *traveller) {
	x.t.Helper()
	if v.lost {
		return
	}
	if x.media {
		x.checkDrive(v)
	}
	told := x.ledger(v.machine).Commands[v.told:]
	names, twice := steps(told)
	if got := strings.Join(names, " "); got != v.journey().steps || len(twice) > 0 {
		x.t.Errorf("%s: the agents did %q, wanted %q; begun more than once: %v; all: %+v", v, got, v.journey().steps, twice, told)
	}
}

// again asks another conductor for what was never accepted: the victim was lost before its first entry.
func (x *expedition) again(v *traveller) {
	if !v.stood || v.place != "before-intent" || v.pass != 1 {
		return
	}
	testwait.Until(x.t, fmt.Sprintf("%s to be accepted after all", v), func() bool {
		code, doc, _, err := x.do(x.others(x.victim)[0], "PUT", "/v1/nodes/"+v.uuid+"/states/provision", v.journey().ask, nil)
		if err == nil && code != http.StatusAccepted && code != http.StatusServiceUnavailable {
			x.t.Fatalf("%s: asked again: %d %v", v, code, doc)
		}
		return err == nil && code == http.StatusAccepted
	})
}
