// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
)

// pathsOf returns the paths that a BMC is asked for during a call.
func pathsOf(b *simredfish.BMC, call func()) (paths []string) {
	var mu sync.Mutex
	b.SetMishaps(func(_, path string) simredfish.Mishap {
		mu.Lock()
		defer mu.Unlock()
		paths = append(paths, strings.TrimSuffix(path, "/"))
		return ""
	})
	call()
	b.SetMishaps(nil)
	mu.Lock()
	defer mu.Unlock()
	return paths
}

// readUnderLook reads the power state, and returns the context of that look.
func (r *rig) readUnderLook() context.Context {
	ctx := bmc.WithLook(r.t.Context(), new(bmc.Look))
	must(r.PowerState(ctx, r.n))
	return ctx
}

func TestACommandOfALookGoesOnlyToTheComparedMachine(t *testing.T) { // I2
	for _, fault := range []simredfish.Fault{"", simredfish.Closes} {
		fleet := simtest.Fleet(t, nil)
		server := simtest.Redfish(t, fleet, "hpe")
		require.NoError(t, server.BMC(0).SetFault(fault))
		var own node.Identity
		d := newDriver(t, func(c *Config) { c.Witness = strictWitness{&own} })
		r := &rig{driver: d, t: t, n: &node.Node{UUID: "U", Driver: "redfish", DriverInfo: server.DriverInfo(0)}}
		own = must(d.ReadIdentity(t.Context(), r.n))

		ctx := r.readUnderLook()
		fleet.ExchangeAddresses(0, 1)
		require.Error(t, d.SetPower(ctx, r.n, bmc.On, permit), fault) // it may meet the broken connection
		require.ErrorIs(t, d.SetPower(ctx, r.n, bmc.On, permit), bmc.ErrOtherMachine, fault)
		assert.Zero(t, server.BMC(1).Stats().Mutations, fault)
	}
}

func TestALookIsComparedWithWhatTheNodeHasLearnedSince(t *testing.T) { // I2
	var own node.Identity
	r := newRig(t, "dell", func(c *Config) { c.Witness = strictWitness{&own} })
	ctx := r.readUnderLook()
	own.Serial = "ANOTHER"
	require.ErrorIs(t, r.SetPower(ctx, r.n, bmc.On, permit), bmc.ErrOtherMachine)
	assert.Zero(t, r.bmc.Stats().Mutations)
}

func TestOnlyOnePromptCommandTakesTheReadingOfALook(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "hpe")
		readsFirst := func(ctx context.Context, a bmc.Action) bool {
			return pathsOf(r.bmc, func() { ok(t, r.SetPower(ctx, r.n, a, permit)) })[0] == r.bmc.SystemPath()
		}
		ctx := r.readUnderLook()
		assert.False(t, readsFirst(ctx, bmc.On))
		assert.True(t, readsFirst(ctx, bmc.Off), "after a command")

		ctx = r.readUnderLook()
		time.Sleep(sightAge + time.Millisecond)
		assert.True(t, readsFirst(ctx, bmc.On), "after a pause")
	})
}

func TestAStepTakesTheLastReadingOfItsFlow(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "hpe")
		inFlow := func(id string) { r.n.Intent = &node.Intent{ID: id, Steps: make([]node.StepSpec, 1)} }
		ejectReadsFirst := func() bool {
			return pathsOf(r.bmc, func() { ok(t, r.DetachMedia(t.Context(), r.n, nil, permit)) })[0] == r.bmc.SystemPath()
		}
		for name, between := range map[string]func(){
			"":             func() {},
			"a pause":      func() { time.Sleep(sightAge + time.Millisecond) },
			"a command":    func() { ok(t, r.SetPower(t.Context(), r.n, bmc.On, permit)) },
			"another flow": func() { inFlow("other") },
		} {
			inFlow("flow")
			must(r.PowerState(t.Context(), r.n))
			between()
			assert.Equal(t, name != "", ejectReadsFirst(), name)
		}
	})
}

func TestRememberedFactsAreForgotten(t *testing.T) {
	for name, event := range map[string]func(*rig){
		"a missing resource": func(r *rig) {
			must(query(r.t.Context(), r.driver, r.n, "test", func(m *machine) (object, error) { return m.Optional(m.Root + "Gone") }))
		},
		"another machine":  func(r *rig) { r.host.SetSerial("ANOTHER") },
		"a failed command": func(r *rig) { require.Error(r.t, r.AttachMedia(r.t.Context(), r.n, "tape", "http://a.test/", permit)) },
		"time":             func(*rig) { time.Sleep(time.Hour) },
	} {
		t.Run(name, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				r := newRig(t, "dell", func(c *Config) { c.Linger = 24 * time.Hour })
				asked := func() []string { return pathsOf(r.bmc, func() { must(r.Sensors(t.Context(), r.n)) }) }
				lasting := []string{"/redfish/v1", "/redfish/v1/Systems", "/redfish/v1/Chassis"}
				require.Subset(t, asked(), lasting)
				require.False(t, slices.ContainsFunc(asked(), func(p string) bool { return slices.Contains(lasting, p) }))
				event(r)
				assert.Subset(t, asked(), lasting)
			})
		})
	}
}

func TestARegistryIsReadOnceForEachModelAndVersion(t *testing.T) {
	r := newRig(t, "dell")
	settingsOf := func(d driver, i int) (all []node.BIOSSetting, readsRegistry bool) {
		paths := pathsOf(r.server.BMC(i), func() { all = must(d.BIOSSettings(t.Context(), &node.Node{DriverInfo: r.server.DriverInfo(i)})) })
		return all, slices.Contains(paths, "/redfish/v1/Registries")
	}
	settingsOf(r.driver, 0)
	r.server.BMC(1).SetBIOS("LogicalProc", "Disabled")
	own, _ := settingsOf(newDriver(t), 1)
	shared, reads := settingsOf(r.driver, 1)
	assert.False(t, reads)
	assert.Equal(t, own, shared)

	r.server.BMC(1).SetBIOS("LogicalProc", "Unlisted")
	_, reads = settingsOf(r.driver, 1)
	assert.True(t, reads, "a value that the descriptions lack")
	r.server.BMC(2).SetBIOSVersion("9.9")
	_, reads = settingsOf(r.driver, 2)
	assert.True(t, reads, "another version")
}

func TestReadingAheadChangesNoResult(t *testing.T) {
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		for _, fault := range []simredfish.Fault{"", simredfish.Paged, simredfish.Subsystems, simredfish.NoStorageLicense} {
			ok(t, r.bmc.SetFault(fault))
			inspect := func(ctx context.Context) *node.Learned {
				return must(query(ctx, r.driver, r.n, "test", func(m *machine) (*node.Learned, error) { return m.inspect(nil) }))
			}
			ahead := bmc.Insist(t.Context())
			assert.Equal(t, inspect(t.Context()), inspect(ahead), fault)
			assert.Equal(t, must(r.Sensors(t.Context(), r.n)), must(r.Sensors(ahead, r.n)), fault)
		}
		assert.LessOrEqual(t, r.bmc.Stats().MostInFlight, 2)
	})
}
