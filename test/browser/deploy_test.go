// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

const publicKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB anna@desk"

// rack is a site whose machines boot simulated agents.
type rack struct {
	*site
	agents *agents.Farm
	image  string // its URL; its name is "debian"
}

// newRack returns once all nodes are manageable.
func newRack(t *testing.T, count int, flags ...string) rack {
	files, boot := fileServer(t), freeAddress(t)
	usual := []string{"--boot-listen", boot, "--deploy-kernel", files + "/kernel", "--deploy-ramdisk", files + "/ramdisk", "--automated-clean=false"}
	s := newSite(t, 1, append(usual, flags...)...)
	s.machines = simtest.Fleet(t, func(c *sim.Config) {
		c.BMCs, c.Hardware = count, func(int) sim.Hardware { return sim.Hardware{Switch: "leaf1", SwitchPort: "Ethernet7", GPUs: 2} }
	})
	config := agents.Defaults()
	config.BootURL, config.Speed, config.Step = "http://"+boot, 50, 10*time.Millisecond
	farm, err := agents.New(config, s.machines)
	require.NoError(t, err)
	done := make(chan error, 1)
	go func() { done <- farm.Run(context.Background()) }()
	t.Cleanup(func() { farm.Close(); assert.NoError(t, <-done) })
	for i := range count {
		n := s.call("POST", "nodes", object{"name": nameOf(i), "driver": "ipmi", "driver_info": s.login(i), "deploy_interface": "direct", "inspect_interface": "agent"})
		s.call("POST", "ports", object{"node_uuid": n["uuid"], "address": s.machines.MAC(i)})
		s.move(nameOf(i), "manage", node.Manageable)
	}
	r := rack{s, farm, files + "/debian.raw"}
	s.call("POST", "x/images", object{"name": "debian", "url": r.image, "checksum": fmt.Sprintf("%x", sha256.Sum256([]byte(served))), "user": "debian"})
	return r
}

func TestDeployAUsableMachine(t *testing.T) {
	r := newRack(t, 1)
	r.move("r1n1", "inspect", node.Manageable)
	r.move("r1n1", "provide", node.Available)
	p := browse(t, r.url()+"/ui/#node=r1n1?tab=hardware")
	p.sees(".hardware", `leaf1\s+Ethernet7[^]*10de:2330`)
	eval[bool](p, `(send => window.fetch = (url, init) => (init?.body && (url.endsWith("/plan") ? window.planned += init.body : window.lastBody = init.body), send(url, init)))(fetch) && true`)

	p.press("v")
	p.click("Deploy")
	p.choose("image", "^debian")
	p.fill("[name=typed_name]", "r1n1")
	p.fill("[name=ssh_keys]", "-----BEGIN OPENSSH PRIVATE KEY-----")
	p.click("Deploy")
	p.sees("[role=alert]", "This is a private key")
	assert.False(t, eval[bool](p, "!!window.lastBody"))

	const userData = "#cloud-config\ntimezone: UTC\n"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(userData, ""), "\x00") + "\x00"
	for field, content := range map[string]string{"ssh_keys": publicKey + "\r\n", "user_data": utf16} {
		p.do(chromedp.SetUploadFiles(chromedp.CSS("[name="+field+"] + input"), []string{writeFile(t, field, content)}))
	}
	p.until(`$("[name=ssh_keys]").value.startsWith("ssh-") && $("[name=user_data]").value`)
	p.fill("[name=hostname]", "web1")
	p.choose("root_disk", "^/dev/sda")
	p.fill("[name=ip]", "192.0.2.7/24")
	p.fill("[name=gateway]", "198.51.100.1"+kb.Enter)
	p.sees("[role=alert]", "198.51.100.1")
	p.audit("deploy")
	p.fill("[name=gateway]", "192.0.2.1"+kb.Enter)
	p.sees("dialog", `has started[^]*web1[^]*/dev/sda[^]*ssh debian@192.0.2.7`)
	p.audit("deploy-started")
	assert.Subset(t, eval[object](p, "JSON.parse(lastBody)"), object{"ssh_keys": publicKey + "\n", "user_data": userData})
	assert.NotRegexp(t, "PRIVATE|ssh-|timezone", eval[string](p, "planned"), "a plan needs no keys and no user data")

	p.click("Close")
	p.sees(".connect", "ssh debian@192.0.2.7")
	p.sees("main", `Image\s+debian\S*\s+Image source\s+http`)
	p.audit("deployed")
	disk := r.agents.Look(0).Disk
	assert.Equal(t, []string{r.image, "config-2"}, []string{disk.Image, disk.DriveLabel})
	assert.Contains(t, r.field("r1n1", "instance_info"), "root_device:map[")
}

func TestCleanAndDeploySeveralNodes(t *testing.T) {
	r := newRack(t, 2)
	p := browse(t, r.url()+"/ui/#nodes")
	p.sees("#total", "^2 nodes")
	p.press("a", "v")
	p.click("Clean")
	p.choose("plan", "Other steps")
	p.fill("[name=steps]", "erase_devices")
	p.fill("[name=count]", "2"+kb.Enter)
	p.sees("[role=alert]", "INTERFACE.STEP")
	p.audit("clean")
	p.choose("plan", "partition tables")
	p.click("Clean")
	p.until(`!$("dialog[open]")`)
	p.visit("jobs")
	p.sees("main", "2 succeeded")
	for i := range 2 {
		assert.Equal(t, "erase_devices_metadata", r.agents.Look(i).Disk.Erased)
		r.move(nameOf(i), "provide", node.Available)
	}

	p.finds("provision:available", "r1n1 r1n2")
	p.press("a", "v")
	p.click("Deploy")
	p.choose("image", "^debian")
	p.fill("[name=ssh_keys]", publicKey)
	p.fill("[name=count]", "2")
	p.audit("deploy-several")
	p.click("Deploy")
	p.until(`!$("dialog[open]")`)
	p.finds("provision:active", "r1n1 r1n2")
	assert.Equal(t, "config-2", r.agents.Look(1).Disk.DriveLabel)
}

func TestAFailureIsShownOnceAndComesFirstOnAPhone(t *testing.T) {
	r := newRack(t, 3)
	r.move("r1n3", "provide", node.Available)
	p := browse(t, r.url()+"/ui/#node=r1n3")
	p.sees("#provision", "^available$")
	p.press("v")
	p.click("Deploy")
	p.choose("image", "URL")
	p.fill("[name=url]", r.image)
	p.fill("[name=typed_name]", "r1n3")
	p.fill("[name=checksum]", strings.Repeat("0", 64)+kb.Enter)
	p.sees("[role=alert]", "^Warning: ")
	assert.Equal(t, "available", r.field("r1n3", "provision_state"), "nobody could log in, so the dialog asks again")
	p.click("Deploy anyway")
	p.click("Close")
	p.sees(".progress .error", "checksum")
	p.sees("table", "see the error above")
	p.sees(".progress ol", "preparing the machine[^]*writing the image")
	p.sees("table", "deployment: writing the image")
	assert.Equal(t, 1, eval[int](p, `$("main").innerText.split("\n").filter(line => /checksum/i.test(line)).length`))
	p.audit("deploy-failed")
	p.auditOnPhone("deploy-failed")

	p.do(chromedp.EmulateViewport(390, 740))
	p.until(`$(".progress .error").getBoundingClientRect().bottom < innerHeight / 2`)
	p.finds("", "r1n3 r1n1 r1n2")
	p.until(`(box => box.right <= innerWidth && box.bottom < innerHeight / 3)($("td.failed").getBoundingClientRect())`)
	p.auditOnPhone("nodes")
	p.finds("", "r1n1 r1n2 r1n3")
	p.visit("map")
	p.auditOnPhone("map")
}

func TestTraitsRunbooksAndAllocations(t *testing.T) {
	s := newSite(t, 1).enroll(2, 2)
	s.set("r1n1", "resource_class", "gpu")
	s.call("POST", "runbooks", object{"name": "CUSTOM_PAUSE", "description": markup, "steps": []object{{"interface": "deploy", "step": "hold", "args": object{}, "order": 1}}})
	s.call("PUT", "nodes/r1n1/traits/CUSTOM_OLD", nil)
	p := browse(t, s.url()+"/ui/#node=r1n1")
	assign := func(item string) { p.click("Assign"); p.click(item) }

	assign("Edit traits")
	p.fill("[name=traits]", "CUSTOM_PAUSE")
	s.call("PUT", "nodes/r1n1/traits/CUSTOM_MEANWHILE", nil)
	p.audit("traits")
	p.click("Save")
	p.until(`!$("dialog[open]")`)
	assert.Equal(t, "[CUSTOM_MEANWHILE CUSTOM_PAUSE]", s.field("r1n1", "traits"))

	p.press("v")
	p.click("Clean")
	p.choose("plan", "CUSTOM_PAUSE")
	p.sees("dialog", regexp.QuoteMeta(markup)+"[^]*deploy.hold")
	p.fill("[name=typed_name]", "r1n1")
	p.audit("runbook")
	p.click("Clean")
	p.sees("#provision", "^clean hold$")
	s.move("r1n1", "unhold", node.Manageable)
	s.move("r1n1", "provide", node.Available)

	s.set("r1n1", "maintenance", true)
	assign("Allocate")
	p.fill("[name=name]", "train-1"+kb.Enter)
	p.sees("[role=alert]", "gpu")
	s.set("r1n1", "maintenance", false)
	p.click("Allocate") // the failed allocation has not kept the name
	p.sees("#allocation", "^allocated to train-1$")
	p.until(`!$("dialog[open]")`)
	p.audit("allocated")
	p.finds("train-1", "r1n1")
	p.click("r1n1")
	assign("Release allocation")
	p.click("Release")
	testwait.Within(t, patience, "the node is free", func() bool { return s.field("r1n1", "instance_uuid") == "<nil>" })
	p.until(`!$("#allocation")`)
}

func TestUndeployShowsTheLossesAndNeedsTyping(t *testing.T) {
	r := newRack(t, 2)
	r.move("r1n1", "inspect", node.Manageable)
	for _, name := range []string{"r1n1", "r1n2"} {
		r.move(name, "provide", node.Available)
		r.call("PATCH", "nodes/"+name, []object{{"op": "add", "path": "/automated_clean", "value": true}})
		r.call("POST", "x/nodes/"+name+"/deploy", object{"image": "debian"})
	}
	p := browse(t, r.url()+"/ui/#nodes")
	p.finds("provision:active", "r1n1 r1n2")
	p.visit("node=r1n1")
	p.sees("#provision", "^active$")
	p.press("v")
	p.click("Undeploy")
	p.sees(".losses", `r1n1 is in use\. .*Its instance will be removed`)
	p.sees(".losses", `erased\s+/dev/sda · Simulated disk · 10.* · sata · SIM000000`)
	for typed, valid := range map[string]bool{"r1n2": false, "r1n1": true} {
		p.fill("[name=typed_name]", typed)
		assert.Equal(t, valid, eval[bool](p, `$("dialog form").checkValidity()`), typed)
	}
	p.audit("undeploy")
	p.auditOnPhone("undeploy")
	p.click("Cancel")

	dry := r.call("POST", "x/bulk", object{"selector": "r1n*", "verb": "provision", "target": "deleted", "dry_run": true})
	p.visit(fmt.Sprint("job=", dry["uuid"]))
	p.sees("main", "affects 2 machines. 2 of them are in use")
	p.audit("dry-run")

	p.finds("provision:active", "r1n1 r1n2")
	p.press("a", "v")
	p.click("Undeploy")
	p.sees("dialog", "affects 2 machines. 2 of them are in use")
	p.fill("[name=count]", "2"+kb.Enter)
	p.sees(".notice", "job started")
	assert.Contains(t, fmt.Sprint(r.call("GET", "x/bulk", nil)), "expect_in_use:2")
}
