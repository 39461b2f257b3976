// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/node"
)

// auditOnLaptopAndPhone audits a page at the two smallest sizes that it must serve.
func (p *tab) auditOnLaptopAndPhone(name string) {
	p.t.Helper()
	p.do(chromedp.EmulateViewport(1280, 800))
	p.audit(name)
	p.auditOnPhone(name)
}

func TestAnImageThatWasOnlySetIsNotShownAsInstalled(t *testing.T) {
	r := newRack(t, 1)
	r.move("r1n1", "provide", node.Available)
	p := browse(t, r.url()+"/ui/#node=r1n1")
	p.do(chromedp.EmulateViewport(1280, 800))
	p.sees("#provision", "^available$")
	p.press("v")
	p.click("Deploy")
	p.choose("image", "^debian")
	p.fill("[name=ssh_keys]", publicKey)
	p.fill("[name=typed_name]", "r1n1")
	p.sees(".losses", "r1n1")
	eval[int](p, `$("dialog").scrollTop = 0`)
	p.click("Deploy") // only a button that is in sight can be clicked
	p.click("Close")
	p.sees("#provision", "^active$")
	p.sees(".facts div", `^Image\s+debian`)

	p.press("v")
	p.click("Set image")
	p.fill("[name=image]", r.image+"?new")
	p.fill("[name=checksum]", strings.Repeat("0", 64)+kb.Enter)
	p.sees(".facts div", `^Image of the next rebuild\s+http.*new`)
	p.auditOnLaptopAndPhone("set-image")
}

func TestAPowerActionIsShownUntilItEnds(t *testing.T) {
	s := newSite(t, 1, "--ipmi-command-retry-timeout", "5s").enroll(1, 1)
	s.machines.BMC(0).SetRefusePower(true)
	p := browse(t, s.url()+"/ui/#node=r1n1")
	powerOff := func() {
		p.sees("#power", "^on$")
		p.press("p")
		p.click("Power off")
		p.sees(".losses", "r1n1")
		p.click("Power off")
	}
	powerOff()
	p.sees(".notice", "^Power off of r1n1 is under way")
	p.sees(".notice .bad", "^Power off of r1n1: .*[Ff]ailed")
	p.auditOnLaptopAndPhone("power-refused")

	s.machines.BMC(0).SetRefusePower(false)
	powerOff()
	p.sees(".notice", "^Power off of r1n1 is done")
	assert.False(t, s.machines.BMC(0).Power())
}

func TestAJobShowsItsPaceAndWhatAStopHasLeft(t *testing.T) {
	s := newSite(t, 1).enroll(4, 4)
	p := browse(t, s.url()+"/ui/#jobs")
	s.call("POST", "x/bulk", object{"selector": "*", "verb": "power", "target": "rebooting", "dry_run": true})
	p.sees(".entry", `^Dry run of Reboot: 4 nodes\s+checked`)

	start := func() string {
		job := s.call("POST", "x/bulk", object{"selector": "r1n[1-4]", "verb": "power", "target": "power off", "wave_size": 2, "interval": 600})
		p.visit(fmt.Sprint("job=", job["uuid"]))
		return fmt.Sprint(job["uuid"])
	}
	s.machines.BMC(1).SetRefusePower(true)
	stopped := start()
	p.sees(".sheet .entry", "1 succeeded")
	p.click("Stop")
	p.click("Retry 2 nodes")
	p.sees("dialog", "in waves of 2 nodes, 10 min apart[^]*leaves out 1 unconfirmed node")
	p.auditOnLaptopAndPhone("retry")
	p.click("Cancel")
	s.machines.BMC(1).SetRefusePower(false)
	p.sees(".sheet .entry", "2 succeeded · 2 skipped")
	p.sees(".sheet tbody", `r1n2\s+succeeded`)
	assert.Empty(t, s.call("GET", "x/bulk/"+stopped+"/plan?state=failed,skipped", nil)["warnings"])

	pausing := start()
	p.sees(".sheet .entry", `wave 1 of 2 · 2 succeeded · waves of 2 nodes, 10 min apart · next wave at \d\d:\d\d`)
	assert.Contains(t, newShell(t, s.url()).run("job", "show", pausing), "600s apart, the next at 20")
	p.auditOnLaptopAndPhone("pausing-job")
}

func TestTheSearchFindsRacksAndProblems(t *testing.T) {
	s := newSite(t, 1, fastChecks...).enroll(3, 3)
	for i, name := range []string{"r01n01", "r02n01", "r03n01"} {
		s.set(nameOf(i), "name", name)
		s.machines.BMC(i).Break("")
	}
	s.machines.BMC(2).Break("", sim.LostSupply)
	p := browse(t, s.url()+"/ui/#nodes")
	p.finds("r01,r02", "r01n01 r02n01")
	p.finds("r0[1-2]", "r01n01 r02n01")
	p.finds("power supply", "r03n01")
	p.finds("critical", "r03n01")
	p.finds("r01 r02", "")
	p.sees(".no-nodes", "For alternatives, use commas")

	p.finds("r01,r02", "r01n01 r02n01")
	p.auditOnLaptopAndPhone("search-table")
	p.click("Map")
	p.click("Select 2")
	p.sees(".selection", "^2 selected")
	p.auditOnLaptopAndPhone("search-map")
}

func TestALoweredRoleShowsAtOnce(t *testing.T) {
	flags := withUsers(t)
	s := newSite(t, 1, flags...).enroll(1, 1)
	s.enableConsole("r1n1", "ipmitool-socat")
	p := browse(t, s.url()+"/ui/#node=r1n1?tab=console").signIn("operator")
	p.sees("#console-state", "you may type")

	require.NoError(t, os.WriteFile(flags[len(flags)-1], []byte("operator:reader\nadmin:admin\n"), 0o600))
	p.sees("header", "operator · reader")
	p.sees(".node-page", "Your role may not read consoles")
	p.auditOnLaptopAndPhone("lowered-role")
}

func TestManyConsoles(t *testing.T) {
	const count = 60
	s := newSite(t, 1).enroll(count, 0)
	for i := range count {
		s.set(nameOf(i), "console_interface", "ipmitool-socat")
	}
	p := browse(t, s.url()+"/ui/#consoles")
	p.click("Enable consoles")
	p.fill("[name=count]", "60"+kb.Enter)
	p.sees("main", "48 of 60 consoles")
	p.until(`!$("dialog[open]")`)
	p.auditOnLaptopAndPhone("consoles")

	p.click("Broadcast")
	p.sees("dialog .error", `^Left out`)
	assert.Equal(t, []int{48, 12, count}, eval[[]int](p, `((reached, left) => [reached.length, left.length, new Set([...reached, ...left]).size])(
		...["dialog p.mono", "dialog .error"].map(part => $(part).innerText.match(/r\dn\d+/g)))`))
	p.auditOnLaptopAndPhone("broadcast")
	p.click("Cancel")

	p.visit("node=r1n1?tab=console")
	p.click("Replay")
	p.until(`$("[download]").download === "r1n1.log"`)
}

func TestTroubleIsNamedInPlainWords(t *testing.T) {
	s := newSite(t, 1, append([]string{"--ipmi-command-retry-timeout", "1s"}, fastChecks...)...).enroll(4, 4)
	for i := range 3 {
		s.machines.BMC(i).Break("", sim.LostSupply)
	}
	s.machines.BMC(3).SetDead(true)
	p := browse(t, s.url()+"/ui/#node=r1n4")
	p.sees("[aria-label=Obstacles]", "^power failure: IPMI call failed")
	assert.NotContains(t, eval[string](p, `$("[aria-label=Obstacles]").innerText + $(".progress").innerText`), "sync_power_state")
	p.auditOnLaptopAndPhone("dead-bmc")

	p.visit("map")
	const first = `$("[aria-label='Needs attention'] .entry")`
	p.until(`/3 nodes/.test(%s.innerText)`, first)
	p.do(chromedp.EmulateViewport(390, 844))
	p.until(`%s.innerText.startsWith("r1n4")`, first)
	p.screenshot("attention-phone")
	p.do(chromedp.EmulateViewport(1280, 800))
	p.until(`/3 nodes/.test(%[1]s.innerText) && (%[1]s.click(), true)`, first)
	p.until(`$("#find").value === 'cause:"power supply 2: input lost"' && $$("tbody a").length === 3`)
}

func TestADialogSaysWhatItsPlanMeans(t *testing.T) {
	s := newSite(t, 1).enroll(1, 1)
	s.set("r1n1", "deploy_interface", "direct") // no ramdisk could clean it
	p := browse(t, s.url()+"/ui/#node=r1n1")
	p.sees("#provision", "^manageable$")
	p.press("v")
	p.click("Provide")
	p.sees(".losses", "r1n1 would refuse[^]*ramdisk")
	p.until(`$("dialog [type=submit]").disabled`)
	p.auditOnLaptopAndPhone("provide-refused")
	p.click("Cancel")

	p.press("v")
	p.click("Delete")
	p.until(`/record is deleted/.test($("dialog").innerText) && $("dialog .losses")`)
	assert.NotContains(t, eval[string](p, `$("dialog").innerText`), "Nothing is lost")
	p.auditOnLaptopAndPhone("delete")
}
