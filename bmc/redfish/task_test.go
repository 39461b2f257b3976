// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

const biosUpdate = `{"settings":[{"component":"bios","url":"nfs://h/bios-2.1.bin"}]}`

// flashRig has a running machine whose flash takes long enough for a wrong reboot to hit it.
func flashRig(t *testing.T, vendor string, fault simredfish.Fault, changes ...func(*Config)) *rig {
	fleet, s := simulate(t, vendor, 10)
	r := &rig{newDriver(t, changes...), t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}
	r.host.SetPower(true)
	ok(t, r.bmc.SetFault(fault))
	return r
}

// leave sends an update, and returns its task as a flow that ends at once leaves it.
func (r *rig) leave() node.BMCTask {
	r.learn(must(r.RunStep(r.t.Context(), bmc.StepCall{Node: r.n, Step: spec("firmware.update", parse(biosUpdate)), Permit: permit})).Learned)
	t, _ := r.n.BMCTask()
	return t
}

func (r *rig) watch(t *node.BMCTask) (over bool) {
	seen, _ := r.WatchTask(r.t.Context(), r.n, *t)
	*t = seen.Is
	r.learn(keep(*t))
	return seen.Over
}

func TestAPowerCutDuringAFlashDestroysTheBoard(t *testing.T) {
	t.Parallel()
	r := flashRig(t, "hpe", simredfish.TaskStalls)
	r.leave()
	r.host.SetPower(false)
	equal(t, "destroyed", r.bmc.Stats().Destroyed, true)
}

func TestAResetDuringAFlashDestroysTheBoard(t *testing.T) {
	t.Parallel()
	r := flashRig(t, "hpe", simredfish.TaskStalls)
	r.leave()
	equal(t, "accepted", r.host.Control("reset", netip.AddrPort{}), true)
	equal(t, "destroyed", r.bmc.Stats().Destroyed, true)
}

func TestAnUpdateRebootsOnlyAfterItsWorkHasEnded(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for _, fault := range []simredfish.Fault{
		simredfish.TaskToJob, simredfish.TaskLate, simredfish.TaskFlickers, simredfish.TaskInterrupted, simredfish.TaskVanishes, simredfish.WritesInBoot,
	} {
		for _, vendor := range slow.Sample([]string{"hpe", "dell"}, 2) {
			t.Run(vendor+" "+string(fault), func(t *testing.T) {
				t.Parallel()
				onFakeClock(t, func(t *testing.T) {
					r := flashRig(t, vendor, fault)
					l, err := r.flow("management.update_firmware", `{"firmware_images":[{"url":"nfs://h/bios-2.0.bin"},{"url":"nfs://h/bios-2.1.bin"}]}`)
					ok(t, err)
					equal(t, "version, destroyed", []any{l.Firmware[0].Version, r.bmc.Stats().Destroyed}, []any{"2.1", false})
				})
			})
		}
	}
}

func TestAnUpdateThatInstallsNothingFails(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for fault, want := range map[simredfish.Fault]struct {
		words string
		boots int
	}{
		simredfish.NotApplicable:  {"The image does not suit this machine.", 1},
		simredfish.MonitorRefuses: {"The image has a bad signature.", 1},
		simredfish.MonitorFails:   {"The controller has rejected the change.", 1},
		simredfish.UpdateIgnored:  {`bios had version "1.0.0", and has "1.0.0" when redfish.firmware_activation_time has passed; the BMC's last words: The request has succeeded.`, 2},
	} {
		t.Run(string(fault), func(t *testing.T) {
			t.Parallel()
			onFakeClock(t, func(t *testing.T) {
				r := flashRig(t, "hpe", fault)
				r.fails("firmware.update", biosUpdate, want.words)
				equal(t, "boots", r.host.Condition().Boots, want.boots)
			})
		})
	}
}

func TestAnUpdateToTheInstalledVersionSucceedsIfTheBMCSaysSo(t *testing.T) {
	t.Parallel()
	_, err := newRig(t, "ami").flow("firmware.update", `{"settings":[{"component":"bmc","url":"nfs://h/bmc-13.06.10.bin"}]}`) // without Targets
	ok(t, err)
}

func TestAFailedJobFailsItsUpdate(t *testing.T) {
	t.Parallel()
	r := flashRig(t, "hpe", simredfish.TaskToJob)
	r.fails("firmware.update", `{"settings":[{"component":"bios","url":"http://127.0.0.1:1/bios.bin"}]}`, "(Exception, task /redfish/v1/JobService/Jobs/")
}

func TestAMonitorsErrorCountsAfterTheMonitorHasGone(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		r := flashRig(t, "hpe", simredfish.MonitorFails)
		r.fails("raid.apply_configuration", `{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}`, "The BMC's task has failed. Error: HTTP GET")
	})
}

func TestATaskThatItsBMCHasAbandonedMayStillWrite(t *testing.T) {
	t.Parallel()
	r := flashRig(t, "hpe", simredfish.TaskAbandoned, func(c *Config) { c.Pause = time.Second })
	task := r.leave()
	equal(t, "over", r.watch(&task), false)
	equal(t, "state", task.State, "Cancelled")
	task.Since = task.Since.Add(-time.Hour)
	equal(t, "over an hour later", r.watch(&task), false)
	equal(t, "staged", task.Staged, true)
	task.Booted = task.Since
	equal(t, "over an hour after a boot", r.watch(&task), true)
}

func TestASpentMonitorDoesNotFailAnUpdateThatHasEnded(t *testing.T) {
	t.Parallel()
	r := newRig(t, "hpe")
	const monitor = "/redfish/v1/TaskService/TaskMonitors/1"
	r.bmc.SetMishaps(func(_, path string) simredfish.Mishap {
		return map[string]simredfish.Mishap{monitor: simredfish.ServerError}[path]
	})
	task := node.BMCTask{Step: "firmware.update", Path: monitor, Seen: true, Ended: true}
	equal(t, "over", r.watch(&task), true)
	equal(t, "failure", task.Failure, "")
}

func TestATaskThatWasNeverSeenHasNotVanished(t *testing.T) {
	t.Parallel()
	r := newRig(t, "hpe")
	task := node.BMCTask{Step: "firmware.update", Path: "/redfish/v1/TaskService/Tasks/9", State: "not found", Since: time.Now().Add(-24 * time.Hour), Component: "bios", Before: "1.0.0"}
	equal(t, "over", r.watch(&task), false)
	task.Before = "0.9"
	equal(t, "over with a new version", r.watch(&task), true)
}

func TestATaskThatHasVanishedMayStillWrite(t *testing.T) {
	t.Parallel()
	r := flashRig(t, "hpe", "", func(c *Config) { c.Pause = defaultPause })
	task := node.BMCTask{Step: "firmware.update", Path: "/redfish/v1/TaskService/Tasks/9", Seen: true, State: "not found", Component: "bios", Before: "1.0.0"}
	for gone, ended := range map[time.Duration]bool{2 * time.Minute: false, time.Hour: true} {
		task := task
		task.Since = time.Now().Add(-gone)
		r.watch(&task)
		equal(t, "ended, staged after "+gone.String(), []bool{task.Ended, task.Staged}, []bool{ended, ended})
	}
}

func TestSettingsThatStayPendingAfterABootDoNotGuardForEver(t *testing.T) {
	t.Parallel()
	r := flashRig(t, "lenovo", "", func(c *Config) { c.Pause = defaultPause })
	apply := spec("bios.apply_configuration", parse(`{"settings":[{"name":"AssetTag","value":"t7"}]}`))
	must(r.RunStep(t.Context(), bmc.StepCall{Node: r.n, Step: apply, Permit: permit}))
	task := node.BMCTask{Step: "bios.apply_configuration", Booted: time.Now()}
	equal(t, "over during the boot", r.watch(&task), false)
	task.Booted = task.Booted.Add(-time.Hour)
	equal(t, "over an hour later", r.watch(&task), true)
}

func TestAStagedImageKeepsTheGuardUntilItIsWritten(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		for vendor, fault := range map[string]simredfish.Fault{"dell": "", "hpe": simredfish.WritesInBoot} {
			r := flashRig(t, vendor, fault)
			task := r.leave()
			testwait.Until(t, "staging", func() bool { equal(t, "over", r.watch(&task), false); return task.Staged })
			ok(t, r.bmc.SetFault(simredfish.TaskStalls))
			ok(t, r.SetPower(t.Context(), r.n, bmc.Reset, permit))
			task.Booted = time.Now().Add(time.Hour) // the boot's time does not run out
			equal(t, "writing, over, staged", []bool{r.bmc.Writing(), r.watch(&task), task.Staged}, []bool{true, false, false})
			ok(t, r.bmc.SetFault(""))
			testwait.Until(t, "the end", func() bool { return r.watch(&task) })
			equal(t, "writing, destroyed", []bool{r.bmc.Writing(), r.bmc.Stats().Destroyed}, []bool{false, false})
		}
	})
}

func TestNoPowerIsCutOnAnOldLookAtAStagedTask(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		r := flashRig(t, "dell", simredfish.TaskStalls)
		task := r.leave()
		testwait.Until(t, "staging", func() bool { r.watch(&task); return task.Staged })
		r.host.SetPower(false) // the machine reboots by itself
		r.host.SetPower(true)
		for _, a := range []bmc.Action{bmc.Off, bmc.SoftOff, bmc.Reset, bmc.SoftReset} {
			equal(t, string(a)+" is refused", errors.Is(r.SetPower(t.Context(), r.n, a, permit), errWriting), true)
		}
		equal(t, "destroyed", r.bmc.Stats().Destroyed, false)
	})
}

func TestAnotherUpdateOnTheBMCHoldsTheRebootUp(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		r := flashRig(t, "hpe", "")
		task := r.leave()
		testwait.Until(t, "the end", func() bool { return !r.bmc.Writing() })
		ok(t, r.bmc.SetFault(simredfish.TaskStalls))
		r.leave()
		equal(t, "over", r.watch(&task), false)
	})
}

func TestStagedSettingsKeepTheGuardUntilTheyAreApplied(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		r := flashRig(t, "lenovo", "") // it lists a job that never ends
		apply := spec("bios.apply_configuration", parse(`{"settings":[{"name":"AssetTag","value":"t7"}]}`))
		must(r.RunStep(t.Context(), bmc.StepCall{Node: r.n, Step: apply, Permit: permit}))
		task := node.BMCTask{Step: "bios.apply_configuration"}
		testwait.Until(t, "staging", func() bool { equal(t, "over", r.watch(&task), false); return task.Staged })
		ok(t, r.SetPower(t.Context(), r.n, bmc.Reset, permit))
		testwait.Until(t, "the end", func() bool { return r.watch(&task) })
	})
}

func TestComponentNamesAreTrimmed(t *testing.T) {
	t.Parallel()
	equal(t, "name", adapterName(object{"SerialNumber": "MT2242     ", "Id": "1"}), "nic:MT2242")
	equal(t, "name without a serial number", adapterName(object{"SerialNumber": "  ", "Id": "1"}), "nic:1")
	all := must(newRig(t, "hpe").flow("firmware.update", `{"settings":[{"component":"nic:NIC.1   ","url":"nfs://h/nic-23.bin"}]}`)).Firmware
	equal(t, "flashed under its former name", all[2].Flashed, true)
}
