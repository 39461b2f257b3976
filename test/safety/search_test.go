// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/internal/rig"
	"ferrite/test/safety/internal/site"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/users"
	"ferrite/test/safety/internal/world"
)

// options are the variables of "make safety".
type options struct {
	seeds          []uint64
	length         time.Duration
	machines       int
	binary, latest string
}

const mostMachines = 5000

func readOptions(get func(string) string) (o options, err error) {
	for text := range strings.SplitSeq(cmp.Or(get("SEED"), fmt.Sprint(time.Now().Unix())), ",") {
		seed, err := strconv.ParseUint(strings.TrimSpace(text), 10, 63)
		if err != nil {
			return o, fmt.Errorf("SEED is %q: wanted a number, or several with commas between them", get("SEED"))
		}
		o.seeds = append(o.seeds, seed)
	}
	if o.length, err = time.ParseDuration(cmp.Or(get("FOR"), "10m")); err != nil || o.length < time.Minute {
		return o, fmt.Errorf("FOR is %q: wanted a duration of at least a minute, like 10m", get("FOR"))
	}
	if o.machines, err = strconv.Atoi(cmp.Or(get("MACHINES"), "200")); err != nil || o.machines < 10 || o.machines > mostMachines {
		return o, fmt.Errorf("MACHINES is %q: wanted 10 to %d", get("MACHINES"), mostMachines)
	}
	o.binary, o.latest = get("FERRITE_BIN"), get("LATEST_BIN")
	if err := checkBinary(o.binary); err != nil {
		return o, fmt.Errorf("FERRITE_BIN is %q: %w", o.binary, err)
	}
	if err := checkBinary(cmp.Or(o.latest, o.binary)); err != nil {
		return o, fmt.Errorf("LATEST_BIN is %q: %w", o.latest, err)
	}
	return o, nil
}

func checkBinary(file string) error {
	out, err := exec.Command(file, "version").Output()
	if err == nil && !strings.HasPrefix(string(out), "ferrite ") {
		err = errors.New("it is another program")
	}
	if err != nil {
		return fmt.Errorf("wanted a ferrite binary: %w", err)
	}
	return nil
}

func TestSearch(t *testing.T) { // H1, H2, H3, H4, H5, H6, H7, H8, I1
	if os.Getenv("SAFETY") == "" {
		t.Skip("it wants the machine for itself: make safety")
	}
	o, err := readOptions(os.Getenv)
	if err != nil {
		t.Fatal(err)
	}
	// Ctrl-C ends the search with a report and a clean-up. A second one kills it.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	t.Cleanup(stop)
	context.AfterFunc(ctx, stop)
	unshare, err := rig.Unshare()
	for _, seed := range o.seeds {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			if rig.Isolated() {
				search(ctx, t, o, seed)
				return
			}
			t.Parallel()
			if err != nil {
				t.Logf("partitions and hung disks are left out: %v", err)
				search(ctx, t, o, seed)
				return
			}
			c := rig.Again(t, unshare)
			c.Env, c.Stdout, c.Stderr = append(c.Env, fmt.Sprint("SEED=", seed)), os.Stdout, os.Stderr
			assert.NoError(t, c.Run(), "seed %d has failed; its report is above", seed)
		})
	}
}

// run is one search.
type run struct {
	options
	t       *testing.T
	seed    uint64
	reports string // folder
	log     *timeline.Log
	world   *world.World
	site    *site.Site
	crowd   *users.Crowd
}

func search(interrupted context.Context, t *testing.T, o options, seed uint64) {
	r := start(t, o, seed)
	ctx, cancel := context.WithTimeout(interrupted, o.length)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	later, dismiss := context.WithCancel(interrupted)
	var repairing sync.WaitGroup
	defer repairing.Wait()
	defer dismiss()
	repairing.Go(func() { r.crowd.Repair(ctx, later, r.world.Pairs) })
	running.Go(func() { r.world.Fail(ctx) })
	running.Go(func() { r.crowd.Act(ctx) })
	running.Go(func() { r.crowd.Order(ctx, later) })
	running.Go(func() {
		for ctxtime.Sleep(ctx, max(30*time.Second, o.length/30)) { // each report judges all timelines
			r.reportProgress()
		}
	})
	running.Go(func() {
		if awaitHeap(ctx, mostHeap) {
			r.say("the run ends early, because it holds %d MiB: use fewer machines, or several shorter runs", mostHeap>>20)
			cancel()
		}
	})
	r.site.Fail(ctx)
	repairing.Go(func() { r.site.LiftLateDoubt(later) })
	running.Wait()
	r.say("the faults have stopped")
	if interrupted.Err() != nil {
		r.say("the run is interrupted, so H6 is not checked")
		return
	}
	r.crowd.Finish()
	assert.Empty(t, awaitRest(r.log, r.machines, r.crowd.End), "the nodes of these machines cannot be read")
}

// mostHeap bounds the timelines and the simulators, which grow with every request. Reaching it ends the faults as if the time were over.
const mostHeap = 4 << 30

// awaitHeap returns true when this process holds that many bytes, and false when ctx has ended.
func awaitHeap(ctx context.Context, bytes uint64) bool {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for ctxtime.Sleep(ctx, time.Second) {
		if metrics.Read(live); live[0].Value.Uint64() >= bytes {
			return true
		}
	}
	return false
}

func start(t *testing.T, o options, seed uint64) *run {
	reports, err := os.MkdirTemp("", fmt.Sprintf("ferrite-safety-%d-", seed))
	require.NoError(t, err)
	r := &run{options: o, t: t, seed: seed, reports: reports, log: timeline.New(o.machines)}
	r.say("%d machines for %s; repeat it with: %s", o.machines, o.length, r.command())
	lan, host := rig.NewLAN(t, site.Conductors), "127.0.0.1"
	if lan != nil {
		host = rig.Here
	}
	r.world = world.Start(t, world.Config{Seed: seed, Machines: o.machines, Host: host, Log: r.log})
	r.site = site.Start(t, site.Config{Seed: seed, Binary: o.binary, Latest: o.latest, LAN: lan, Reports: reports, Settings: r.world.Settings(), Log: r.log})
	r.world.Balance(r.site.APIs(), r.site.Boots())
	r.crowd = users.New(users.Config{Seed: seed, APIs: r.site.APIs(), Command: r.site.Command, Machines: r.world.Machines, Folder: t.TempDir(), Log: r.log})
	require.NoError(t, r.crowd.Enroll())
	t.Cleanup(r.report) // also if the cluster does not recover
	return r
}
