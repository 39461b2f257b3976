// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// planFiles are all files that the node of a planCase names.
var planFiles = []string{"deploy_kernel", "deploy_ramdisk", "image.raw", "kernel", "ramdisk", "rescue_kernel", "rescue_ramdisk"}

// fileWitness serves the files of one node, and records who wanted them.
type fileWitness struct {
	*httptest.Server
	data []byte

	mu      sync.Mutex
	missing []string
	touched map[string]bool // by any request
	fetched map[string]bool // by a GET of the whole file
}

func newFileWitness(t *testing.T, machine int) *fileWitness {
	w := &fileWitness{data: diskimage.Sample(fmt.Append(nil, "the image of machine ", machine))}
	w.Server = newServer(t, http.HandlerFunc(func(out http.ResponseWriter, q *http.Request) {
		name := q.URL.Path[strings.LastIndex(q.URL.Path, "/")+1:]
		w.mu.Lock()
		defer w.mu.Unlock()
		w.touched[name] = true
		if q.Method == http.MethodGet && q.Header.Get("Range") == "" {
			w.fetched[name] = true
		}
		if slices.Contains(w.missing, name) {
			http.NotFound(out, q)
			return
		}
		http.ServeContent(out, q, name, time.Unix(1, 0), bytes.NewReader(w.data))
	}))
	t.Cleanup(w.Close)
	w.reset()
	return w
}

// reset forgets all requests, and names the files that answer 404 from now on.
func (w *fileWitness) reset(missing ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.missing, w.touched, w.fetched = missing, map[string]bool{}, map[string]bool{}
}

func (w *fileWitness) seen() (touched, fetched []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Sorted(maps.Keys(w.touched)), slices.Sorted(maps.Keys(w.fetched))
}

// planCase is a request, and the node that gets it.
type planCase struct {
	verb, deploy, boot   string
	runbook, step        string
	download             string
	autoClean, ownRescue bool
	noRamdisk            bool
}

// planVerbs gives the states before and after each verb.
var planVerbs = map[string][2]string{
	"provide": {"manageable", "available"}, "clean": {"manageable", "manageable"}, "inspect": {"manageable", "manageable"},
	"active": {"available", "active"}, "rebuild": {"active", "active"}, "service": {"active", "active"},
	"rescue": {"active", "rescue"}, "deleted": {"active", "available"},
}

func drawPlanCase(random *rand.Rand, verb string) planCase {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	c := planCase{
		verb: verb, deploy: pick("direct", "direct", "ramdisk", "fake"), boot: pick("ipxe", "ipxe", "redfish-virtual-media"),
		runbook: pick("none", "inband", "outofband"), step: pick("deploy.erase_devices_metadata", "power.power_off"),
		download: pick("http", "local"), autoClean: random.IntN(4) > 0, ownRescue: random.IntN(2) == 0,
	}
	if c.deploy == "fake" { // it has no step that an agent runs
		c.step, c.runbook = "power.power_off", pick("none", "outofband")
	}
	if c.verb == "service" && c.step != "power.power_off" {
		c.step = "deploy.burnin_cpu"
	}
	c.noRamdisk = c.step == "power.power_off" && random.IntN(2) == 0
	return c
}

// arguments are the members of the request besides its target.
func (c planCase) arguments() map[string]any {
	switch iface, step, _ := strings.Cut(c.step, "."); c.verb {
	case "clean", "service":
		return map[string]any{c.verb + "_steps": []any{map[string]any{"interface": iface, "step": step}}, "disable_ramdisk": c.noRamdisk}
	case "rescue":
		return map[string]any{"rescue_password": "secret"}
	}
	return map[string]any{}
}

func (c planCase) body() string {
	doc := c.arguments()
	doc["target"] = c.verb
	text, _ := json.Marshal(doc)
	return string(text)
}

// nameFiles points the node at the witness. Each folder has URLs of its own, so that no earlier answer is remembered.
func (c planCase) nameFiles(r flowRig, name string, w *fileWitness, folder string) {
	url := func(file string) string { return w.URL + "/" + folder + "/" + file }
	instance := map[string]any{"kernel": url("kernel"), "ramdisk": url("ramdisk")}
	if c.deploy != "ramdisk" {
		instance = map[string]any{"image_source": url("image.raw"), "image_checksum": fmt.Sprintf("%x", sha256.Sum256(w.data)), "image_download_source": c.download}
	}
	patch := []map[string]any{{"op": "add", "path": "/instance_info", "value": instance}}
	for _, key := range planFiles {
		if strings.HasPrefix(key, "deploy_") || c.ownRescue && strings.HasPrefix(key, "rescue_") {
			patch = append(patch, map[string]any{"op": "add", "path": "/driver_info/" + key, "value": url(key)})
		}
	}
	text, _ := json.Marshal(patch)
	r.want(200, "PATCH", "nodes/"+name, string(text))
}

// prepare enrolls machine i, and brings it to the state before the request.
func (c planCase) prepare(r flowRig, bmcs *redfish.Server, i int, w *fileWitness) string {
	name := r.redfishNode(bmcs, i, fmt.Sprintf(`,"inspect_interface":"agent","deploy_interface":%q,"boot_interface":%q,"resource_class":%q`, c.deploy, c.boot, c.runbook))
	c.nameFiles(r, name, w, "before")
	switch planVerbs[c.verb][0] {
	case "available":
		r.set(name, "/automated_clean", "false")
		r.move(name, "provide", "", "available")
	case "active":
		r.move(name, "adopt", "", "active")
	}
	r.set(name, "/automated_clean", fmt.Sprint(c.autoClean))
	return name
}

// dryRun returns why a dry run refuses the request; "" = it accepts it.
func (c planCase) dryRun(r flowRig, name string) string {
	u := newJobUser(r.t, r.c)
	job, err := u.CreateJob(r.t.Context(), client.JobRequest{Selector: name, Verb: "provision", Target: c.verb, Args: c.arguments(), JobOptions: client.JobOptions{DryRun: true}})
	u.results(job, err)
	for n, err := range u.JobNodes(r.t.Context(), job.UUID) {
		require.NoError(r.t, err)
		return n.Error
	}
	return "the job has no node"
}

// refusedWithout lists the files without which the request is refused. The dry run, validate and the request must agree on each.
func (c planCase) refusedWithout(r flowRig, name string, w *fileWitness) (files []string) {
	judged := map[string]string{"active": "deploy", "rebuild": "deploy", "inspect": "inspect", "rescue": "rescue"}[c.verb]
	for _, file := range planFiles {
		w.reset(file)
		c.nameFiles(r, name, w, "without-"+file)
		refusal := c.dryRun(r, name)
		if judged != "" {
			reason := r.invalid(name)[judged]
			assert.Equal(r.t, refusal == "", reason == "", "without %s the dry run says %q, and validate %q", file, refusal, reason)
		}
		if refusal != "" {
			require.Contains(r.t, refusal, "/without-"+file+"/"+file)
			r.want(400, "PUT", "nodes/"+name+"/states/provision", c.body(), "/without-"+file+"/"+file)
			files = append(files, file)
		}
	}
	return files
}

func (c planCase) check(r flowRig, bmcs *redfish.Server, i int) {
	r.t.Logf("machine %d: %+v", i, c)
	w := newFileWitness(r.t, i)
	name := c.prepare(r, bmcs, i, w)
	needed := c.refusedWithout(r, name, w)

	w.reset()
	c.nameFiles(r, name, w, "all")
	require.Empty(r.t, c.dryRun(r, name))
	asked, _ := w.seen()
	if c.verb == "deleted" {
		assert.Empty(r.t, needed, "no file keeps an instance from being removed")
	} else {
		assert.Equal(r.t, asked, needed, "the files that are asked for, and those whose absence refuses the request")
	}

	w.reset(slices.DeleteFunc(slices.Clone(planFiles), func(file string) bool { return slices.Contains(asked, file) })...)
	r.want(202, "PUT", "nodes/"+name+"/states/provision", c.body())
	r.settles(name, planVerbs[c.verb][1], `"last_error":null`)
	if c.verb == "rescue" { // it is refused if there is no way back
		r.move(name, "unrescue", "", "active")
	}
	var touched, fetched []string
	testwait.Poll(20*time.Second, func() bool { // an instance that runs from memory boots after its flow has ended
		touched, fetched = w.seen()
		return len(fetched) >= len(asked)
	})
	assert.Equal(r.t, asked, fetched, "the files that are asked for, and those that are fetched")
	assert.Equal(r.t, asked, touched, "the files that are asked for, and those that anybody wants")
}

// TestTheChecksOfARequestAskForTheFilesThatItsFlowUses draws requests and nodes, and lets a file server judge.
func TestTheChecksOfARequestAskForTheFilesThatItsFlowUses(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		eachVerb := slow.Size(8, 2)
		rig := newFlowRig(t, eachVerb*len(planVerbs), func(c *Config) {
			c.Policy.AutomatedClean, c.Policy.CleanSource, c.Policy.CleanRunbookTraits = true, "hybrid", false
			c.Redfish.Pause, c.Redfish.ConnectRate, c.Redfish.SubnetConnectRate = 20*time.Millisecond, 0, 0
			c.Policy.CleanRunbookByClass = []string{"inband:CUSTOM_IN", "outofband:CUSTOM_OUT"}
			c.APILimits.Working = 2 * eachVerb * len(planVerbs) // all cases send jobs at once; with the default, a busy machine turns some away
		})
		bmcs := simtest.Redfish(t, rig.bmcs, "hpe")
		rig.want(201, "POST", "runbooks", `{"name":"CUSTOM_IN","steps":[{"interface":"deploy","step":"erase_devices_metadata","order":1}]}`)
		rig.want(201, "POST", "runbooks", `{"name":"CUSTOM_OUT","disable_ramdisk":true,"steps":[{"interface":"power","step":"power_off","order":1}]}`)
		random, cases := rand.New(rand.NewPCG(1, 2)), map[string]func(flowRig){}
		for _, verb := range slices.Sorted(maps.Keys(planVerbs)) {
			for range eachVerb {
				c, i := drawPlanCase(random, verb), len(cases)
				cases[fmt.Sprint(verb, " ", i)] = func(r flowRig) { c.check(r, bmcs, i) }
			}
		}
		rig.together(cases)
	})
}
