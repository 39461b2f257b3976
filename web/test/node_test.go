// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"regexp"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"

	"ferrite/internal/testwait"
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
	p.click("Light on")
	testwait.Within(s.t, patience, "the light is on", s.machines.BMC(0).Light)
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
	p.sees(".progress", "logical_disks[^]*Fix the cause")
	p.audit("failed-step")

	s.call("PUT", "nodes/n1/states/provision", map[string]any{"target": "manage"})
	s.set("n1", "maintenance", false)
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
