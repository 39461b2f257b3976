// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

const whileOff = "GracefulShutdown image On"

// shutDownFirst is images, with that wish for each of them.
func shutDownFirst(entries ...string) string {
	return strings.ReplaceAll(images(entries...), `"url"`, `"shut_down_first":true,"url"`)
}

// ended checks the end of a service, after which the tenant's machine must run.
func (w *updateWalk) ended(state node.State, commands string) {
	w.t.Helper()
	sent := strings.Join(slices.Compact(strings.Fields(w.commands())), " ") // a command that is refused is repeated
	equal(w.t, "state, guard, power, commands", []any{w.n.ProvisionState, w.n.BMCBusy(), w.host.Power(), sent}, []any{state, "", true, commands})
	if state == node.Active {
		equal(w.t, "the recorded power", w.n.PowerState, node.PowerOn)
	}
}

func TestAnUpdateWaitsForAWriteWhileItsMachineIsOff(t *testing.T) { // S12, S17
	slow.Costly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		fault                  simredfish.Fault
		args, commands, reason string
	}{
		"on is refused":       {simredfish.WritesWhileOff, images("bios-2.1"), "image" + reboot, "switched on after the write"},
		"on is ignored":       {simredfish.WritesLate, images("bios-2.1"), "image" + reboot, "switched on after the write"},
		"it shows on":         {simredfish.WritesShowingOn, images("bios-2.1"), "image" + reboot, "switched on after the write"},
		"it needs off":        {simredfish.NeedsOff, shutDownFirst("bios-2.1"), whileOff, "switched on after the write"},
		"two images need off": {simredfish.NeedsOff, shutDownFirst("nic-23", "bios-2.1"), whileOff + " " + whileOff, "switched on after the write"},
		"off, in the boot":    {simredfish.SlowBoot, shutDownFirst("bios-2.1"), whileOff, "the machine is booting"},
		"off, without a task": {simredfish.NoTask, shutDownFirst("bios-2.1"), whileOff, "pending"},
		"it is slow to ready": {simredfish.SlowToReady, images("bmc-7", "bios-2.1"), "image" + reboot, "offered the image again"},
	} {
		for _, dies := range []death{nobodyDies, diesBefore, diesAfter} {
			walkTest(t, name+" "+string(dies), "hpe", c.fault, dies, func(t *testing.T, w *updateWalk) {
				w.update("firmware.update", c.args)
				w.ended(node.Active, c.commands)
				equal(t, "error", w.n.LastError, "")
				says(t, w.versions(), "2.1 ")
				says(t, w.reasons, c.reason)
			})
		}
	}
}

func TestAPowerOnIsNotSentIntoAWriteThatTheBMCShows(t *testing.T) {
	t.Parallel()
	walkTest(t, "hpe", "hpe", simredfish.WritesWhileOff, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", images("bios-2.1"))
		equal(t, "commands", w.commands(), "image"+reboot)
	})
}

func TestWhoDecidesThatAMachineIsShutDownFirst(t *testing.T) {
	t.Parallel()
	declined := strings.Replace(shutDownFirst("bios-2.1"), "true", "false", 1)
	for name, c := range map[string]struct {
		vendor, step, args string
		state              node.State
		commands           string
	}{
		"nobody":                {"", "firmware.update", images("bios-2.1"), node.ServiceFailed, "image"},
		"the vendor":            {"OpenBMC", "firmware.update", images("bios-2.1"), node.Active, whileOff},
		"the request overrules": {"OpenBMC", "firmware.update", declined, node.ServiceFailed, "image"},
		"the older step":        {"", "management.update_firmware", `{"firmware_images":[{"url":"nfs://h/bios-2.1.bin","shut_down_first":true}]}`, node.Active, whileOff},
	} {
		walkTest(t, name, "ami", simredfish.NeedsOff, nobodyDies, func(_ *testing.T, w *updateWalk) {
			w.bmc.SetUpdates(simredfish.UpdatesSimple)
			w.n.Properties = map[string]any{"vendor": c.vendor}
			w.update(c.step, c.args)
			w.ended(c.state, c.commands)
		})
	}
}

func TestATenantRunsAgainAfterAnUpdateThatFailsWhileOff(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for _, dies := range []death{diesBefore, diesAfter} {
		walkTest(t, "its task fails "+string(dies), "hpe", simredfish.TaskFails, dies, func(t *testing.T, w *updateWalk) {
			w.update("firmware.update", shutDownFirst("bios-2.1"))
			w.ended(node.ServiceFailed, whileOff)
			says(t, w.n.LastError, "could not be completed")
		})
		walkTest(t, "its image is refused "+string(dies), "hpe", simredfish.NeedsSystem, dies, func(t *testing.T, w *updateWalk) {
			w.update("firmware.update", shutDownFirst("bios-2.1"))
			w.ended(node.ServiceFailed, whileOff)
			says(t, w.n.LastError, "Targets is missing")
		})
	}
	walkTest(t, "a machine that was off stays so", "hpe", simredfish.NeedsSystem, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.host.SetPower(false)
		w.n.PowerState = node.PowerOff
		w.update("firmware.update", shutDownFirst("bios-2.1"))
		equal(t, "state, commands", []any{w.n.ProvisionState, w.commands()}, []any{node.ServiceFailed, "image"})
	})
	walkTest(t, "a write that never ends", "hpe", simredfish.TaskStalls, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", shutDownFirst("bios-2.1"))
		equal(t, "state, commands", []any{w.n.ProvisionState, w.commands()}, []any{node.ServiceFailed, "GracefulShutdown image"})
		says(t, w.n.LastError, "ferrite node power on")
	})
	walkTest(t, "a task that cannot be read", "hpe", simredfish.WritesWhileOff, nobodyDies, func(_ *testing.T, w *updateWalk) {
		w.meddle = func(w *updateWalk) {
			unreadable := times(10000, simredfish.Unavailable, func(_, path string) bool { return strings.Contains(path, "/Tasks/") })
			if w.effects[0].Step.Args[argOff] == true {
				w.bmc.SetMishaps(unreadable)
			} else {
				w.bmc.SetMishaps(nil)
			}
		}
		w.update("firmware.update", images("bios-2.1"))
		w.ended(node.Active, "image"+reboot)
	})
}

func TestNeitherAnAbortNorAMaintenanceLeavesAMachineOff(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		fault    simredfish.Fault
		args     string
		message  node.Msg
		commands string
	}{
		"an abort in the write":      {simredfish.WritesWhileOff, images("bios-2.1"), node.SetProvision{Verb: "abort"}, "image" + reboot},
		"an abort for a busy BMC":    {simredfish.SlowToReady, strings.Replace(images("bmc-7", "bios-2.1"), `"bios",`, `"bios","shut_down_first":true,`, 1), node.SetProvision{Verb: "abort"}, "image " + whileOff},
		"a maintenance in the write": {simredfish.WritesWhileOff, images("bios-2.1"), node.SetMaintenance{On: true}, "image" + reboot},
	} {
		walkTest(t, name, "hpe", c.fault, nobodyDies, func(t *testing.T, w *updateWalk) {
			w.meddle = func(w *updateWalk) {
				if w.n.Paused != nil && !w.host.Power() {
					ok(t, w.tell(c.message))
					w.meddle = nil
				}
			}
			w.update("firmware.update", c.args)
			sent := strings.Join(slices.Compact(strings.Fields(w.commands())), " ")
			equal(t, "power, commands", []any{w.host.Power(), sent}, []any{true, c.commands})
		})
	}
}

func TestAMachineIsNotShutDownDuringSomebodyElsesUpdate(t *testing.T) { // S17
	t.Parallel()
	walkTest(t, "hpe", "hpe", simredfish.StuckTask, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", shutDownFirst("bios-2.1"))
		w.ended(node.ServiceFailed, "")
		says(t, w.n.LastError, "the BMC may be writing")
	})
}

// Below cluster version 3, the releases have stored one step that reboots the machine.
func TestAStoredUpdateInTheOldOrderIsFinished(t *testing.T) {
	t.Parallel()
	storedByARelease := func(w *updateWalk) {
		w.n.DisablePowerOff = true // such a node still gets that step
		w.meddle = func(w *updateWalk) {
			if w.n.Paused != nil {
				says(w.t, w.n.Paused.Steps[1].Name(), "power.reboot")
				w.n.DisablePowerOff, w.n.Paused.StaysOn = false, false
				w.meddle = nil
			}
		}
	}
	walkTest(t, "with takeovers", "hpe", simredfish.SlowBoot, diesBefore, func(_ *testing.T, w *updateWalk) {
		storedByARelease(w)
		w.update("firmware.update", images("bios-2.1"))
		w.ended(node.Active, "image"+reboot)
	})
	walkTest(t, "a refused cut gives no wrong advice", "hpe", simredfish.WritesShowingOn, nobodyDies, func(t *testing.T, w *updateWalk) {
		storedByARelease(w)
		w.update("firmware.update", images("bios-2.1"))
		says(t, w.n.LastError, "must not be interrupted")
	})
}

func TestTheWaitForABusyBMC(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	walkTest(t, "spans two requests", "hpe", simredfish.SlowToReady, diesAfter, func(_ *testing.T, w *updateWalk) {
		w.update("firmware.update", images("bmc-7"))
		w.update("firmware.update", images("bios-2.1"))
		w.ended(node.Active, "image"+reboot)
	})
	walkTest(t, "ends", "hpe", simredfish.SlowToReady, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.cfg.TaskTimeout = 3 * time.Minute
		w.update("firmware.update", images("bmc-7", "bios-2.1"))
		w.ended(node.ServiceFailed, "image")
		says(t, w.n.LastError, "503")
	})
}

func TestAWaitShowsItsPresentReason(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	walkTest(t, "an old task", "hpe", simredfish.StuckTask, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", images("bios-2.1"))
		says(t, w.reasons, "/Tasks/old is Running")
		says(t, w.reasons, "remove it on the BMC")
	})
	walkTest(t, "a lost password", "hpe", simredfish.LosesPassword, diesAfter, func(t *testing.T, w *updateWalk) {
		patch := func(key, value string) error {
			want := w.n.Clone()
			want.DriverInfo = node.With(want.DriverInfo, key, value)
			return w.tell(node.UpdateNode{Base: w.n.Outer, Changed: []string{"driver_info"}, Want: want})
		}
		w.meddle = func(w *updateWalk) {
			if w.n.LastError == "" {
				return
			}
			task, _ := w.n.BMCTask()
			says(t, w.n.LastError, "--bmc-password-file")
			says(t, task.State, "refused the login")
			says(t, patch("deploy_kernel", "http://h/k"), "state transition")
			ok(t, patch("redfish_password", simredfish.FactoryPassword))
			w.meddle = nil
		}
		w.update("firmware.update", images("bmc-7"))
		w.ended(node.Active, "image")
		equal(t, "error", w.n.LastError, "")
		says(t, w.reasons, "the BMC refuses the login")
	})
}

func TestAnImageSaysWhatItIsFor(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for _, c := range []struct {
		fault          simredfish.Fault
		vendor, images string
	}{
		{simredfish.ListsTargets, "", "bmc-7 bios-2.1"},
		{simredfish.NamesComponent, "", "bmc-7 bios-2.1"},
		{simredfish.NeedsSystem, "Sushy Emulator", "bios-2.1"},
	} {
		walkTest(t, string(c.fault), "hpe", c.fault, nobodyDies, func(t *testing.T, w *updateWalk) {
			w.n.Properties = map[string]any{"vendor": c.vendor}
			w.update("firmware.update", images(strings.Fields(c.images)...))
			w.ended(node.Active, "image"+reboot)
			says(t, w.versions(), "2.1 ")
		})
	}
}

// unreachableImages is the cache of a conductor that has no route to the images.
type unreachableImages struct{ madeImages }

func (unreachableImages) OpenFirmware(context.Context, string, string) (*os.File, error) {
	return nil, errors.New("no route to host")
}

func TestASupermicroGetsTheOptionsThatKeepItsSettings(t *testing.T) {
	t.Parallel()
	walkTest(t, "by an upload", "supermicro", "", nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", uploaded("bios-2.1"))
		w.ended(node.Active, "image"+reboot)
		says(t, w.bmc.Stats().Log[0], `"PreserveNVRAM":true`)
	})
	walkTest(t, "unless only the BMC reaches the image", "supermicro", "", nobodyDies, func(t *testing.T, w *updateWalk) {
		w.cfg.Firmware = unreachableImages{}
		w.update("firmware.update", uploaded("bios-2.1"))
		w.ended(node.Active, "image"+reboot)
		says(t, w.bmc.Stats().Log[0], "SimpleUpdate")
	})
	walkTest(t, "an image with a checksum never goes unverified", "supermicro", "", nobodyDies, func(_ *testing.T, w *updateWalk) {
		w.cfg.Firmware = unreachableImages{}
		w.update("firmware.update", strings.Replace(uploaded("bios-2.1"), `"url"`, `"checksum":"`+strings.Repeat("0", 32)+`","url"`, 1))
		w.ended(node.ServiceFailed, "")
	})
}
