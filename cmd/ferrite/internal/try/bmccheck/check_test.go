// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi"
	"ferrite/cmd/ferrite/internal/try/readonly"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func TestACheckOnlyReadsAndLogsOut(t *testing.T) {
	for _, vendor := range simredfish.Vendors() {
		onFakeClock(t, vendor, func(t *testing.T) {
			m := simulate(t, vendor, sim.Hardware{})
			for _, p := range m.check(t) {
				assert.True(t, p.Usable, p.Driver)
				for _, feature := range []string{"power state", "identity", "boot device", "sensors", "health", "event log", "firmware"} {
					assert.Equal(t, Works, find(t, p, feature).Result, "%s: %+v", p.Driver, find(t, p, feature))
				}
				for _, feature := range []string{"power control", "boot control"} {
					assert.Equal(t, NotTried, find(t, p, feature).Result, "%s: %s", p.Driver, feature)
				}
			}
			stats := m.web.Stats()
			assert.Zero(t, stats.Mutations, "%v", stats.Log)
			assert.Equal(t, 1, stats.Logins)
			assert.Equal(t, 1, stats.MostInFlight)
			assert.Zero(t, stats.Sessions+m.ipmi.Sessions(), "sessions that are left")
		})
	}
}

type permit struct{}

func (permit) OK(context.Context) error { return nil }
func (permit) Live() bool               { return true }

// The drivers get a valid permit here, so only the filter stands between them and the machine (B1).
func TestTheFilterStopsEveryChangeOfTheDrivers(t *testing.T) {
	for _, driver := range []string{Redfish, IPMI} {
		onFakeClock(t, driver, func(t *testing.T) {
			m := simulate(t, "dell", sim.Hardware{})
			s, err := open(driver, m.Options)
			require.NoError(t, err)
			ctx, n, p := t.Context(), s.node, permit{}
			defer s.close(ctx)
			events := m.ipmi.Events()
			step := func(kind, name string, args map[string]any) error {
				_, err := s.Steps.RunStep(ctx, bmc.StepCall{Node: n, Permit: p, Step: node.StepSpec{Interface: kind, Step: name, Args: args, Kept: true}})
				return err
			}
			changes := map[string]error{
				"off":       s.Power.SetPower(ctx, n, bmc.Off, p),
				"reset":     s.Power.SetPower(ctx, n, bmc.Reset, p),
				"boot":      bmctest.ErrorOf(s.Boot.SetBootDevice(ctx, n, "pxe", false, p)),
				"clear log": s.Events.ClearEvents(ctx, n, p),
				"restart":   s.Restarter.ResetBMC(ctx, n, true, p),
				"light":     s.Light.Identify(ctx, n, -1, p),
			}
			if driver == Redfish {
				changes["media"] = s.Media.AttachMedia(ctx, n, node.MediaCD, "http://127.0.0.1/a.iso", p)
				changes["bios"] = step("bios", "factory_reset", nil)
				changes["flash"] = step("management", "flash_image", map[string]any{"url": "http://127.0.0.1/bios-2.1.bin"})
			} else {
				_, changes["raw"] = s.Raw.SendRaw(ctx, n, []byte{0x00, 0x02, 0x00}, p)
			}
			for name, err := range changes {
				require.ErrorContains(t, err, readonly.ErrNotReading.Error(), name)
			}
			assert.Zero(t, m.web.Stats().Mutations, "%v", m.web.Stats().Log)
			for _, c := range m.ipmi.Commands() {
				assert.Regexp(t, `^get |session`, c.Name)
			}
			assert.True(t, m.ipmi.Power())
			assert.Equal(t, events, m.ipmi.Events())
		})
	}
}

func TestTheFilterStopsAConsole(t *testing.T) {
	onFakeClock(t, "ipmi", func(t *testing.T) {
		m := simulate(t, "dell", sim.Hardware{})
		cfg := ipmi.Defaults()
		cfg.Listen = m.Listen
		cfg.Intercept = readonly.IPMI
		client, err := ipmi.New(cfg)
		require.NoError(t, err)
		defer client.Close(t.Context())
		_, err = client.ConsoleDriver().Serial.OpenLine(t.Context(), &node.Node{DriverInfo: m.DriverInfo}, permit{}, nil, true)
		require.ErrorIs(t, err, readonly.ErrNotReading)
		assert.Zero(t, m.fleet.Stats().PacketsIn)
	})
}

func TestAWrongPasswordIsTriedOnce(t *testing.T) {
	for _, vendor := range simredfish.Vendors() {
		onFakeClock(t, vendor, func(t *testing.T) {
			m := simulate(t, vendor, sim.Hardware{})
			m.ipmi.SetPassword("another")
			m.DriverInfo["redfish_password"] = "wrong"
			for _, p := range m.check(t) {
				require.Len(t, p.Findings, 1)
				assert.Equal(t, Failed, p.Findings[0].Result)
				assert.Contains(t, p.Findings[0].Problems[0], "refused the login")
				assert.NotContains(t, p.Findings[0].Problems[0], "tried again at")
				assert.False(t, p.Usable)
			}
			assert.Equal(t, 1, m.web.Stats().RefusedLogins)
		})
	}
	for _, mishap := range []simredfish.Mishap{simredfish.ServerError, simredfish.NotReady, simredfish.HangsUp, simredfish.NeverAnswers} {
		onFakeClock(t, "a login that fails with "+string(mishap), func(t *testing.T) {
			m := simulate(t, "dell", sim.Hardware{})
			var afterRoot atomic.Int32
			m.web.SetMishaps(func(_, path string) simredfish.Mishap {
				if strings.TrimSuffix(path, "/") == "/redfish/v1" {
					return ""
				}
				afterRoot.Add(1)
				return mishap
			})
			m.Drivers = []string{Redfish}
			assert.False(t, m.check(t)[0].Usable)
			assert.EqualValues(t, 1, afterRoot.Load())
		})
	}
	for _, fault := range []sim.Fault{"", sim.MuteLogin} {
		onFakeClock(t, "ipmi "+string(fault), func(t *testing.T) {
			m := simulate(t, "dell", sim.Hardware{})
			require.NoError(t, m.ipmi.SetFault(fault))
			m.Drivers, m.DriverInfo["ipmi_username"] = []string{IPMI}, "nobody"
			assert.False(t, m.check(t)[0].Usable)
			assert.EqualValues(t, 3, m.fleet.Stats().PacketsIn, "Get Channel Authentication Capabilities, Open Session and RAKP 1")
		})
	}
}

func TestACheckEndsInTime(t *testing.T) {
	onFakeClock(t, "a BMC that stops answering", func(t *testing.T) {
		m := simulate(t, "hpe", sim.Hardware{})
		m.Timeout = time.Minute
		m.Progress = func(driver, feature string, _, _ int) {
			if feature == "identity" && driver == IPMI {
				m.ipmi.SetLatency(5 * time.Second)
			} else if feature == "identity" {
				m.web.SetMishaps(func(string, string) simredfish.Mishap { return simredfish.NeverAnswers })
			}
		}
		began := time.Now()
		protocols := m.check(t)
		assert.LessOrEqual(t, time.Since(began), m.Timeout+LogoutTime)
		assert.Contains(t, find(t, protocols[0], "identity").Problems[0], "--timeout")
		assert.Equal(t, Finding{Feature: "firmware", Result: NotTried, Detail: "the check has ended before"}, find(t, protocols[0], "firmware"))
	})
	onFakeClock(t, "an interruption", func(t *testing.T) {
		m := simulate(t, "hpe", sim.Hardware{})
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		m.Drivers = []string{Redfish}
		m.Progress = func(_, feature string, _, _ int) {
			if feature == "sensors" {
				cancel()
			}
		}
		protocols, err := Run(ctx, m.Options)
		require.NoError(t, err)
		assert.Equal(t, NotTried, find(t, protocols[0], "sensors").Result)
		assert.Zero(t, m.web.Stats().Sessions)
	})
}

func TestACheckKeepsTheRateOfASubnet(t *testing.T) {
	onFakeClock(t, "ipmi", func(t *testing.T) {
		m := simulate(t, "dell", sim.Hardware{})
		m.Drivers = []string{IPMI}
		began := time.Now()
		requests, rate := float64(m.check(t)[0].Requests), ipmi.Defaults().SubnetRate
		require.Greater(t, requests, rate*1.5, "the first second's worth may come at once")
		assert.GreaterOrEqual(t, time.Since(began).Seconds(), requests/rate-1.1)
	})
}

func TestWhatCannotBeReadIsNeverReportedAsWorking(t *testing.T) {
	onFakeClock(t, "faults", func(t *testing.T) {
		m := simulate(t, "lenovo", sim.Hardware{})
		require.NoError(t, m.ipmi.SetFault(sim.LostRecord))
		require.NoError(t, m.web.SetFault(simredfish.NullPower))
		m.web.SetUpdates("none")
		m.web.SetMishaps(func(_, path string) simredfish.Mishap {
			if strings.Contains(path, "/Entries") {
				return simredfish.Forbidden
			}
			return ""
		})
		protocols := m.check(t)
		web := protocols[0]
		assert.False(t, web.Usable)
		assert.Equal(t, Failed, find(t, web, "power state").Result)
		assert.Equal(t, Works, find(t, web, "identity").Result, "the check goes on without a power state")
		assert.Contains(t, []Result{Failed, Partly}, find(t, web, "event log").Result)
		assert.Equal(t, Absent, find(t, web, "bios update").Result)
		assert.Equal(t, Partly, find(t, protocols[1], "sensors").Result)
	})
}
