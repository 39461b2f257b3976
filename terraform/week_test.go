// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const pool = "r01n[07-20]"

// team keeps its machines in one state, and makes each run in a new folder.
type team struct {
	t *testing.T
	d *demo

	api, head      string
	image, version string
	count          int
}

func (w *team) checkout() *folder {
	return newFolder(w.t, w.api, w.head+fmt.Sprintf(`
		resource "ferrite_image" "next" {
		  name     = "next"
		  url      = "%s?next"
		  checksum = %q
		}
		resource "ferrite_instance" "db" {
		  count     = %d
		  name      = "db-${count.index}"
		  selector  = %q
		  image     = %q
		  user_data = "#cloud-config\nfinal_message: %s\n"
		  root_disk = "smallest"
		  rebuild   = true
		}`, w.d.image.URL, w.d.image.Checksum, w.count, pool, w.image, w.version))
}

func (w *team) names(selector string) (names []string) {
	for _, n := range w.d.nodes(w.t, selector) {
		names = append(names, n.Name)
	}
	return names
}

// judged fails if a run changes a disk of a running machine that its plan has not named. It returns how many have changed.
func (w *team) judged(run func(*folder) (output string)) (roots, data int) {
	before := map[string]ledger{}
	for _, name := range w.names(pool + " state=active") {
		before[name] = w.d.machine(w.t, name, "")
	}

	plan := run(w.checkout())
	for name, was := range before {
		now := w.d.machine(w.t, name, "")
		replaced := regexp.MustCompile(`~ node += "` + name + `" -> \(known after apply`).MatchString(plan)
		erased := replaced || strings.Contains(plan, "The disks of "+name+" will be erased")
		rebuilt := strings.Contains(plan, "A rebuild of "+name+" will overwrite /dev/sda")

		if !slices.Equal(was.Drives[0].Changes, now.Drives[0].Changes) {
			roots++
			assert.True(w.t, erased || rebuilt, "the root disk of %s:\n%s", name, plan)
		}
		if !slices.Equal(was.Drives[1].Changes, now.Drives[1].Changes) {
			data++
			assert.True(w.t, erased, "the data disk of %s:\n%s", name, plan)
		}
	}
	return roots, data
}

// apply expects an exit status, and the numbers of root and data disks that change.
func (w *team) apply(status, roots, data int, args ...string) (output string) {
	w.t.Helper()
	gotRoots, gotData := w.judged(func(f *folder) string {
		output = f.run(status, append([]string{"apply", "-auto-approve"}, args...)...)
		return output
	})
	require.Equal(w.t, [2]int{roots, data}, [2]int{gotRoots, gotData}, output)
	return output
}

// week takes ten machines with data disks through a team's ordinary mishaps.
func week(t *testing.T, d *demo) {
	w := &team{t: t, d: d, api: strings.Join(d.urls, ","), head: sharedState(t, "week"), image: "tiny", version: "one", count: 10}
	for i, name := range w.names(pool) {
		d.machine(t, name, fmt.Sprintf(`{"drives": [
			{"name": "/dev/sda", "model": "Simulated disk", "size": %d, "serial": "SIM%06d"},
			{"name": "/dev/sdb", "model": "Data", "size": %d, "serial": "DATA%d"}]}`, 10<<30, bmcOf(t, name), 100<<30, i))
	}
	w.apply(0, 0, 0)

	w.image = "tinny"
	assert.Contains(t, w.apply(1, 0, 0), "unknown_image")

	w.image = "next"
	w.apply(0, 10, 0)
	for _, name := range w.names("instance_name=db-*") {
		assert.Equal(t, d.image.URL+"?next", d.machine(t, name, "").Disk.Image)
	}

	w.maintenance()
	w.silentConductor()
	w.canceledRun()
	w.ansible()
	w.apply(0, 12, 12, "-destroy")
}

func (w *team) maintenance() {
	broken := w.names("instance_name=db-3")[0]
	w.d.ferrite(w.t, "node", "maintenance", "on", broken, "--reason", "bad DIMM")
	w.version = "two"
	assert.Contains(w.t, w.apply(1, 9, 0), "Error: maintenance")

	assert.Contains(w.t, w.apply(0, 0, 0, "-replace=ferrite_instance.db[3]"), "in maintenance (bad DIMM)")
	w.d.ferrite(w.t, "node", "maintenance", "off", broken)
	w.d.await(w.t, broken+" state=available", 1)
}

// silentConductor lets the first address fall silent in the middle of an apply, and then freezes a conductor for a plan.
func (w *team) silentConductor() {
	var silent atomic.Bool
	var writes atomic.Int64
	over := make(chan struct{})
	defer close(over)
	first := w.d.proxy(w.t, func(r *http.Request) bool {
		if r.Header.Get("If-Match") != "" && writes.Add(1) == 4 {
			silent.Store(true)
		}
		if silent.Load() {
			<-over
			panic(http.ErrAbortHandler)
		}
		return false
	})

	w.api, w.version = first+","+w.d.urls[1]+","+w.d.urls[2], "three"
	w.apply(0, 10, 0)
	require.True(w.t, silent.Load())

	w.api = strings.Join(w.d.urls, ",")
	require.NoError(w.t, syscall.Kill(w.d.pids[0], syscall.SIGSTOP))
	defer syscall.Kill(w.d.pids[0], syscall.SIGCONT)
	w.checkout().plansNothing()
}

// canceledRun ends an apply while it rebuilds ten machines and creates two.
func (w *team) canceledRun() {
	w.version, w.count = "four", 12
	spares := w.names(pool + " state=available")
	for _, name := range spares {
		w.d.delay(w.t, name, "250ms")
	}

	roots, data := w.judged(func(f *folder) string {
		c, output := f.start("apply", "-auto-approve", "-parallelism=12")
		w.d.await(w.t, pool+" state=available", 2)
		require.NoError(w.t, syscall.Kill(-c.Process.Pid, syscall.SIGTERM))
		require.Error(w.t, c.Wait())
		for _, name := range spares {
			w.d.delay(w.t, name, "0s")
		}

		assert.Equal(w.t, 12, strings.Count(w.checkout().run(0, "state", "list"), "ferrite_instance"))
		return output.String() + w.checkout().run(0, "apply", "-auto-approve")
	})
	require.Equal(w.t, [2]int{10, 0}, [2]int{roots, data})
	w.checkout().plansNothing()
}

func (w *team) ansible() {
	inventory := filepath.Join(w.t.TempDir(), "inventory")
	script := fmt.Sprintf("#!/bin/sh\nexec %q node list --select state=active -o ansible-json --api %s\n", os.Getenv("FERRITE_BIN"), w.api)
	require.NoError(w.t, os.WriteFile(inventory, []byte(script), 0o700))

	c := exec.Command("ansible", "-i", inventory, "--list-hosts", "instance_db_*")
	c.Env = append(os.Environ(), "LC_ALL=C.UTF-8")
	hosts, err := c.CombinedOutput()
	require.NoError(w.t, err, "%s", hosts)
	assert.ElementsMatch(w.t, w.names(pool+" state=active"), regexp.MustCompile(`r\d+n\d+`).FindAllString(string(hosts), -1))
}
