// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/testwait"
)

// stop is a call at which a guest's owner is killed.
type stop struct {
	action
	earlier int  // how often the action has succeeded before
	after   bool // the call takes effect first
}

func (s stop) String() string {
	return fmt.Sprintf("%s %s %s (number %d in %s)", map[bool]string{false: "before", true: "after"}[s.after], s.service, s.name, s.earlier+1, s.stage)
}

// count returns how often an action has succeeded.
func (g *guest) count(a action) (n int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, done := range g.done {
		if done == a {
			n++
		}
	}
	return n
}

// stops returns a stop before and after each write that the guest has seen in a stage. A read has no effect, so one stop is enough,
// and only the long form stops at each repetition of it.
func (g *guest) stops(stage string) (all []stop) {
	g.mu.Lock()
	defer g.mu.Unlock()
	earlier := map[action]int{}
	for _, a := range g.done {
		if a.stage != stage {
			continue
		}
		switch {
		case bootsFromVolume(g.kind) && a.service != simcloud.Cinder && !long(): // kind flat has these calls, too
		case a.write:
			all = append(all, stop{a, earlier[a], false}, stop{a, earlier[a], true})
		case earlier[a] == 0 || long():
			all = append(all, stop{a, earlier[a], false})
		}
		earlier[a]++
	}
	return all
}

// watch records each guest's calls. It holds the call at a guest's stop, and its later ones, until killed is closed.
func (r *region) watch(killed <-chan struct{}) {
	hook := func(after bool) simcloud.Hook {
		return func(ctx context.Context, call simcloud.Call) bool {
			g := r.guestOf(call)
			if g == nil || after && call.Status >= http.StatusMultipleChoices {
				return true
			}
			g.mu.Lock()
			a := g.actionOf(call)
			g.mu.Unlock()
			here := stop{a, g.count(a), after}
			g.mu.Lock()
			if after {
				g.done = append(g.done, a)
			}
			select {
			case <-killed:
				g.mu.Unlock()
				return true
			default:
			}
			g.stopped = g.stopped || g.stop != nil && *g.stop == here
			held := g.stopped
			g.mu.Unlock()
			if held {
				select {
				case <-killed:
				case <-ctx.Done():
				}
			}
			return !held
		}
	}
	r.cloud.Before(hook(false))
	r.cloud.After(hook(true))
}

// mishap is a fault that a guest meets throughout its life.
type mishap struct {
	fault     simcloud.Fault
	hits      func(simcloud.Call) bool // it hits the first try of each such call
	once      bool                     // only the first such call of a stage, because it costs seconds
	portsOnly bool                     // it does not concern volumes
}

func anyCall(simcloud.Call) bool { return true }

func changesPort(c simcloud.Call) bool { return c.Write() && strings.HasPrefix(c.Path, "ports/") }

var mishaps = map[string]mishap{
	"503":            {fault: simcloud.Fault{Status: http.StatusServiceUnavailable}, hits: anyCall},
	"lost answers":   {fault: simcloud.Fault{Lost: true}, hits: anyCall},
	"504 after all":  {fault: simcloud.Fault{Lost: true, Status: http.StatusGatewayTimeout}, hits: simcloud.Call.Write},
	"412":            {fault: simcloud.Fault{Status: http.StatusPreconditionFailed}, hits: changesPort, portsOnly: true},
	"timeouts":       {fault: simcloud.Fault{Hang: true}, hits: simcloud.Call.Write, once: true},
	"paged lists":    {fault: simcloud.Fault{PageSize: 1}, hits: func(c simcloud.Call) bool { return !c.Write() && len(c.Query) > 0 }, portsOnly: true},
	"cut answers":    {fault: simcloud.Fault{Cut: 100}, hits: anyCall},
	"failed binding": {fault: simcloud.Fault{FailBinding: true}, hits: func(c simcloud.Call) bool { return strings.Contains(string(c.Body), `"binding:host_id":"0`) }, portsOnly: true},
	"late effects":   {hits: changesPort, portsOnly: true}, // the write takes effect when its stage has ended: only If-Match can stop it
	"409": { // a former owner's late POST has just made the port
		fault: simcloud.Fault{Lost: true, Status: http.StatusConflict, Type: "MacAddressInUse"}, hits: func(c simcloud.Call) bool { return c.Route == "POST ports" }, portsOnly: true,
	},
}

// suffer makes the guest meet a mishap.
func (g *guest) suffer(name string) {
	g.fault = name
	m := mishaps[name]
	m.fault.Times, m.fault.Match = simcloud.Always, func(call simcloud.Call) bool {
		if !m.hits(call) || g.guestOf(call) != g {
			return false
		}
		g.mu.Lock()
		defer g.mu.Unlock()
		key := g.stage
		if !m.once {
			key += fmt.Sprint(call.Route, call.Path, call.Query, string(call.Body))
		}
		g.seen[key]++
		return g.seen[key] == 1
	}
	if name != "late effects" {
		g.cloud.Inject(m.fault)
		return
	}
	var arm func()
	arm = func() {
		late := make(chan struct{})
		m.fault.Late = late
		remove := g.cloud.Inject(m.fault)
		g.released = func() { remove(); close(late); arm() }
	}
	arm()
}

// releaseLate lets the guest's late calls take effect, and waits for that.
func (g *guest) releaseLate() {
	if g.released == nil {
		return
	}
	g.released()
	assert.NoError(g.t, g.poll("late calls to be handled", func() bool {
		return !slices.ContainsFunc(g.cloud.Calls(simcloud.Neutron, "PUT ports/{id}", "DELETE ports/{id}"), func(c simcloud.Call) bool { return c.Status == 0 && g.guestOf(c) == g })
	}))
}

// TestClusterCloudFlowsSurviveAKillAtEachCallAndFaults first records the calls of each stage of a server's life. Then one conductor gets a
// node for each of these calls, which waits before or after it, and is killed. Meanwhile, nodes of the other conductors live whole
// lives with faults.
func TestClusterCloudFlowsSurviveAKillAtEachCallAndFaults(t *testing.T) {
	t.Parallel()
	began := time.Now()
	r := newRegion(t, 3, 2000, func(i int) (flags []string) {
		timeout := "2s"
		if i == 0 {
			timeout = "10m" // the victim's calls must still be open when it dies
		}
		for _, section := range []string{"--glance", "--neutron", "--cinder"} {
			flags = append(flags, section+"-timeout", timeout, section+"-max-calls", "1000")
		}
		return append(flags, "--max-teardowns-per-hour", "0") // more servers are erased than the default allows
	})
	victim, killed := r.all[0], make(chan struct{})
	r.watch(killed)
	var all []*guest
	spare := map[bool][]*guest{} // by whether the victim owns them
	enroll := func(kind string, atVictim bool) *guest {
		for len(spare[atVictim]) == 0 {
			batch := make([]*guest, 16)
			var enrolling errgroup.Group
			for i := range batch {
				enrolling.Go(func() (err error) { batch[i], err = r.enroll(kind); return err })
			}
			require.NoError(t, enrolling.Wait())
			for _, g := range batch {
				spare[g.owner == victim] = append(spare[g.owner == victim], g)
			}
		}
		g := spare[atVictim][0]
		g.kind, spare[atVictim], all = kind, spare[atVictim][1:], append(all, g)
		return g
	}
	var lives sync.WaitGroup
	defer lives.Wait()

	scouts := map[[2]string]*guest{}
	for _, kind := range guestKinds {
		for _, stage := range stagesOf(kind) {
			g := enroll(kind, true)
			scouts[[2]string{kind, stage}] = g
			lives.Go(func() { assert.NoError(t, g.live(wayThrough(stage)...)) })
		}
	}
	if lives.Wait(); t.Failed() {
		return
	}

	var travellers []*guest
	var ended sync.Map
	for key, scout := range scouts {
		for _, at := range scout.stops(key[1]) {
			g := enroll(key[0], true)
			g.stop, travellers = &at, append(travellers, g)
		}
	}
	// All begin the stage of their stop together, because a request about a VIF waits only half a minute for Neutron.
	var prepared sync.WaitGroup
	prepared.Add(len(travellers))
	for _, g := range travellers {
		lives.Go(func() {
			defer ended.Store(g, true)
			way := wayThrough(g.stop.stage)
			first := slices.Index(way, g.stop.stage)
			err := g.live(way[:first]...)
			prepared.Done()
			if prepared.Wait(); err == nil {
				err = g.pass(way[first:]...)
			}
			assert.NoError(t, err)
		})
	}
	prepared.Wait()
	t.Logf("%d nodes are ready after %s", len(travellers), time.Since(began))
	var sufferers []*guest
	for _, kind := range guestKinds {
		for name, m := range mishaps {
			if bootsFromVolume(kind) && m.portsOnly {
				continue
			}
			g := enroll(kind, false)
			g.suffer(name)
			sufferers = append(sufferers, g)
		}
	}
	waiting := func(g *guest) bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return g.stopped
	}
	assert.True(t, testwait.Poll(2*patience, func() bool {
		return !slices.ContainsFunc(travellers, func(g *guest) bool { _, done := ended.Load(g); return !done && !waiting(g) })
	}), "some nodes have not come to their calls")
	t.Logf("the owner is killed after %s", time.Since(began))
	r.away.Store(victim)
	victim.p.kill()
	close(killed)
	for _, g := range sufferers {
		lives.Go(func() { assert.NoError(t, g.live(stagesOf(g.kind)...)) })
	}
	lives.Wait()

	stopped := 0
	for _, g := range travellers {
		if waiting(g) {
			stopped++
		} else if g.stop.write { // the number of reads depends on how long a binding takes
			t.Errorf("%v: it never came there", g)
		}
	}
	t.Logf("the owner was killed at %d calls, and %d lives had faults", stopped, len(sufferers))
	for _, g := range sufferers {
		assert.NotEmpty(t, g.seen, "%v: its fault hit nothing", g)
	}
	for _, g := range all {
		for _, stage := range stagesOf(g.kind) {
			a := action{stage, simcloud.Neutron, "POST ports", true}
			assert.LessOrEqual(t, g.count(a), scouts[[2]string{g.kind, stage}].count(a), "%v: a port was made twice in %s", g, stage)
		}
	}
}

// TestSimulatedServiceThatHangsDelaysOnlyItsFlows lets more flows wait for Neutron than a conductor has places for its calls.
func TestSimulatedServiceThatHangsDelaysOnlyItsFlows(t *testing.T) {
	t.Parallel()
	const places = 4
	r := newRegion(t, 1, 20, func(int) []string {
		return []string{"--neutron-max-calls", fmt.Sprint(places), "--neutron-timeout", "10m"}
	})
	begin := func(kind string, stages ...string) *guest {
		g, err := r.enroll(kind)
		require.NoError(t, err)
		require.NoError(t, g.live(stages...))
		return g
	}
	server := begin("neutron", "provide", "create")
	back, before := make(chan struct{}), r.cloud.Count(simcloud.Neutron)
	var stuck []*guest
	for range 3 * places {
		stuck = append(stuck, begin("neutron"))
	}
	r.cloud.Before(func(ctx context.Context, call simcloud.Call) bool {
		if call.Service == simcloud.Neutron {
			select {
			case <-back:
			case <-ctx.Done():
			}
		}
		return true
	})
	for _, g := range stuck {
		g.mu.Lock()
		g.stage = "cleaning"
		g.mu.Unlock()
		require.NoError(t, g.set(map[string]any{"automated_clean": true}))
		require.NoError(t, g.begin("provide", nil))
	}
	testwait.Until(t, "all places to be taken", func() bool { return r.cloud.Count(simcloud.Neutron) >= before+places })

	require.NoError(t, server.pass("reboot"))
	begin("noop", "provide", "create")
	assert.Equal(t, before+places, r.cloud.Count(simcloud.Neutron))

	close(back)
	for _, g := range stuck {
		require.NoError(t, g.idle("available"))
		require.NoError(t, g.checkFree(true))
	}
}

func TestLastErrorNamesServiceCallAndAnswer(t *testing.T) {
	t.Parallel()
	r := newRegion(t, 1, 5, func(int) []string {
		return []string{"--glance-retry-timeout", "5s", "--neutron-retry-timeout", "5s", "--cinder-retry-timeout", "5s"}
	})
	var lives sync.WaitGroup
	defer lives.Wait()
	for _, c := range []struct {
		kind  string
		fault simcloud.Fault
		want  string
	}{
		{"neutron", simcloud.Fault{Route: "POST ports", Status: 403, Message: "Not by this policy."}, `Neutron.*POST /ports.*403.*Not by this policy`},
		{"neutron", simcloud.Fault{Route: "POST ports", Status: 503, Message: "The database is away."}, `Neutron.*POST /ports.*503.*The database is away`},
		{"flat", simcloud.Fault{Route: "GET images/{id}/file", Status: 403, Message: "No downloads."}, `Glance.*GET /images/\S+/file.*403.*No downloads`},
		{"cinder without Nova", simcloud.Fault{Route: "POST volumes/{id}/action", Status: 403, Message: "Not this volume."}, `Cinder.*POST /volumes/\S+/action.*403.*Not this volume`},
	} {
		g, err := r.enroll(c.kind)
		require.NoError(t, err)
		c.fault.Times, c.fault.Match = simcloud.Always, func(call simcloud.Call) bool { return r.guestOf(call) == g }
		repair := r.cloud.Inject(c.fault)
		lives.Go(func() {
			assert.ErrorContains(t, g.live("provide", "create"), "deploy failed") //nolint:testifylint // require must not run in another goroutine
			doc, _ := g.call("GET", "", nil, http.StatusOK)
			assert.Regexp(t, c.want, doc["last_error"])
			repair()
			assert.NoError(t, g.pass("release"))
		})
	}
}
