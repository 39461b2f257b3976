// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/memnet"
	"ferrite/internal/testkit/testwait"
)

// flowRig is a conductor with simulated machines that boot agents from it.
type flowRig struct {
	t        *testing.T
	c        *Conductor
	bmcs     *sim.Fleet
	farm     *agents.Farm
	url, sum string // of an image, which also stands for kernels and ramdisks
	token    string // that want sends; "" = none
}

func newFlowRig(t *testing.T, machines int, change func(*Config)) flowRig {
	t.Helper()
	return newFlowRigWithAgents(t, machines, change, nil)
}

func newFlowRigWithAgents(t *testing.T, machines int, change func(*Config), changeAgents func(*agents.Config)) flowRig {
	t.Helper()
	r := flowRig{t: t}
	r.url, r.sum = image(t)
	cfg := settings(t)
	cfg.IPMI.MinCommandInterval, cfg.Policy.AutomatedClean = 10*time.Millisecond, false
	cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", r.url, r.url
	if change != nil {
		change(&cfg)
	}
	r.c = start(t, cfg)
	r.bmcs, r.farm = ramdisks(t, r.c, machines, changeAgents)
	return r
}

// together runs scenarios at once, whatever -parallel says: they mostly wait for BMCs. On real time they are subtests. A bubble allows
// none, so there they share the test.
func (r flowRig) together(scenarios map[string]func(flowRig)) {
	var all sync.WaitGroup
	for name, scenario := range scenarios {
		all.Go(func() {
			if memnet.Of(r.t) != nil {
				r.play(name, scenario)
				return
			}
			r.t.Run(name, func(t *testing.T) {
				own := r
				own.t = t
				scenario(own)
			})
		})
	}
	all.Wait()
}

// play runs a scenario, and names it if a failure ends it.
func (r flowRig) play(name string, scenario func(flowRig)) {
	finished := false
	defer func() {
		if !finished {
			r.t.Errorf("the scenario %q has failed", name)
		}
	}()
	scenario(r)
	finished = true
}

// send sends a request at the newest microversion.
func (r flowRig) send(method, path, body string) (status int, answer string) {
	r.t.Helper()
	q, err := http.NewRequest(method, r.c.apiURL+"/v1/"+path, strings.NewReader(body))
	if err != nil {
		r.t.Fatal(err)
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
	if r.token != "" {
		q.Header.Set("X-Auth-Token", r.token)
	}
	a, err := http.DefaultClient.Do(q)
	if err != nil {
		r.t.Fatal(err)
	}
	defer a.Body.Close()
	data, _ := io.ReadAll(a.Body)
	return a.StatusCode, string(data)
}

// want sends a request, and checks the status and parts of the answer.
func (r flowRig) want(status int, method, path, body string, parts ...string) string {
	r.t.Helper()
	got, answer := r.send(method, path, body)
	if got != status || slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(answer, p) }) {
		r.t.Fatalf("%s %s: %d %.4000s\nwanted %d with %q", method, path, got, answer, status, parts)
	}
	return answer
}

// settles waits until a node is in a state and unlocked.
func (r flowRig) settles(name, state string, parts ...string) {
	r.t.Helper()
	arrives(r.t, r.c, name, state)
	testwait.Until(r.t, name+" to be unlocked", func() bool { return field(r.want(200, "GET", "nodes/"+name, ""), "reservation") == "" })
	r.want(200, "GET", "nodes/"+name, "", parts...)
}

// move asks for a provision target; more is further members of the request, after a comma.
func (r flowRig) move(name, target, more, state string, parts ...string) {
	r.t.Helper()
	r.want(202, "PUT", "nodes/"+name+"/states/provision", fmt.Sprintf(`{"target":%q%s}`, target, more))
	r.settles(name, state, parts...)
}

func (r flowRig) set(name, path, value string) {
	r.t.Helper()
	r.want(200, "PATCH", "nodes/"+name, fmt.Sprintf(`[{"op":"add","path":%q,"value":%s}]`, path, value))
}

// available enrolls machine i with a deploy interface and an instance that names the image.
func (r flowRig) available(i int, deploy string) string {
	r.t.Helper()
	name := installable(r.t, r.c, r.bmcs, i)
	r.set(name, "/deploy_interface", strconv.Quote(deploy))
	r.set(name, "/rescue_interface", `"agent"`)
	r.move(name, "provide", "", "available")
	r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
	return name
}

func (r flowRig) runs(i int, state agents.State) {
	r.t.Helper()
	testwait.Until(r.t, fmt.Sprintf("machine %d to be in state %q", i, state), func() bool { return r.farm.Look(i).State == state })
}
