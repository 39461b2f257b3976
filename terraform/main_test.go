// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestOpenTofu runs its cases in one demo. Each must give back all machines, and the last one kills a conductor.
func TestOpenTofu(t *testing.T) {
	d := startDemo(t)
	free := len(d.nodes(t, "state=available"))
	for _, c := range []struct {
		name string
		run  func(*testing.T, *demo)
	}{
		{"life", life},
		{"import", importing},
		{"new content", newContent},
		{"refusals", refusals},
		{"later tenant", laterTenant},
		{"tenant after a failure", tenantAfterAFailure},
		{"interrupted", interrupted},
		{"interrupted twice", interruptedTwice},
		{"killed", killed},
		{"killed and changed", killedAndChanged},
		{"killed without the folder", killedWithoutTheFolder},
		{"typos", typos},
		{"refused rebuild", refusedRebuild},
		{"refused image", refusedImage},
		{"outdated plan", outdatedPlan},
		{"tainted", tainted},
		{"refused release", refusedRelease},
		{"only available", onlyAvailable},
		{"unasked machines", unaskedMachines},
		{"leftovers", leftovers},
		{"import from Ironic", importFromIronic},
		{"in place", inPlace},
		{"interrupted rebuild", interruptedRebuild},
		{"ignored image", ignoredImage},
		{"former state", formerState},
		{"same keys", sameKeys},
		{"same arguments", sameArguments},
		{"imported disk", importedDisk},
		{"replaced disk", replacedDisk},
		{"redirected disk", redirectedDisk},
		{"week", week}, // it comes before the cases that change the disks of its pool
		{"repaired disk", repairedDisk},
		{"aborted rebuild", abortedRebuild},
		{"twin disks", twinDisks},
		{"renamed", renamed},
		{"supplied image", suppliedImage},
		{"no waiting", noWaiting},
		{"arguments", allArguments},
		{"installer", installer},
		{"example", example},
		{"bad day", badDay},
	} {
		t.Run(c.name, func(t *testing.T) { c.run(t, d) })
		require.Empty(t, d.allocations(t), c.name)
		require.Len(t, d.nodes(t, "state=available"), free, c.name)
	}
}

const web = `
	resource "ferrite_instance" "web" {
	  name      = "web"
	  selector  = "r01n02"
	  image     = "tiny"
	  hostname  = "www"
	  user_data = "#cloud-config\nhostname: www\n"
	  ip        = "192.0.2.7/24"
	}
	`

func (d *demo) imageResource(name, checksum string) string {
	return fmt.Sprintf(`
		resource "ferrite_image" %[1]q {
		  name     = %[1]q
		  url      = %q
		  checksum = %q
		}
		`, name, d.image.URL, checksum)
}

func life(t *testing.T, d *demo) {
	config := web + d.imageResource("own", strings.ToUpper(d.image.Checksum)) + `
		data "ferrite_nodes" "some" { selector = "r01n[01-03] !r01n02" }
		output "all" { value = join(" ", data.ferrite_nodes.some.names, ferrite_instance.web.addresses) }`
	f := newFolder(t, strings.Join(d.urls, ","), config)
	assert.Contains(t, f.changes(), "will be overwritten")
	f.apply()
	assert.Equal(t, "r01n01 r01n03 192.0.2.7", f.run(0, "output", "-raw", "all"))
	f.plansNothing()
	assert.Contains(t, f.run(0, "plan", "-destroy"), "The disks of r01n02 will be erased")
	assert.Regexp(t, `~ overwritten_disk += "/dev/sda`, f.run(0, "plan", "-replace=ferrite_instance.web"))

	before := d.nodes(t, "r01n02")[0]
	f.write(strings.NewReplacer(`= "web"`, `= "front"`, `"r01n02"`, `"r01n02 cpus>0"`).Replace(config))
	f.apply()
	assert.Equal(t, "front", d.allocations(t)[0].Name)
	assert.Len(t, d.nodes(t, "r01n02 instance_name=front"), 1)
	assert.Equal(t, before.ProvisionUpdatedAt, d.nodes(t, "r01n02")[0].ProvisionUpdatedAt)

	d.ferrite(t, "node", "power", "off", "r01n02", "--yes", "--wait")
	assert.Contains(t, f.run(0, "plan", "-refresh-only"), `"power on" -> "power off"`)

	d.ferrite(t, "node", "rebuild", "r01n02", "--image", "own", "--yes", "--wait")
	assert.Contains(t, f.changes(), `"own" -> "tiny" # forces replacement`)

	d.ferrite(t, "node", "rebuild", "r01n02", "--image", "tiny", "--hostname", "other", "--yes", "--wait")
	changed := d.image
	changed.Name, changed.User = "own", "other"
	require.NoError(t, d.api.AddImage(t.Context(), changed, true))
	plan := f.changes()
	assert.Contains(t, plan, "r01n02 was rebuilt with other arguments")
	assert.Contains(t, plan, "0 to add, 1 to change, 0 to destroy")
	assert.Contains(t, plan, "ferrite_image.own will be updated in-place")
	f.apply()
	assert.Regexp(t, "drifted += true", f.shows())

	d.ferrite(t, "node", "undeploy", "r01n02", "--yes", "--wait")
	assert.Contains(t, f.changes(), "ferrite_instance.web will be created")
	f.destroy()
	list, err := d.api.Images(t.Context())
	require.NoError(t, err)
	assert.NotContains(t, fmt.Sprint(list.Images), "{own ")
}

func importing(t *testing.T, d *demo) {
	d.ferrite(t, "node", "deploy", "r01n02", "--image", "tiny", "--hostname", "www", "--ip", "192.0.2.7/24", "--wait")
	backfill := map[string]string{"name": "web", "node": "r01n02"}
	require.NoError(t, d.api.Do(t.Context(), "POST", "/v1/allocations", backfill, nil))
	d.ferrite(t, "image", "create", "own", d.image.URL)

	config := web + d.imageResource("own", d.image.Checksum)
	f := newFolder(t, d.urls[0], config)
	f.run(1, "import", "ferrite_instance.web", "nobody")
	f.run(0, "import", "ferrite_instance.web", "web")
	f.run(0, "import", "ferrite_image.own", "own")
	assert.Regexp(t, `0 to add, \d to change, 0 to destroy`, f.changes())
	assert.Equal(t, map[string]string{"ferrite_instance.web": "deployment_differs"}, f.failures("apply"))

	f.write(strings.Replace(config, "user_data", "# user_data", 1))
	f.apply()
	f.plansNothing()

	f.write(config)
	assert.Contains(t, f.changes(), "must be replaced")
	f.destroy()
}

// newContent replaces the content of an instance's image, which must not cost the instance.
func newContent(t *testing.T, d *demo) {
	instance := strings.Replace(web, `"tiny"`, "ferrite_image.own.name", 1)
	f := newFolder(t, d.urls[0], instance+d.imageResource("own", d.image.Checksum))
	f.apply()

	f.write(instance + d.imageResource("own", strings.Repeat("0", 64)))
	f.apply()
	f.plansNothing()
	f.destroy()
}

func refusals(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], `
		resource "ferrite_instance" "x" {
		  count    = 3
		  name     = "x${count.index}"
		  selector = ["r01n02", "r99*", "colour=red"][count.index]
		  image    = "missing"

		  allow_unchecked = true
		}`)
	assert.Equal(t, map[string]string{
		"ferrite_instance.x[0]": "unknown_image",
		"ferrite_instance.x[1]": "no_free_machine",
		"ferrite_instance.x[2]": "invalid_request",
	}, f.failures("apply"))
	f.destroy()
}

// laterTenant gives the machine and the name to somebody else while the request to undeploy is on its way.
func laterTenant(t *testing.T, d *demo) {
	var once sync.Once
	f := newFolder(t, d.proxy(t, func(r *http.Request) bool {
		if r.Method == "PUT" {
			once.Do(func() {
				d.ferrite(t, "node", "undeploy", "r01n02", "--yes", "--wait")
				d.ferrite(t, "allocation", "create", "web", "r01n02")
				d.ferrite(t, "node", "deploy", "r01n02", "--image", "tiny", "--wait")
			})
		}
		return false
	}), web)
	f.apply()

	// The same file with another state gets no hold on the machine, even in this folder.
	assert.Contains(t, f.run(1, "apply", "-auto-approve", "-state=other.tfstate"), "already_exists")

	f.destroy()
	assert.Len(t, d.nodes(t, "r01n02 state=active"), 1)
	d.ferrite(t, "node", "undeploy", "r01n02", "--yes", "--wait")
}

func tenantAfterAFailure(t *testing.T, d *demo) {
	image := fmt.Sprintf("%q\nchecksum = %q", d.image.URL, strings.Repeat("0", 64))
	f := newFolder(t, d.urls[0], strings.Replace(web, `"tiny"`, image, 1))
	assert.Equal(t, map[string]string{"ferrite_instance.web": "operation_failed"}, f.failures("apply"))
	assert.Contains(t, f.changes(), "The disks of r01n02 will be erased")
	d.ferrite(t, "node", "deploy", "r01n02", "--image", "tiny", "--wait")

	assert.Contains(t, f.run(1, "destroy", "-auto-approve"), "deployment_differs")
	assert.Len(t, d.nodes(t, "r01n02 state=active"), 1)
	d.ferrite(t, "node", "undeploy", "r01n02", "--yes", "--wait")
	f.destroy()
}

// badDay deploys 20 machines while a tenth of the answers is lost, a conductor dies, and two have a wrong checksum.
func badDay(t *testing.T, d *demo) {
	var reads, writes, deployments atomic.Int64
	active := len(d.nodes(t, "state=active"))
	f := newFolder(t, d.proxy(t, func(r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/deploy") && !isCheck(r) && deployments.Add(1) == 8 {
			assert.NoError(t, syscall.Kill(d.pids[0], syscall.SIGKILL)) //nolint:testifylint // a handler calls this
		}
		if r.Method == "GET" {
			return reads.Add(1)%10 == 0
		}
		return writes.Add(1)%10 == 0
	}), d.imageResource("good", d.image.Checksum)+d.imageResource("bad", strings.Repeat("0", 64))+`
		resource "ferrite_instance" "web" {
		  count    = 20
		  name     = "web-${count.index}"
		  selector = "*"
		  image    = contains([3, 17], count.index) ? ferrite_image.bad.name : ferrite_image.good.name
		}`)

	assert.Equal(t, map[string]string{
		"ferrite_instance.web[3]":  "operation_failed",
		"ferrite_instance.web[17]": "operation_failed",
	}, f.failures("apply"))
	assert.Len(t, d.allocations(t), 20)
	assert.Len(t, d.nodes(t, "state=active"), active+18)
	assert.Len(t, d.nodes(t, `state="deploy failed"`), 2)
	assert.Contains(t, f.changes(), "2 to add, 0 to change, 2 to destroy")
	f.destroy()
	t.Logf("The answers to %d reads and %d writes were lost.", reads.Load()/10, writes.Load()/10)
}
