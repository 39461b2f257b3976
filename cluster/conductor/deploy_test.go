// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/memnet"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// ramdisks is a farm of machines that ask c what to boot.
func ramdisks(t *testing.T, c *Conductor, n int, change func(*agents.Config)) (*sim.Fleet, *agents.Farm) {
	t.Helper()
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Listen = n, "0.0.0.0:0"
	if network := memnet.Of(t); network != nil {
		cfg.Socket = network.ListenUDP()
	}
	f, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	farm, done := runAgents(t, c, f, change), make(chan error, 1)
	go func() { done <- f.Run(context.Background()) }()
	t.Cleanup(func() { farm.Close(); f.Close(); <-done })
	return f, farm
}

// runAgents puts machines behind a fleet, which ask c what to boot.
func runAgents(t *testing.T, c *Conductor, f *sim.Fleet, change func(*agents.Config)) *agents.Farm {
	t.Helper()
	a := agents.Defaults()
	a.BootURL, a.Speed = c.bootURL, 50
	if n := memnet.Of(t); n != nil {
		a.Network = n
	}
	if change != nil {
		change(&a)
	}
	farm, err := agents.New(a, f)
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- farm.Run(context.Background()) }()
	t.Cleanup(func() { farm.Close(); <-done })
	return farm
}

// image serves a small image, and returns its checksum.
func image(t *testing.T) (url, sum string) {
	t.Helper()
	data := diskimage.Sample([]byte(strings.Repeat("a disk ", 5000)))
	s := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", strconv.Itoa(len(data)))
		_, _ = w.Write(data)
	}))
	t.Cleanup(s.Close)
	h := sha256.Sum256(data)
	return s.URL + "/disk.raw", hex.EncodeToString(h[:])
}

// installable makes node i of the farm, which an agent is to clean and install.
func installable(t *testing.T, c *Conductor, f *sim.Fleet, i int) string {
	t.Helper()
	name := fmt.Sprintf("m%d", i)
	if code, text := ask(t, c, "POST", "/v1/nodes", simulatedNode(f, i, name, `,"deploy_interface":"direct"`)); code != 201 {
		t.Fatalf("%d %s", code, text)
	}
	_, text := ask(t, c, "GET", "/v1/nodes/"+name+"?fields=uuid", "")
	uuid := field(text, "uuid")
	if code, text := ask(t, c, "POST", "/v1/ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, uuid, f.MAC(i))); code != 201 {
		t.Fatalf("%d %s", code, text)
	}
	provision(t, c, name, `{"target":"manage"}`, "manageable")
	return name
}

// provision asks for a state and waits for another.
func provision(t *testing.T, c *Conductor, name, body, want string) {
	t.Helper()
	if code, text := ask(t, c, "PUT", "/v1/nodes/"+name+"/states/provision", body); code != 202 {
		t.Fatalf("%s %s: %d %s", name, body, code, text)
	}
	arrives(t, c, name, want)
}

func arrives(t *testing.T, c *Conductor, name, want string) {
	t.Helper()
	state, text := "", ""
	testwait.Poll(2*time.Minute, func() bool {
		_, text = ask(t, c, "GET", "/v1/nodes/"+name, "")
		state = field(text, "provision_state")
		return state == want || strings.HasSuffix(state, "failed") || state == "error"
	})
	if state != want {
		t.Fatalf("%s is %q, wanted %q: %s", name, state, want, text)
	}
}

// TestAMachineIsCleanedAndInstalled: a bare machine becomes one that runs an image, and is given back, through a BMC that speaks IPMI and the
// agent of its ramdisk.
func TestAMachineIsCleanedAndInstalled(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	url, sum := image(t)
	cfg := settings(t)
	cfg.IPMI.MinCommandInterval = 10 * time.Millisecond
	cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", url, url // the simulated firmware looks whether they are there
	c := start(t, cfg)
	f, farm := ramdisks(t, c, 1, nil)
	name := installable(t, c, f, 0)
	provision(t, c, name, `{"target":"provide"}`, "available")
	if d := farm.Look(0).Disk; d.Erased == "" {
		t.Errorf("available, but nothing was wiped: %+v", farm.Look(0))
	}
	patch := fmt.Sprintf(`[{"op":"add","path":"/instance_info","value":{"image_source":%q,"image_os_hash_algo":"sha256","image_os_hash_value":%q}}]`, url, sum)
	if code, text := ask(t, c, "PATCH", "/v1/nodes/"+name, patch); code != 200 {
		t.Fatalf("%d %s", code, text)
	}
	gone := newServer(t, http.NotFoundHandler())
	defer gone.Close()
	source := func(u string) {
		if code, text := ask(t, c, "PATCH", "/v1/nodes/"+name, fmt.Sprintf(`[{"op":"replace","path":"/instance_info/image_source","value":%q}]`, u)); code != 200 {
			t.Fatalf("%d %s", code, text)
		}
	}
	source(gone.URL + "/disk.raw")
	if code, text := ask(t, c, "PUT", "/v1/nodes/"+name+"/states/provision", `{"target":"active"}`); code != 400 || !strings.Contains(text, "says 404") {
		t.Errorf("an image that is not there: %d %s", code, text)
	}
	source(url)
	provision(t, c, name, `{"target":"active"}`, "active")
	l := farm.Look(0)
	if l.Disk.Image != url || !l.Disk.Checked || !l.Disk.Bootloader {
		t.Errorf("active, but on the disk is %+v", l.Disk)
	}
	q, _ := http.NewRequest(http.MethodPut, c.apiURL+"/v1/nodes/"+name+"/states/provision", strings.NewReader(`{"target":"service","service_steps":[{"interface":"deploy","step":"wait","args":{"seconds":1}}]}`))
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.87")
	a, err := http.DefaultClient.Do(q)
	if err != nil || a.StatusCode != http.StatusAccepted {
		t.Fatalf("service: %v, %v", a, err)
	}
	_ = a.Body.Close()
	arrives(t, c, name, "active")
	if _, text := ask(t, c, "GET", "/v1/nodes/"+name, ""); field(text, "power_state") != "power on" || !f.BMC(0).Power() {
		t.Errorf("the machine does not run its instance after service: %s", text)
	}
	provision(t, c, name, `{"target":"deleted"}`, "available")
	if d := farm.Look(0).Disk; d.Image != "" {
		t.Errorf("given back with %+v", d)
	}
}

// field is a text of a JSON object.
func field(text, name string) string {
	var m map[string]any
	_ = json.Unmarshal([]byte(text), &m)
	s, _ := m[name].(string)
	return s
}

// TestAgentsThatFail: flows succeed despite the faults of real ramdisks.
func TestAgentsThatFail(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		url, sum := image(t)
		cfg := settings(t)
		cfg.IPMI.MinCommandInterval = 10 * time.Millisecond
		cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", url, url
		c := start(t, cfg)
		// Two faults need a deadline to pass: node/rules/testdata/stories/agent_lost and TestHungAgentIsBootedAgain cover them.
		// HangsUp loses the same answer after each boot, so no flow outlasts it; "make safety" injects it for a while.
		faults := slices.DeleteFunc(agents.Faults(), func(f agents.Fault) bool { return f == agents.Token || f == agents.Hangs || f == agents.HangsUp })
		f, farm := ramdisks(t, c, len(faults), nil)
		for i, fault := range faults {
			if err := farm.SetFault(i, fault); err != nil {
				t.Fatal(err)
			}
		}
		scenarios := map[string]func(flowRig){}
		for i, fault := range faults {
			scenarios[string(fault)] = func(r flowRig) {
				name := installable(t, c, f, i)
				defer func() {
					if t.Failed() {
						t.Logf("%s: %+v", fault, farm.Look(i))
					}
				}()
				provision(t, c, name, `{"target":"provide"}`, "available")
				if fault == agents.Upgraded {
					r.did(i, "erase_devices_metadata@1 erase_devices@1 erase_devices_metadata@2 erase_devices@2 erase_pstore@2")
				}
				patch := fmt.Sprintf(`[{"op":"add","path":"/instance_info","value":{"image_source":%q,"image_os_hash_algo":"sha256","image_os_hash_value":%q}}]`, url, sum)
				if code, text := ask(t, c, "PATCH", "/v1/nodes/"+name, patch); code != 200 {
					t.Fatalf("%d %s", code, text)
				}
				provision(t, c, name, `{"target":"active","configdrive":{"meta_data":{"hostname":"x"}}}`, "active")
				if d := farm.Look(i).Disk; d.Image != url || !d.Checked || d.ConfigDrive == "" {
					t.Errorf("active, but on the disk is %+v", d)
				}
				if told := farm.Look(i).Commands; fault == agents.StaysOn && told[len(told)-1].Name != "standby.sync" {
					t.Error("the power was cut without a flush of the disks")
				}
			}
		}
		flowRig{t: t, farm: farm}.together(scenarios)
	})
}
