// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/clusterversion"
)

// latest is the release from which a rolling upgrade is supported.
const latest = clusterversion.PreviousRelease

// Three conductors are upgraded one by one under load with default settings, and one goes back and forth once more. When the cluster
// version has risen, the release is kept out.
func TestUpgradeOneByOne(t *testing.T) { // L1, L4
	e := runningOn(t, latest)
	release := e.all[0].bin
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "old", "driver": "fake-hardware"})
	finish := upgradeLoad(t, e)
	for _, next := range []struct {
		conductor int
		bin       string
	}{{0, ""}, {1, release}, {1, ""}, {2, ""}, {0, release}, {0, ""}} {
		s := e.all[next.conductor]
		e.restartAs(s, next.bin)
		e.must(http.StatusAccepted, "PUT", "/v1/nodes/old/maintenance", map[string]any{"reason": s.name()})
		if e.all[0].bin == "" && e.all[2].bin != "" {
			refused(t, "c3 runs an older version (upgrade it)", "cluster", "raise-version", "--yes", "--api", e.all[0].api)
		}
	}
	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", e.all[1].api)
	finish()
	keepsOut(e, release)
	bmcs := simtest.Redfish(t, simtest.Fleet(t, nil), "")
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "new", "driver": "redfish", "driver_info": bmcs.DriverInfo(0)})
	e.must(http.StatusAccepted, "PUT", "/v1/nodes/new/states/power", map[string]any{"target": "power on"})
	e.await("new", power("power on"))
	for _, s := range e.all { // two of them pass the request on
		s.shows("/v1/nodes/new/vendor_passthru?method=get_all_subscriptions", "Members@odata.count:0")
	}
}

// switchUntilAccepted repeats a power request through a full stop, in which an old release's last conductor can take a minute to end.
func (e *ensemble) switchUntilAccepted(name, target string) {
	ctx, cancel := context.WithTimeout(e.t.Context(), 3*time.Minute)
	defer cancel()

	for ctx.Err() == nil {
		code, _, _ := e.ask("PUT", "/v1/nodes/"+name+"/states/power", map[string]any{"target": target})
		if code == http.StatusAccepted {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	e.t.Errorf("no conductor has accepted %q for node %s", target, name)
}

// upgradeLoad writes and reads records and switches machines through all conductors. The function that it returns ends the load
// and checks that no write was lost and that each machine was switched exactly as often as it was asked to.
func upgradeLoad(t *testing.T, e *ensemble) (finish func()) {
	t.Helper()
	const machines = 12
	bmcs := newFarm(t, machines)
	ctx, stop := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	t.Cleanup(clients.Wait)
	repeat := func(request func(round int)) {
		clients.Go(func() {
			for round := 0; ctx.Err() == nil; round++ {
				request(round)
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	var records []*register
	targets, asked := [2]string{"power off", "power on"}, make([]int, machines)
	for i := range machines {
		name := fmt.Sprint("machine", i)
		r := &register{e: e, node: fmt.Sprint("record", i)}
		records = append(records, r)
		e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": r.node, "driver": "fake-hardware"})
		e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": name, "driver": "ipmi", "driver_info": bmcs.driverInfo(i)})
		repeat(func(round int) { r.touch(0, round%2 == 0) })
		repeat(func(round int) {
			if round%10 != 0 || asked[i] == 40 { // the simulator lists only its last 64 commands
				return
			}
			if _, n, err := e.ask("GET", "/v1/nodes/"+name, nil); err != nil || asked[i] > 0 && !has(n, power(targets[asked[i]%2])) {
				return
			}
			e.switchUntilAccepted(name, targets[(asked[i]+1)%2])
			asked[i]++
		})
	}
	return func() {
		stop()
		clients.Wait()
		for i, r := range records {
			r.touch(0, false)
			r.check(t)
			e.await(fmt.Sprint("machine", i), power(targets[asked[i]%2]))
			assert.Positive(t, asked[i])
			assert.Len(t, slices.Compact(bmcs.commands(i)), asked[i], "power changes of machine %d", i)
		}
		t.Logf("power changes of each machine: %v", asked)
	}
}

// keepsOut checks that a release takes neither a member's folder nor a place in the cluster, and harms neither.
func keepsOut(e *ensemble, release string) {
	t, c3 := e.t, e.all[2]
	const newer = "written by a newer ferrite"
	testwait.Until(t, "c3 to mark its folder", func() bool { return strings.Contains(folderFormat(t, c3.dir), `{"format":8}`) })
	c3.ends()
	own, before := c3.dir, listing(t, c3.dir)
	c3.refusesToStart(release, newer)
	require.Equal(t, before, listing(t, own))
	require.NoError(t, os.Remove(filepath.Join(own, "FORMAT")))
	c3.launch()
	testwait.Until(t, "c3 to be refused", func() bool { return strings.Contains(c3.p.out.String(), "c3 knows only version 8") })
	c3.p.kill()
	must(t, "is in order", "verify", own)
	c3.dir = t.TempDir()
	c3.refusesToStart(release, "upgrade the older one")
	c3.dir, c3.bin = own, ""
	e.startAll()
}
