// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

// run runs a client without the environment's proxies and CA bundles.
func run(t *testing.T, name string, args ...string) string {
	t.Helper()
	slow.Test(t, "it needs "+name)
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Env = []string{"PATH=/usr/bin:/bin"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}

func TestSushyDrivesAllVendors(t *testing.T) {
	t.Parallel()
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 5 })
	s := simtest.Redfish(t, fleet, "")
	images := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "iso") }))
	defer images.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	os.WriteFile(ca, s.CA(), 0o600)
	args := []string{"testdata/sushy_client.py", ca, images.URL}
	for i := range 5 {
		args = append(args, s.URL(i)+s.BMC(i).SystemPath())
	}
	run(t, "/usr/bin/python3", args...)
	for i, vendor := range redfish.Vendors() {
		m := fleet.BMC(i)
		if device, _ := m.BootDevice(); !m.Power() || vendor != "ami" && (device != "pxe" || m.CD() != images.URL) {
			t.Errorf("%s: power %v, boot device %q, CD %q", vendor, m.Power(), device, m.CD())
		}
		if stats := s.BMC(i).Stats(); stats.Logins != 1 || stats.Sessions != 0 {
			t.Errorf("%s: %+v", vendor, stats)
		}
	}
}

func TestRedfishtoolAndIpmitoolSeeOneMachine(t *testing.T) {
	t.Parallel()
	fleet := simtest.Fleet(t, nil)
	s := simtest.Redfish(t, fleet, "")
	for _, command := range []string{"reset On", "setBootOverride Continuous Hdd"} {
		run(t, "redfishtool", strings.Fields("-r "+strings.TrimPrefix(s.URL(0), "https://")+" -u admin -p password -S Always -T 60 -A Session Systems -1 "+command)...)
	}
	host, port, _ := strings.Cut(fleet.Addr(0).String(), ":")
	for command, want := range map[string]string{"power status": "is on", "chassis bootparam get 5": "Hard-Drive"} {
		if out := run(t, "ipmitool", strings.Fields("-I lanplus -C 17 -N 10 -U admin -P password -H "+host+" -p "+port+" "+command)...); !strings.Contains(out, want) {
			t.Errorf("%s: %s", command, out)
		}
	}
}

func TestBadConfigIsNamed(t *testing.T) {
	for want, cfg := range map[string]redfish.Config{
		"wanted :PORT":                           {Listen: "8443"},
		"wanted one of dell, ":                   {Listen: ":0", Vendor: "acme"},
		"wanted one of [ami-flashing asks-drain": {Listen: ":0", Faults: map[redfish.Fault]float64{"x": 1}},
		"1 at most together":                     {Listen: ":0", Faults: map[redfish.Fault]float64{redfish.Drip: 0.6, redfish.Gzip: 0.6}},
	} {
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", cfg, err)
		}
	}
}
