// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
)

func TestBootDeviceAndIdentifyReachTheBMC(t *testing.T) {
	s := newSite(t, 1).enroll(1, 1)
	p := browse(t, s.url()+"/ui/#node=r1n1")
	p.click("Boot device")
	p.sees("dialog", "Now: ")
	p.until(`($("[name=device]").value = "cdrom") === $("[name=device]").value`)
	p.audit("boot-device")
	p.click("Set boot device")
	p.sees(".notice", "The boot device is cdrom")
	device, _ := s.machines.BMC(0).BootDevice()
	assert.Equal(t, "cdrom", device)

	p.press("i")
	p.sees("[role=menu]", "Light on for 2 minutes")
	p.click("Light on")
	testwait.Within(s.t, patience, "the light is on", s.machines.BMC(0).Light)

	s.machines.BMC(0).Break("", sim.LostSupply)
	p.click("BMC log")
	p.sees("tbody tr", "Power Supply input lost")
	p.audit("bmc-log-ipmi")
}

func TestARedfishNodeHasALightAndALog(t *testing.T) {
	s := newSite(t, 1)
	s.enrollRedfish(sim.Hardware{Vendor: "Acme", Model: "R650"})
	machine := s.machines.BMC(0)
	p := browse(t, s.url()+"/ui/#node=r1n1")
	p.sees(".facts", "redfish")
	p.press("i")
	p.sees("[role=menu]", `^Light on\s+Light off$`)
	assert.Equal(t, 2, eval[int](p, `$$("[role=menu] button").length`), "Redfish has no timer")
	p.click("Light on")
	testwait.Within(s.t, patience, "the light is on", machine.Light)
	p.sees(".notice", "Light on")
	p.press("i")
	p.click("Light off")
	testwait.Within(s.t, patience, "the light is off", func() bool { return !machine.Light() })

	p.click("BMC log")
	machine.Break("", sim.LostSupply)
	p.click("Read again")
	p.sees("tbody tr", "critical[^]*has lost its input")
	p.audit("bmc-log-redfish")
}

func TestAFailedStepShowsItsReasonAndAdvice(t *testing.T) {
	s := newSite(t, 1)
	s.call("POST", "nodes", map[string]any{"name": "n1", "driver": "fake-hardware"})
	p := browse(t, s.url()+"/ui/#node=n1")
	choose := func(from, action string) {
		p.sees("#provision", "^"+from+"$")
		p.press("v")
		p.click(action)
	}
	clean := func(steps ...map[string]string) {
		p.sees("#provision", "^manageable$")
		s.call("PUT", "nodes/n1/states/provision", map[string]any{"target": "clean", "clean_steps": steps})
	}
	choose("enroll", "Manage")
	clean(map[string]string{"interface": "deploy", "step": "hold"}, map[string]string{"interface": "raid", "step": "create_configuration"})
	p.sees("[aria-current=step]", "hold")
	choose("clean hold", "Unhold")
	p.sees("[aria-current=step]", "creating RAID volumes")
	p.sees(".progress", "logical_disks[^]*correct the cause")
	p.audit("failed-step")

	manage := func() {
		s.call("PUT", "nodes/n1/states/provision", map[string]any{"target": "manage"})
		s.set("n1", "maintenance", false)
		p.visit("node=n1")
		p.sees("#provision", "^manageable$")
	}
	manage()
	job := s.call("POST", "x/bulk", object{"selector": "n1", "verb": "provision", "target": "clean", "args": object{
		"clean_steps": []object{{"interface": "raid", "step": "create_configuration"}},
	}})
	p.visit(fmt.Sprint("job=", job["uuid"]))
	p.sees("tbody", "while creating RAID volumes")

	manage()
	clean(map[string]string{"interface": "deploy", "step": markup}) // last_error quotes the unknown step
	for _, page := range [][2]string{{"node=n1", ".progress"}, {"map", ".entry"}, {"nodes", "tbody"}} {
		p.visit(page[0])
		p.sees(page[1], regexp.QuoteMeta(markup))
		assert.Zero(t, eval[int](p, `$$("[onerror]").length`), page[0])
	}
}

func TestBroadcastThenReplay(t *testing.T) {
	s := newSite(t, 1).enroll(2, 2)
	s.enableConsole("r1n1", "ipmitool-socat")
	s.enableConsole("r1n2", "ipmitool-socat")
	p := browse(t, s.url()+"/ui/#consoles")
	p.sees(".tile h2", "^r1n1$(?!\n)") // a line that is not open has its state below the name
	p.sees(".tile h2", "^r1n2$(?!\n)")
	p.click("Broadcast")
	p.fill("[name=line]", "echo everyone")
	p.fill("[name=count]", "2"+kb.Enter)
	p.until(`$$(".tile").filter(e => /^everyone/m.test(e.innerText)).length === 2`)

	p.until(`$(".tile").click() ?? true`)
	p.click("Disable")
	p.sees("main", "The console is disabled")
	p.click("Replay")
	p.sees(".xterm-rows", "^everyone")
	p.audit("replay")
}
