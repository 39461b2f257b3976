// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

const three = web + `
		resource "ferrite_instance" "more" {
		  count      = 2
		  name       = "more-${count.index}"
		  selector   = "r01*"
		  image      = "tiny"
		  depends_on = [ferrite_instance.web]
		}`

// stopApply sends a signal to an apply of three instances. One is finished, one has not heard that its deployment
// has begun, and one has not heard that it has an allocation.
func stopApply(t *testing.T, d *demo, signal syscall.Signal, head string) *folder {
	var stopped atomic.Bool
	var allocations, deployments atomic.Int64
	f := newFolder(t, d.proxy(t, func(r *http.Request) bool {
		switch {
		case r.Method != "POST" || isCheck(r) || stopped.Load():
			return false
		case strings.HasSuffix(r.URL.Path, "/deploy"):
			return deployments.Add(1) > 1
		default:
			return allocations.Add(1) > 2
		}
	}), head+three)

	c, _ := f.start("apply", "-auto-approve")
	testwait.Within(t, patience, "both are repeating", func() bool { return deployments.Load() > 2 && allocations.Load() > 3 })
	require.NoError(t, syscall.Kill(-c.Process.Pid, signal))
	require.Error(t, c.Wait())
	stopped.Store(true)
	require.Len(t, d.allocations(t), 3)
	return f
}

func interrupted(t *testing.T, d *demo) { stopApply(t, d, syscall.SIGINT, "").destroy() }

// interruptedTwice loses the last results, as OpenTofu does if a second signal comes soon enough.
func interruptedTwice(t *testing.T, d *demo) {
	f := stopApply(t, d, syscall.SIGINT, "")
	f.run(0, "state", "rm", "ferrite_instance.more")
	f.apply()
	f.destroy()
}

func killed(t *testing.T, d *demo) {
	f := stopApply(t, d, syscall.SIGKILL, "")
	before, finished := d.allocations(t), d.nodes(t, "r01n02")[0]
	assert.Contains(t, f.run(0, "plan", "-destroy"), "An apply takes them over: more-0, more-1, web.")

	f.apply()
	for i, x := range d.allocations(t) {
		assert.Equal(t, before[i].UUID, x.UUID)
	}
	assert.Len(t, d.nodes(t, "r01* state=active"), 3)
	assert.Equal(t, finished.ProvisionUpdatedAt, d.nodes(t, "r01n02")[0].ProvisionUpdatedAt)
	f.plansNothing()
	f.destroy()
}

func killedAndChanged(t *testing.T, d *demo) {
	f := stopApply(t, d, syscall.SIGKILL, "")
	f.write(strings.Replace(three, "hostname: www", "hostname: other", 1))
	assert.Equal(t, map[string]string{"ferrite_instance.web": "deployment_differs"}, f.failures("apply"))

	assert.Contains(t, f.changes(), "The disks of r01n02 will be erased")
	f.apply()
	f.plansNothing()
	f.destroy()
}

func killedWithoutTheFolder(t *testing.T, d *demo) {
	head := sharedState(t, "ours")
	stopApply(t, d, syscall.SIGKILL, head)
	taken := map[string]string{"ferrite_instance.web": "already_exists"}
	assert.Equal(t, taken, newFolder(t, d.urls[0], sharedState(t, "theirs")+three).failures("apply"))

	f := newFolder(t, d.urls[0], head+three)
	assert.Contains(t, f.changes(), "An apply takes them over: more-0, more-1, web.")
	f.apply()
	assert.Len(t, d.allocations(t), 3)

	// Once they are saved, not even the same name gives another state a hold on them.
	assert.Equal(t, taken, newFolder(t, d.urls[0], sharedState(t, "ours")+three).failures("apply"))
	f.plansNothing()
	f.destroy()
}

func noWaiting(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], with("wait_for_cleaning = false"))
	f.apply()
	d.delay(t, "r01n02", "250ms")
	f.destroy()
	require.Len(t, d.nodes(t, `r01n02 state=cleaning,"clean wait"`), 1)

	f.write(with(`timeouts { create = "500ms" }`))
	assert.Equal(t, map[string]string{"ferrite_instance.web": "unconfirmed"}, f.failures("apply"))

	f.write(web)
	f.apply()
	d.delay(t, "r01n02", "0s")
	f.destroy()
}
