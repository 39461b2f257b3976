// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"net/http"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

// answerTime is how long the BMCs of these tests take, so that requests overlap.
const answerTime = 100 * time.Millisecond

// withSlowRig runs a test with a machine that is on, and the real pauses. The driver has not spoken to the BMC yet.
func withSlowRig(t *testing.T, vendor string, fault simredfish.Fault, auth string, test func(*testing.T, *rig)) {
	t.Run(path.Join(vendor, string(fault), auth), func(t *testing.T) {
		onFakeClock(t, func(t *testing.T) {
			t.Cleanup(func() { time.Sleep(time.Minute) }) // for the requests that the BMC still works on
			fleet, s := simulate(t, vendor, 1)
			d := newDriver(t, func(c *Config) { c.Pause, c.AuthType = defaultPause, auth })
			r := &rig{d, t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}
			r.host.SetPower(true)
			r.host.SetLatency(answerTime)
			require.NoError(t, r.bmc.SetFault(fault))
			test(t, r)
		})
	})
}

// slowSensors makes Thermal and Power take 25 s each, and counts the requests for them.
func (r *rig) slowSensors() *atomic.Int32 {
	var asked atomic.Int32
	r.bmc.SetMishaps(func(_, p string) simredfish.Mishap {
		if name := path.Base(p); name != "Thermal" && name != "Power" {
			return ""
		}
		asked.Add(1)
		return simredfish.Slow
	})
	return &asked
}

// beginSensors starts a user's reading, and gives it the time to reach Thermal.
func (r *rig) beginSensors(ctx context.Context) (result func() (node.Sensors, error)) {
	done := make(chan struct{})
	var all node.Sensors
	var err error
	go func() {
		defer close(done)
		all, err = r.Sensors(bmc.Insist(ctx), r.n)
	}()
	time.Sleep(5 * time.Second)
	return func() (node.Sensors, error) { <-done; return all, err }
}

// switchOff makes the calls of a power-off, and returns how long they took.
func (r *rig) switchOff() time.Duration {
	began := time.Now()
	require.NoError(r.t, r.SetPower(r.readUnderLook(), r.n, bmc.Off, permit))
	require.Equal(r.t, node.PowerOff, must(r.PowerState(r.t.Context(), r.n)))
	require.Equal(r.t, 1, r.bmc.Stats().Mutations)
	return time.Since(began)
}

func (r *rig) runInspection(ctx context.Context) (*node.Learned, error) {
	step := node.StepSpec{Interface: "inspect", Step: "inspect_hardware"}
	result, err := r.RunStep(bmc.Insist(ctx), bmc.StepCall{Node: r.n, Step: step, Permit: permit})
	return result.Learned, err
}

// promptly is the time of a power-off's own requests: three, one that compares the machine, and one for the reset types.
const promptly = 6 * answerTime

func TestAPowerOffDoesNotWaitForHangingSensors(t *testing.T) { // S29
	for _, auth := range []string{"session", "basic"} {
		withSlowRig(t, "dell", simredfish.SensorsHang, auth, func(t *testing.T, r *rig) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go func() { _, _ = r.Examine(ctx, r.n) }()
			r.beginSensors(ctx)
			require.Equal(t, 2, r.bmc.Stats().Hung)

			assert.Less(t, r.switchOff(), promptly)
			for range 10 {
				time.Sleep(time.Second)
				must(r.PowerState(t.Context(), r.n))
			}
			assert.Equal(t, 2, r.bmc.Stats().Hung, "no reading is sent only to be cancelled again")
		})
	}
}

func TestAReadingThatHasGivenWayIsComplete(t *testing.T) { // S29
	withSlowRig(t, "dell", "", "auto", func(t *testing.T, r *rig) {
		want := must(r.Sensors(t.Context(), r.n))
		asked := r.slowSensors()
		result := r.beginSensors(t.Context())

		assert.Less(t, r.switchOff(), promptly)
		r.host.SetPower(true)
		assert.Equal(t, want, must(result()))
		assert.EqualValues(t, 3, asked.Load(), "one is repeated")
	})
}

func TestALoginForACommandDoesNotWaitForReadings(t *testing.T) { // S29
	withSlowRig(t, "dell", simredfish.SensorsHang, "auto", func(t *testing.T, r *rig) {
		r.beginSensors(t.Context())
		r.n = &node.Node{DriverInfo: node.With(r.n.DriverInfo, "redfish_auth_type", "session")}
		go func() { _, _ = r.Examine(t.Context(), r.n) }() // its login waits for a place, and the command's for that one
		time.Sleep(time.Second)
		require.Equal(t, 1, r.bmc.Stats().Logins)
		assert.Less(t, r.switchOff(), 2*promptly)
	})
	withSlowRig(t, "dell", simredfish.SensorsHang, "session", func(t *testing.T, r *rig) {
		r.beginSensors(t.Context())
		r.bmc.ForgetSessions("")
		assert.Less(t, r.switchOff(), 2*promptly)
		assert.Equal(t, 2, r.bmc.Stats().Logins)
	})
}

func TestThePowerSyncGivesWayToo(t *testing.T) { // S29
	withSlowRig(t, "dell", simredfish.SaysOneAtATime, "auto", func(t *testing.T, r *rig) {
		h, polled := r.handle(), make(sink, 1)
		require.NoError(t, poll(h).err)
		var hung atomic.Bool
		r.bmc.SetMishaps(func(string, string) simredfish.Mishap {
			if hung.Swap(true) {
				return ""
			}
			return simredfish.NeverAnswers
		})
		h.Poll(polled)
		time.Sleep(time.Second)

		assert.Less(t, r.switchOff(), promptly)
		assert.Equal(t, off, <-polled)
	})
}

func TestABMCThatTakesOneRequestIsInspectedCompletely(t *testing.T) {
	for _, vendor := range simredfish.Vendors() {
		for _, fault := range []simredfish.Fault{simredfish.OneAtATime, simredfish.SaysOneAtATime} {
			withSlowRig(t, vendor, fault, "auto", func(t *testing.T, r *rig) {
				found := must(r.runInspection(t.Context()))
				h := r.handle()
				var sensors node.Sensors
				var firmware []node.FirmwareComponent
				var parts sync.WaitGroup
				parts.Go(func() { sensors = must(r.Sensors(bmc.Insist(t.Context()), r.n)) })
				parts.Go(func() { firmware = must(r.FirmwareComponents(bmc.Insist(t.Context()), r.n)) })
				parts.Go(func() { assert.NoError(t, poll(h).err) })
				parts.Wait()

				stats := r.bmc.Stats()
				assert.Equal(t, 1, stats.Logins)
				assert.Equal(t, fault == simredfish.OneAtATime, stats.TurnedAway > 0)
				assert.LessOrEqual(t, stats.TurnedAway, 1)
				require.NoError(t, r.bmc.SetFault(""))
				r.driver = newDriver(t)
				assert.Equal(t, must(r.runInspection(t.Context())), found)
				assert.Equal(t, must(r.Sensors(t.Context(), r.n)), sensors)
				assert.Equal(t, must(r.FirmwareComponents(t.Context(), r.n)), firmware)
			})
		}
	}
}

func TestARefusedCommandIsRepeatedBeforeAnyReading(t *testing.T) { // S29
	for _, fault := range []simredfish.Fault{simredfish.OneAtATime, simredfish.SaysOneAtATime} {
		withSlowRig(t, "dell", fault, "auto", func(t *testing.T, r *rig) {
			asked := r.slowSensors()
			checked := make(chan error)
			go func() { _, err := r.Examine(t.Context(), r.n); checked <- err }() // it does not read ahead, so nothing is refused
			time.Sleep(5 * time.Second)
			require.EqualValues(t, 1, asked.Load())

			r.switchOff()
			assert.EqualValues(t, 1, asked.Load())
			assert.Positive(t, r.bmc.Stats().TurnedAway)
			require.NoError(t, <-checked)
			assert.Equal(t, 1, r.bmc.Stats().Logins)
		})
	}
}

func TestAResetThatMeetsAReadingIsSentAgain(t *testing.T) { // S12, S29
	withSlowRig(t, "dell", simredfish.OneAtATime, "auto", func(t *testing.T, r *rig) {
		h, polled := r.handle(), make(sink, 1)
		require.NoError(t, poll(h).err)
		ctx := r.readUnderLook()
		h.Poll(polled)
		synctest.Wait()

		require.NoError(t, r.SetPower(ctx, r.n, bmc.Reset, permit))
		assert.Positive(t, r.bmc.Stats().TurnedAway)
		assert.Equal(t, 1, r.bmc.Stats().Mutations)
		assert.NoError(t, (<-polled).err)
	})
}

func TestAForbiddenCommandIsNotRepeated(t *testing.T) {
	withSlowRig(t, "dell", simredfish.SaysOneAtATime, "auto", func(t *testing.T, r *rig) {
		var sent atomic.Int32
		r.bmc.SetMishaps(func(method, p string) simredfish.Mishap {
			if path.Base(p) == "Thermal" {
				return simredfish.NeverAnswers
			}
			if method != http.MethodPost || path.Base(p) == "Sessions" {
				return ""
			}
			sent.Add(1)
			return simredfish.Forbidden
		})
		r.beginSensors(t.Context())
		require.ErrorContains(t, r.SetPower(t.Context(), r.n, bmc.Off, permit), "403")
		assert.EqualValues(t, 1, sent.Load())
	})
}

func TestAMissingLicenseDoesNotEndReadingAhead(t *testing.T) {
	withSlowRig(t, "dell", simredfish.NoStorageLicense, "auto", func(t *testing.T, r *rig) {
		require.NotEmpty(t, must(r.runInspection(t.Context())).Inspection.Missing)
		require.NoError(t, r.bmc.SetFault(simredfish.SensorsHang))
		r.beginSensors(t.Context())
		assert.Equal(t, 2, r.bmc.Stats().Hung)
	})
}

func TestAHangingExpansionCostsOneTimeout(t *testing.T) {
	for _, vendor := range []string{"dell", "lenovo"} {
		withSlowRig(t, vendor, simredfish.ExpandHangs, "auto", func(t *testing.T, r *rig) {
			began := time.Now()
			found := must(r.runInspection(t.Context()))
			hung := r.bmc.Stats().Hung
			assert.Contains(t, []int{1, 2}, hung, "two may be sent together")
			assert.Less(t, time.Since(began), 2*r.cfg.ReadTimeout)

			must(query(t.Context(), r.driver, r.n, "test", func(m *machine) (object, error) { return m.Optional(m.Root + "Gone") }))
			sensors := must(r.Sensors(bmc.Insist(t.Context()), r.n))
			assert.Equal(t, found, must(r.runInspection(t.Context())))
			assert.Equal(t, hung, r.bmc.Stats().Hung)

			require.NoError(t, r.bmc.SetFault(""))
			r.driver = newDriver(t)
			assert.Equal(t, must(r.runInspection(t.Context())), found)
			assert.Equal(t, must(r.Sensors(t.Context(), r.n)), sensors)
		})
	}
}

func TestACancelledInspectionEndsAtOnce(t *testing.T) {
	for _, fault := range []simredfish.Fault{"", simredfish.OneAtATime} {
		for after, ended := answerTime/2, false; !ended; after += answerTime {
			withSlowRig(t, "lenovo", fault, "auto", func(t *testing.T, r *rig) {
				ctx, cancel := context.WithCancel(t.Context())
				defer time.AfterFunc(after, cancel).Stop()
				began := time.Now()
				_, err := r.runInspection(ctx)
				if ended = ctx.Err() == nil; ended {
					return
				}
				require.ErrorIs(t, err, context.Canceled, "a part of the inventory is no result")
				require.Equal(t, after, time.Since(began))

				var took time.Duration
				asked := pathsOf(r.bmc, func() { took = r.switchOff(); time.Sleep(time.Minute) })
				own := []string{"v1", "Sessions", "Systems", path.Base(r.bmc.SystemPath()), "ComputerSystem.Reset"}
				assert.Empty(t, slices.DeleteFunc(asked, func(p string) bool { return slices.Contains(own, path.Base(p)) }))
				assert.Less(t, took, 2*promptly+defaultPause/3)
				assert.Zero(t, r.bmc.Stats().RefusedLogins)
			})
		}
	}
}

func TestCancelledSensorsFreeTheirPlaces(t *testing.T) {
	withSlowRig(t, "dell", simredfish.SensorsHang, "auto", func(t *testing.T, r *rig) {
		ctx, cancel := context.WithCancel(t.Context())
		result := r.beginSensors(ctx)
		cancel()
		began := time.Now()
		_, _ = result()
		assert.Zero(t, time.Since(began))

		r.beginSensors(t.Context())
		assert.Equal(t, 4, r.bmc.Stats().Hung)
	})
}

func TestAnOccupiedBMCDoesNotHideAFirmwareWrite(t *testing.T) { // P12
	withSlowRig(t, "dell", simredfish.SaysOneAtATime, "auto", func(t *testing.T, r *rig) {
		ctx := r.readUnderLook()
		r.slowSensors()
		result := r.beginSensors(t.Context())
		assert.Equal(t, node.WriteUnreadable, r.FindWrite(bmc.RetryUntil(ctx, time.Now()), r.n).Sign)

		sensors, err := result()
		require.NoError(t, err)
		assert.Empty(t, sensors.Missing, "the reading has waited until the BMC was free")
	})
}

func TestACommandAddsNoThirdWrongPassword(t *testing.T) { // S28
	withSlowRig(t, "dell", "", "basic", func(t *testing.T, r *rig) {
		h, polled := r.handle(), make(sink, 1)
		require.NoError(t, poll(h).err)
		time.Sleep(time.Minute)
		r.host.SetPassword("changed")
		r.host.SetLatency(time.Second)
		h.Poll(polled)
		go func() { _, _ = r.Examine(t.Context(), r.n) }()
		time.Sleep(answerTime)

		began := time.Now()
		var early atomic.Int32
		r.bmc.SetMishaps(func(string, string) simredfish.Mishap {
			if time.Since(began) < time.Second/2 {
				early.Add(1)
			}
			return ""
		})
		require.Error(t, r.SetPower(t.Context(), r.n, bmc.Off, permit))
		assert.Zero(t, early.Load())
	})
}
