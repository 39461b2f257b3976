// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"flag"
	"log/slog"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
)

var fleetSize = flag.Int("machines", 0, "let TestTheTimesOfAFleet compute the times of so many machines")

const (
	ramdiskBytes = 500e6
	imageBytes   = 1e9
	pieceBytes   = 50e6
)

// machineTimes are the times of a machine that do not depend on the network.
type machineTimes struct{ power, boot, erase, write time.Duration }

// realisticTimes returns those of the simulator's realistic machines.
func realisticTimes(t *testing.T) []machineTimes {
	profile, err := sim.ProfileNamed("realistic")
	require.NoError(t, err)
	times := make([]machineTimes, 1000)
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = len(times) })
	for i := range times {
		b := fleet.BMC(i)
		times[i] = machineTimes{b.Takes(profile.PowerShows), b.Takes(profile.Boot), b.Takes(profile.QuickErase), b.Takes(profile.ImageWrite)}
	}
	return times
}

// site is machines that download through links, one for each conductor, while a real job runs on a fake clock.
type site struct {
	target               string
	machines, conductors int
	mbit                 float64       // of each conductor
	imageMbit            float64       // of the image server; 0 = the conductors serve the images
	slowStart            time.Duration // that each agent needs beyond the usual
	fanout               int           // 0 = the default pace
}

// siteRun is what a job of a site has done.
type siteRun struct {
	took, longestLoad            time.Duration
	narrowest, widest, mostWrite int

	mu      sync.Mutex // guards the fields that the machines change
	writing int
}

func (s site) run(t *testing.T, times []machineTimes) *siteRun {
	out := &siteRun{narrowest: pace.Most}
	withRig(t, func(t *testing.T, r *rig) {
		links, images := make([]agents.Link, s.conductors), &agents.Link{Mbit: s.imageMbit}
		for i := range links {
			links[i].Mbit = s.mbit
		}
		r.send = func(id string, ticket node.Ticket) (int, string) {
			status, text := r.accept(id, ticket)
			if status == http.StatusAccepted {
				i, _ := strconv.Atoi(id)
				m := &bootingMachine{site: s, rig: r, out: out, id: id, times: times[i%len(times)], ramdisks: &links[i%len(links)], images: images}
				m.show(node.Node{}, 0)
				go m.run()
			}
			return status, text
		}
		spec := inventory.JobSpec{Verb: inventory.JobProvision, Target: s.target, Wait: true, MaxFailures: -1, Concurrency: s.fanout}
		if s.fanout == 0 {
			spec.Concurrency, spec.DefaultPace = pace.Booting, true
		}
		r.create(s.machines, spec)
		ctx, stop := context.WithCancel(t.Context())
		var runner sync.WaitGroup
		defer runner.Wait()
		defer stop()
		alive := func() []node.Owner { return make([]node.Owner, s.conductors) }
		runner.Go(func() {
			_ = (&Runner{Jobs: r.Jobs, Sender: r, Alive: alive, Retention: time.Hour, Logger: slog.New(slog.DiscardHandler)}).Run(ctx)
		})

		j := r.job()
		for ; !j.State.Finished(); j = r.job() {
			out.narrowest, out.widest = min(out.narrowest, j.Spec.Concurrency), max(out.widest, j.Spec.Concurrency)
			time.Sleep(10 * time.Second)
		}
		require.Equal(t, s.machines, j.Succeeded)
		out.took = j.FinishedAt.Sub(j.CreatedAt)
	})
	t.Logf("%s for %d, %d x %g Mbit/s, image server %g Mbit/s, fanout %d: %.1f h, window %d to %d, longest load %s, at most %d write", s.target,
		s.machines, s.conductors, s.mbit, s.imageMbit, s.fanout, out.took.Hours(), out.narrowest, out.widest, out.longestLoad.Round(time.Second), out.mostWrite)
	return out
}

type bootingMachine struct {
	site
	rig              *rig
	out              *siteRun
	id               string
	times            machineTimes
	ramdisks, images *agents.Link
}

// show stores a version of the node from during its operation.
func (m *bootingMachine) show(n node.Node, stage node.BootStage) {
	n.UUID, n.Paused = m.id, &node.Intent{Seen: node.Sign{Stage: stage}}
	m.rig.putNode(&n)
}

func download(link *agents.Link, bytes int) {
	for range bytes / pieceBytes {
		link.Carry(context.Background(), pieceBytes)
	}
}

func (m *bootingMachine) run() {
	const agentStart = time.Minute // a part of the profile's boot
	time.Sleep(2*m.times.power + m.times.boot - agentStart)
	asked := time.Now()
	download(m.ramdisks, ramdiskBytes)
	time.Sleep(agentStart + m.slowStart)
	load := time.Since(asked)
	m.count(load, 0)

	if m.target == "provide" {
		m.show(node.Node{AgentStart: load, ProvisionState: node.CleanWait, CleanStep: map[string]any{"step": "erase_devices_metadata"}}, node.BootLookup)
		time.Sleep(m.times.erase + m.times.power)
		m.rig.putNode(&node.Node{UUID: m.id, ProvisionState: node.Available})
		return
	}
	m.show(node.Node{AgentStart: load, DeployStep: map[string]any{"step": "write_image"}}, node.BootLookup)
	m.count(load, 1)
	if m.imageMbit == 0 {
		m.images = m.ramdisks
	}
	download(m.images, imageBytes)
	time.Sleep(m.times.write)
	m.count(load, -1)
	m.show(node.Node{AgentStart: load}, node.BootLookup)
	time.Sleep(3 * m.times.power)
	m.rig.putNode(&node.Node{UUID: m.id, ProvisionState: node.Active})
}

func (m *bootingMachine) count(load time.Duration, writing int) {
	o := m.out
	o.mu.Lock()
	defer o.mu.Unlock()
	o.writing += writing
	o.longestLoad, o.mostWrite = max(o.longestLoad, load), max(o.mostWrite, o.writing)
}

func TestTheWindowFollowsTheLink(t *testing.T) { // J9
	slow.Costly(t)
	times := realisticTimes(t)
	quick := site{target: "provide", machines: 2500, conductors: 1, mbit: 40_000}.run(t, times)
	assert.Equal(t, pace.WidestBooting, quick.widest)

	chosen := site{target: "provide", machines: 600, conductors: 1, mbit: 40_000, fanout: 200}.run(t, times)
	assert.Equal(t, []int{200, 200}, []int{chosen.narrowest, chosen.widest})

	narrow := site{target: "provide", machines: 600, conductors: 1, mbit: 1000}.run(t, times)
	assert.Less(t, narrow.narrowest, 160)
	assert.Less(t, narrow.widest, 280)
	assert.Less(t, narrow.took, 50*time.Minute, "the link alone needs 40 minutes")

	sluggish := site{target: "provide", machines: 600, conductors: 1, mbit: 40_000, slowStart: 6 * time.Minute}.run(t, times)
	assert.Equal(t, []int{pace.Booting, pace.Booting}, []int{sluggish.narrowest, sluggish.widest}, "slow agents are not the link's fault")

	slowImages := site{target: "active", machines: 1500, conductors: 1, mbit: 40_000, imageMbit: 4000}.run(t, times)
	assert.Less(t, slowImages.mostWrite, pace.MostWriting*5/4)
}

// TestTheTimesOfAFleet prints how long large jobs take.
func TestTheTimesOfAFleet(t *testing.T) {
	if *fleetSize == 0 {
		t.Skip("it needs -machines")
	}
	times, n := realisticTimes(t), *fleetSize
	for name, s := range map[string]site{
		"provide/fixed":   {target: "provide", machines: n, conductors: 1, mbit: 10_000, fanout: pace.Booting},
		"provide/one":     {target: "provide", machines: n, conductors: 1, mbit: 10_000},
		"provide/three":   {target: "provide", machines: n, conductors: 3, mbit: 10_000},
		"provide/1-gbit":  {target: "provide", machines: n / 10, conductors: 1, mbit: 1000},
		"provide/3-gbit":  {target: "provide", machines: n / 10, conductors: 1, mbit: 3000},
		"deploy/fixed":    {target: "active", machines: n, conductors: 1, mbit: 10_000, imageMbit: 10_000, fanout: pace.Booting},
		"deploy/separate": {target: "active", machines: n, conductors: 1, mbit: 10_000, imageMbit: 10_000},
		"deploy/one-link": {target: "active", machines: n, conductors: 1, mbit: 10_000},
		"deploy/three":    {target: "active", machines: n, conductors: 3, mbit: 10_000},
		"deploy/1-gbit":   {target: "active", machines: n / 10, conductors: 1, mbit: 1000},
	} {
		t.Run(name, func(t *testing.T) { s.run(t, times) })
	}
}
