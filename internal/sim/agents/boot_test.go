// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"ferrite/internal/sim"
)

// TestScripts: what iPXE would boot.
func TestScripts(t *testing.T) {
	from := "http://127.0.0.1:1/boot/mac/52-54-7f-01-00-01"
	for _, c := range []struct {
		name, script string
		want         *ramdisk
	}{
		{"of this design", "#!ipxe\n:go\nimgfree\nkernel http://b/k ipa-api-url=http://a ipa-mac=${mac} initrd=ramdisk x || goto again\ninitrd --name ramdisk http://b/r || goto again\nboot\n", &ramdisk{
			kernel: "http://b/k", initrd: "http://b/r", params: map[string]string{"ipa-api-url": "http://a", "ipa-mac": "52:54"},
		}},
		{"of Ironic", "#!ipxe\n\nset attempts:int32 10\nset i:int32 0\n\ngoto deploy\n\n:deploy\nimgfree\nkernel --timeout 60 ../k selinux=0 || goto retry\n\ninitrd --name=x --timeout 60 /r || goto retry\nboot\n\n:boot_partition\nkernel http://b/user\n", &ramdisk{
			kernel: "http://127.0.0.1:1/boot/k", initrd: "http://127.0.0.1:1/r", params: map[string]string{},
		}},
		{"for the disk", "#!ipxe\nexit 0\n", nil},
		{"empty", "", nil},
		{"no URL", "kernel\n", nil},
		{"not yet", "#!ipxe\n:again\nsleep 5\nchain --replace http://b || goto again\n", nil},
	} {
		if got, again := parse(c.script, mustParse(t, from), "52:54"); !reflect.DeepEqual(got, c.want) || again != (c.name == "not yet") {
			t.Errorf("%s: %+v, %v; wanted %+v", c.name, got, again, c.want)
		}
	}
}

// TestWhatAMachineBoots, by boot device, disk and boot server.
func TestWhatAMachineBoots(t *testing.T) {
	for _, c := range []struct {
		name, device string
		written      bool
		served       bool
		want         State
	}{
		{"network", "pxe", true, true, Agent},
		{"CD", "cdrom", true, true, Agent},
		{"disk", "disk", true, true, System},
		{"empty disk", "disk", false, true, Nothing},
		{"its own order, empty disk", "", false, true, Agent},
		{"its own order", "", true, true, System},
		{"network that has nothing for it", "pxe", true, false, System},
		{"network that has nothing for it, empty disk", "pxe", false, false, Nothing},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRig(t, 1, nil)
			r.api.set(func() {
				if !c.served {
					r.api.script = ""
				}
			})
			if c.written {
				r.machines[0].disk = &Disk{Image: "x"}
			}
			r.Boot(0, c.device)
			l := r.until(0, string(c.want), func(l Ledger) bool { return l.State == c.want })
			if scripts := r.api.count("GET /boot/mac/" + strings.ReplaceAll(l.MAC, ":", "-")); (scripts > 0) != (c.device != "disk" && (c.device != "" || !c.written)) {
				t.Errorf("%d scripts asked for", scripts)
			}
		})
	}
}

// TestUnwellServers: machines retry until boot server and API have what they need.
func TestUnwellServers(t *testing.T) {
	r := newRig(t, 1, func(c *Config) { c.Speed = 1000 })
	mac := r.fleet.MAC(0)
	r.api.set(func() {
		for path, status := range map[string]int{"/boot/mac/" + strings.ReplaceAll(mac, ":", "-"): 503, "/kernel": 404, "/": 502, "/v1/lookup": 409, "/v1/heartbeat/" + nodeOf(mac): 500} {
			r.api.answers[path] = status
		}
	})
	r.on(0)
	l := r.until(0, "a heartbeat", func(l Ledger) bool { return l.Heartbeats >= 1 })
	if l.Note != "" || l.Node != nodeOf(mac) {
		t.Errorf("%+v", l)
	}
	for request, want := range map[string]int{"GET /boot/mac/" + strings.ReplaceAll(mac, ":", "-"): 3, "GET /v1/lookup": 2, "POST /v1/heartbeat/" + nodeOf(mac): 2} {
		if n := r.api.count(request); n < want {
			t.Errorf("%s: %d times, wanted %d", request, n, want)
		}
	}
}

// TestWithoutABootServer agents ask the API that they were given.
func TestWithoutABootServer(t *testing.T) {
	const gone = "http://127.0.0.1:1" // the port of a closed server could be given to the next one
	for _, boot := range []string{"", gone} {
		r := newRig(t, 1, func(c *Config) { c.APIURL, c.BootURL = c.BootURL, boot })
		r.on(0)
	}
}

// TestNothingLeavesThisHost: an API, a kernel and an image elsewhere are not asked.
func TestNothingLeavesThisHost(t *testing.T) {
	r := newRig(t, 1, nil)
	r.api.set(func() {
		r.api.script = "kernel http://192.0.2.1/k ipa-api-url=http://192.0.2.1:6385\ninitrd http://192.0.2.1/r\nboot\n"
	})
	r.fleet.BMC(0).SetPower(true)
	r.until(0, "a word about it", func(l Ledger) bool { return l.State == Lookup && strings.Contains(l.Note, "not on loopback") })
	res, err := r.Farm.client.Get("http://192.0.2.1/")
	if err == nil {
		res.Body.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "is not on loopback") {
		t.Errorf("the client goes to 192.0.2.1: %v", err)
	}
}

// TestInspection: the inventory comes before the lookup.
func TestInspection(t *testing.T) {
	r := newRig(t, 1, nil)
	r.api.set(func() {
		r.api.script = strings.Replace(r.api.script, " BOOTIF", " ipa-inspection-callback-url="+r.api.URL+"/v1/continue_inspection BOOTIF", 1)
	})
	r.on(0)
	if n := r.api.count("POST /v1/continue_inspection"); n != 1 {
		t.Errorf("%d inventories, wanted 1", n)
	}
}

// TestBadConfig: what is wrong, and what is allowed.
func TestBadConfig(t *testing.T) {
	sc := sim.Defaults()
	sc.BMCs, sc.Listen = 1, "0.0.0.0:0"
	fleet, err := sim.New(sc)
	if err != nil {
		t.Fatal(err)
	}
	defer fleet.Close()
	busy := newAPI(t, nil)
	for want, change := range map[string]func(*Config){
		"boot-url or an api-url":   func(c *Config) { c.APIURL = "" },
		"api-url is":               func(c *Config) { c.APIURL = "http://example.com" },
		"boot-url is":              func(c *Config) { c.BootURL = "127.0.0.1:80" },
		"listen is":                func(c *Config) { c.Listen = "0.0.0.0:1" },
		"speed is 0":               func(c *Config) { c.Speed = 0 },
		"wanted 0 or more":         func(c *Config) { c.Step = -time.Second },
		"no fault \"x\"":           func(c *Config) { c.Faults = map[Fault]float64{"x": 1} },
		"one from 0 to 1":          func(c *Config) { c.Faults = map[Fault]float64{Dies: 2} },
		"sum up to":                func(c *Config) { c.Faults = map[Fault]float64{Dies: 0.6, Late: 0.6} },
		"stop what holds the port": func(c *Config) { c.Listen = strings.TrimPrefix(busy.URL, "http://") },
	} {
		cfg := Defaults()
		cfg.APIURL = "http://127.0.0.1:1"
		change(&cfg)
		if _, err := New(cfg, fleet); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, wanted %q", err, want)
		}
	}
}

// TestControl: the ledger over HTTP, and a fault given there.
func TestControl(t *testing.T) {
	r := newRig(t, 2, nil)
	at := "http://" + r.fleet.ControlAddr() + "/bmcs/"
	for _, c := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"GET", "1/agent", "", 200, `"mac":"52:54:7f:01:00:02"`},
		{"GET", "2/agent", "", 404, "from 0 to 1"},
		{"PUT", "1/agent", `{"fault":"late"}`, 200, `"fault":"late"`},
		{"PUT", "1/agent", `{"fault":"x"}`, 400, "wanted one of dies"},
		{"PUT", "1/agent", `{"faults":"x"}`, 400, "wanted a JSON object with fault"},
		{"PUT", "1/agent", `{}`, 400, "wanted a JSON object with fault"},
		{"GET", "1", "", 200, `"mac":"52:54:7f:01:00:02"`},
	} {
		req, err := http.NewRequest(c.method, at+c.path, strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		_ = res.Write(&b)
		res.Body.Close()
		if res.StatusCode != c.status || !strings.Contains(b.String(), c.want) {
			t.Errorf("%s %s %s: %s, wanted %d with %q", c.method, c.path, c.body, b.String(), c.status, c.want)
		}
	}
}
