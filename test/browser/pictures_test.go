// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/node"
)

// These tests take the pictures of the manual. Each waits until the page shows what the picture is meant to show.

func skipWithoutPictures(t *testing.T) {
	if os.Getenv("PICTURES") == "" {
		t.Skip(`run by "make pictures"`)
	}
}

// ferrite runs a command that must succeed.
func ferrite(t *testing.T, api string, args ...string) {
	t.Helper()
	out, err := exec.Command(os.Getenv("FERRITE_BIN"), append(args, "--api", api)...).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func TestPicturesOfTheDemo(t *testing.T) {
	skipWithoutPictures(t)
	_, address := startDemo(t)
	api := "http://" + address
	ferrite(t, api, "console", "r01n[01-15]", "--enable")
	ferrite(t, api, "node", "power", "on", "r01n[01-15]", "--wait")
	ferrite(t, api, "node", "problems", "acknowledge", "r03n[05-08]", "--note", "ticket 4711: socket strip B of r03")

	p := browse(t, api+"/ui/")
	typeInto := func(name, line, answer string) {
		p.visit("node=" + name + "?tab=console")
		p.sees("#console-state", "you may type")
		p.sees(".xterm-rows", "Welcome to")
		p.fill(".xterm textarea", line+kb.Enter)
		p.sees(".xterm-rows", answer)
		p.visit("map")
	}
	for _, name := range []string{"r01n04", "r01n07"} {
		typeInto(name, "echo nvme0: I/O error", "^nvme0: I/O error")
	}
	typeInto("r01n01", "help", "Its commands")

	p.useTheme("light")
	p.visit("node=r01n01?tab=console")
	p.sees(".xterm-rows", "Its commands")
	p.sees(".node-page", "Power supply 2: input lost")
	p.screenshot("dashboard-node")

	p.visit("problems")
	p.click("Power supply 2: input lost")
	p.sees(".acknowledgement", "ticket 4711")
	p.until("document.activeElement.blur() ?? true")
	p.screenshot("dashboard-problems")

	p.useTheme("dark")
	p.visit("consoles?grep=error|panic")
	p.sees("main", "2 matching")
	p.screenshot("dashboard-consoles")
}

func TestPicturesOfAFleet(t *testing.T) {
	skipWithoutPictures(t)
	s := newSite(t, 1, "--fake-deploy-delay", "3600", "--ipmi-handshake-rate", "0", "--health-check-interval", "60s")
	s.enrollSites("ams-1", "ams-2", "hel-1", "hel-2", "waw-1")
	ferrite(t, s.url(), "node", "maintenance", "on", "waw-1-r[011-013]-n[01-40]", "--reason", "new switches", "--yes")
	ferrite(t, s.url(), "node", "provision", "provide", "ams-2-r[155-162]-n[01-40]", "--wait", "--yes")

	p := browse(t, s.url()+"/ui/")
	p.useTheme("dark")
	p.sees("#total", "^50,000 nodes")
	s.call("POST", "x/bulk", object{"selector": "ams-2-r[155-162]-n*", "verb": "provision", "target": "active", "wait": false})
	s.call("POST", "x/bulk", object{"selector": "ams-1-r[027-030]-n*", "verb": "power", "target": "power off", "wave_size": 60, "interval": 300})
	p.sees("main", "60 succeeded")
	p.sees("[aria-label='Needs attention']", "Power supply 2: input lost")
	p.counts("unconfirmed", "40")
	p.screenshot("dashboard")
}

// enrollSites verifies 250 racks of 40 machines for each site. Most machines run, six have lost a power supply, and one rack has a wrong password.
func (s *site) enrollSites(sites ...string) {
	const racks, units = 250, 40
	s.simulate(len(sites) * racks * units)
	chance := rand.New(rand.NewPCG(1, 1))
	all, ctx := errgroup.WithContext(s.t.Context())
	all.SetLimit(64)
	var shareOff float64
	for i := range len(sites) * racks * units {
		rack, unit := fmt.Sprintf("%s-r%03d", sites[i/units/racks], i/units%racks+1), i%units+1
		if unit == 1 {
			shareOff = []float64{0, 0.02, 0.02, 0.05, 0.05, 0.05, 0.1, 0.4}[chance.IntN(8)]
		}
		machine, login := s.machines.BMC(i), s.login(i)
		machine.SetPower(chance.Float64() >= shareOff)
		machine.Break("")
		if rack == "ams-1-r007" && unit <= 6 { // among the first to be checked
			machine.Break("", sim.LostSupply)
		}
		refused := rack == "hel-2-r153"
		if refused {
			login["ipmi_password"] = "mistyped"
		}
		all.Go(func() error {
			name := fmt.Sprintf("%s-n%02d", rack, unit)
			_, err := s.api.CreateNode(ctx, client.NewNode{Name: name, Driver: "ipmi", DriverInfo: login, Fields: object{"deploy_interface": "fake"}})
			if err == nil {
				err = s.api.SetProvision(ctx, name, "manage")
			}
			if err == nil && !refused {
				_, err = s.api.WaitProvision(ctx, name, node.Manageable)
			}
			return err
		})
	}
	require.NoError(s.t, all.Wait())
}
