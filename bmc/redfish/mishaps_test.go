// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

func stepOf(name, args string) func(*rig) (any, error) {
	return func(r *rig) (any, error) { return r.flow(name, args) }
}

func switched(a bmc.Action) func(*rig) (any, error) {
	return func(r *rig) (any, error) {
		r.host.SetPower(a != bmc.On)
		return nil, r.SetPower(r.t.Context(), r.n, a, permit)
	}
}

// everyCall has each kind of call that the driver makes.
var everyCall = map[string]func(*rig) (any, error){
	"power on": switched(bmc.On), "reset": switched(bmc.Reset),
	"boot device": func(r *rig) (any, error) {
		_, err := r.SetBootDevice(r.t.Context(), r.n, "pxe", true, permit)
		return nil, err
	},
	"boot mode":   func(r *rig) (any, error) { return nil, r.SetBootMode(r.t.Context(), r.n, "bios", permit) },
	"secure boot": func(r *rig) (any, error) { return nil, r.SetSecureBoot(r.t.Context(), r.n, true, permit) },
	"media": func(r *rig) (any, error) {
		if err := r.AttachMedia(r.t.Context(), r.n, "cdrom", "nfs://images.invalid/a.iso", permit); err != nil {
			return nil, err
		}
		return nil, r.DetachMedia(r.t.Context(), r.n, nil, permit)
	},
	"indicators": func(r *rig) (any, error) { return r.Indicators(r.t.Context(), r.n) },
	"sensors":    func(r *rig) (any, error) { return r.Sensors(r.t.Context(), r.n) },
	"versions":   func(r *rig) (any, error) { return r.FirmwareComponents(r.t.Context(), r.n) },
	"settings":   func(r *rig) (any, error) { return r.BIOSSettings(r.t.Context(), r.n) },
	"subscription": func(r *rig) (any, error) {
		_, err := r.Passthru(r.t.Context(), r.n, "create_subscription", object{"Destination": "https://events.invalid/"}, permit)
		return nil, err
	},
	"inspection": stepOf("inspect.inspect_hardware", `{}`),
	"bios":       stepOf("bios.apply_configuration", `{"settings":[{"name":"LogicalProc","value":"Disabled"}]}`),
	"raid":       stepOf("raid.apply_configuration", `{"raid_config":{"logical_disks":[{"size_gb":100,"raid_level":"1"}]}}`),
	"firmware":   stepOf("firmware.update", `{"settings":[{"component":"bios","url":"nfs://images.invalid/bios-2.1.bin"}]}`),
}

// Each request of each call fails once. If the BMC has done nothing and says so, or the request only reads, the result is
// that of a healthy BMC. Otherwise the call may fail, but what cannot be done twice is not sent again (S12).
func TestEachRequestSurvivesOneMishap(t *testing.T) {
	slow.Test(t, "it takes seconds of CPU")
	digits := regexp.MustCompile(`/\d+$`)
	changing := regexp.MustCompile(`Volume\.\d+|"last_updated":"[^"]*"`)
	for name, call := range everyCall {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			vendor := []string{"dell", "hpe", "lenovo"}[len(name)%3]
			// run returns the result, and the requests after the login, each once. The first like target meets the mishap.
			run := func(t *testing.T, target string, mishap simredfish.Mishap) (result string, requests, changes []string, err error) {
				fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry = 1, 1e4 })
				s := simtest.Redfish(t, fleet, vendor)
				d := newDriver(t, func(c *Config) { c.Pause = time.Millisecond })
				r := &rig{d, t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}
				must(r.PowerState(t.Context(), r.n))
				r.bmc.SetMishaps(func(method, path string) simredfish.Mishap {
					request := method + " " + digits.ReplaceAllString(path, "/1")
					if method != http.MethodGet && !strings.Contains(path, "Sessions") {
						changes = append(changes, request)
					}
					if slices.Contains(requests, request) {
						return ""
					}
					if requests = append(requests, request); request == target {
						return mishap
					}
					return ""
				})
				value, err := call(r)
				r.bmc.SetMishaps(nil)
				return changing.ReplaceAllString(string(must(json.Marshal(value))), ""), requests, changes, err
			}
			healthy, requests, changes, err := run(t, "", "")
			ok(t, err)
			for i, request := range slow.Sample(requests, 4) {
				harmless := []simredfish.Mishap{simredfish.Unavailable, simredfish.Unauthorized, simredfish.NotReady}
				all := append(slices.Clone(harmless), simredfish.FailsAfter, simredfish.LosesAnswer)
				reads := strings.HasPrefix(request, http.MethodGet)
				if reads { // they are many, so they take turns
					all = all[i%len(all):][:1]
				}
				for _, mishap := range all {
					t.Run(fmt.Sprint(mishap, " ", request), func(t *testing.T) {
						result, _, sent, err := run(t, request, mishap)
						if reads || slices.Contains(harmless, mishap) {
							ok(t, err)
							equal(t, "result", result, healthy)
							return
						}
						if b, _ := errors.AsType[*bmc.Error](err); err != nil && !errors.Is(err, bmc.ErrLost) && (b == nil || !b.Unknown) {
							t.Errorf("the error hides that the BMC may have acted: %v", err)
						}
						if strings.HasPrefix(request, http.MethodPost) && !strings.Contains(request, "Media") && occurrences(sent, request) > occurrences(changes, request) {
							t.Errorf("sent again: %q", sent)
						}
					})
				}
			}
		})
	}
}

func occurrences(all []string, s string) int {
	return len(all) - len(slices.DeleteFunc(slices.Clone(all), func(x string) bool { return x == s }))
}

func TestThePowerSyncFindsTheSystemOfABusyBMC(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "ami")
		delete(r.n.DriverInfo, "redfish_system_id")
		ok(t, r.bmc.SetFault(simredfish.Busy))
		h, err := r.handle(), error(nil)
		for range 5 {
			if err = poll(h).err; err == nil {
				break
			}
			time.Sleep(time.Minute)
		}
		ok(t, err)
	})
}

func TestAnErrorHasNoQueryThatWouldBeMasked(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "dell")
		h := r.handle()
		ok(t, poll(h).err)
		r.bmc.SetMishaps(func(string, string) simredfish.Mishap { return simredfish.Unavailable })
		err := poll(h).err
		says(t, err, r.bmc.SystemPath())
		equal(t, "the masked text", node.MaskURLs(err.Error()), err.Error())
	})
}
