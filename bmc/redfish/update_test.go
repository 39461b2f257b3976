// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

const reboot = " GracefulShutdown On"

func walkTest(t *testing.T, name, vendor string, fault simredfish.Fault, dies death, test func(*testing.T, *updateWalk)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		onFakeClock(t, func(t *testing.T) {
			w := newUpdateWalk(t, vendor, dies)
			ok(t, w.bmc.SetFault(fault))
			test(t, w)
			w.checkGuard()
		})
	})
}

// Each update ends with its version and exactly the resets that it needs, and destroys no board, whenever its owner dies.
func TestAnUpdateDoesWhatItsBMCAsksOnce(t *testing.T) { // S12, S17
	slow.Costly(t)
	t.Parallel()
	for _, c := range slow.Sample([]struct {
		vendor   string
		fault    simredfish.Fault
		images   string
		commands string
	}{
		{"hpe", simredfish.SlowBoot, "bios-2.1", "image" + reboot},
		{"lenovo", simredfish.SlowBoot, "bios-2.1=2.1 nic-23", "image image" + reboot},
		{"lenovo", simredfish.SilentBoot, "bios-2.1", "image" + reboot},
		{"dell", simredfish.AsksReboot, "nic-23", "image" + reboot},
		{"dell", simredfish.AsksReboot, "bmc-7 bios-2.1", "image" + reboot + " image" + reboot},
		{"lenovo", simredfish.AsksRestart, "bmc-7=7", "image bmc:GracefulRestart"},
		{"hpe", simredfish.NoTask, "bios-2.1 nic-23", "image image" + reboot},
		{"hpe", simredfish.NoTask, "bmc-7", "image"},
		{"dell", simredfish.SlowDownload, "bios-2.1", "image" + reboot},
		{"dell", "", "bmc-7=7 bios-2.1=2.1 nic-23=23", "image image image" + reboot},
		{"hpe", simredfish.WritesInBoot, "bios-2.1 nic-23", "image" + reboot + " image" + reboot},
		{"hpe", simredfish.OneImage, "bios-2.1 nic-23", "image image" + reboot + " image" + reboot},
		{"hpe", "", "bios-2.0 bios-2.1", "image" + reboot + " image" + reboot},
		{"hpe", "", "bios-1.0.0=1.0.0 nic-23=23", "image" + reboot},
		{"hpe", "", "bios-1.0.0=1.0.0", ""},
		{"hpe", simredfish.SlowShutdown, "bios-2.1", "image" + reboot},
		{"hpe", simredfish.NoShutdown, "bios-2.1", "image GracefulShutdown ForceOff On"},
	}, 4) {
		for _, dies := range []death{diesBefore, diesAfter} {
			name := strings.Join([]string{c.vendor, string(c.fault), c.images, string(dies)}, " ")
			walkTest(t, name, c.vendor, c.fault, dies, func(t *testing.T, w *updateWalk) {
				entries := strings.Fields(c.images)
				w.update("firmware.update", images(entries...))
				equal(t, "state, error, guard", []any{w.n.ProvisionState, w.n.LastError, w.n.BMCBusy()}, []any{node.Active, "", ""})
				equal(t, "commands", w.commands(), c.commands)
				_, version, _ := strings.Cut(strings.Split(entries[len(entries)-1], "=")[0], "-")
				equal(t, "the last version runs", slices.Contains(strings.Fields(w.versions()), version), true)
			})
		}
	}
}

func TestAnImageWithoutAComponentGetsItsResetsToo(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for fault, c := range map[simredfish.Fault][2]string{
		simredfish.SlowBoot:    {"nic-23", "image" + reboot},
		simredfish.AsksRestart: {"bmc-7", "image" + reboot + " bmc:GracefulRestart"},
	} {
		walkTest(t, string(fault), "lenovo", fault, diesAfter, func(t *testing.T, w *updateWalk) {
			w.update("management.update_firmware", `{"firmware_images":[{"url":"nfs://h/`+c[0]+`.bin"}]}`)
			equal(t, "state, commands", []any{w.n.ProvisionState, w.commands()}, []any{node.Active, c[1]})
		})
	}
}

func TestAResetThatThePlanLacksIsLeftToTheOperator(t *testing.T) {
	t.Parallel()
	walkTest(t, "a reboot for the BMC", "dell", simredfish.AsksReboot, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", images("bmc-7"))
		says(t, w.n.LastError, "asks for a reboot of the machine, which the plan of a BMC update does not allow")
		equal(t, "commands", w.commands(), "image")
		w.reboot()
		w.watchFor(2 * time.Minute)
		equal(t, "guard", w.n.BMCBusy(), "")
	})
	walkTest(t, "the chassis", "dell", simredfish.AsksDrain, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", images("nic-23"))
		says(t, w.n.LastError, "asks for PowerCycle at /redfish/v1/Chassis/System.Embedded.1/Actions/Chassis.Reset, which Ferrite never does")
		equal(t, "commands", w.commands(), "image")
	})
}

func TestAnotherVersionThanTheWantedOneFailsTheUpdate(t *testing.T) {
	t.Parallel()
	walkTest(t, "the first of two", "dell", "", nobodyDies, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", images("bios-2.1=2.2", "nic-23=23"))
		says(t, w.n.LastError, `bios has version "2.1" after the update, and "2.2" was wanted`)
		equal(t, "guard", w.n.BMCBusy(), "")
	})
}

func TestAnImageForSeveralComponentsIsSentOnce(t *testing.T) {
	t.Parallel()
	bundle := func(nic string) string {
		return `{"settings":[{"component":"bios","url":"nfs://h/all-3.0.bin","version":"3.0"},{"component":"nic:NIC.1","url":"nfs://h/all-3.0.bin","version":"` + nic + `"}]}`
	}
	walkTest(t, "it has firmware for both", "hpe", "", diesAfter, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", bundle("3.0"))
		equal(t, "state, error, commands", []any{w.n.ProvisionState, w.n.LastError, w.commands()}, []any{node.Active, "", "image" + reboot})
	})
	walkTest(t, "it leaves one at another version", "hpe", "", diesAfter, func(t *testing.T, w *updateWalk) {
		w.update("firmware.update", bundle("4.0"))
		says(t, w.n.LastError, `nic:NIC.1 has version "3.0", and "4.0" was wanted`)
		equal(t, "guard, commands", []any{w.n.BMCBusy(), w.commands()}, []any{"", "image" + reboot})
	})
}

func TestTheRestartOfABMCIsNeverSentTwice(t *testing.T) { // S12
	t.Parallel()
	walkTest(t, "its answer is lost", "lenovo", simredfish.AsksRestart, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.bmc.SetMishaps(times(1, simredfish.LosesAnswer, func(method, path string) bool {
			return method == http.MethodPost && strings.Contains(path, "Manager.Reset")
		}))
		w.update("firmware.update", images("bmc-7"))
		equal(t, "state, commands", []any{w.n.ProvisionState, w.commands()}, []any{node.Active, "image bmc:GracefulRestart"})
	})
	walkTest(t, "its owner dies before it", "lenovo", simredfish.AsksRestart, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.meddle = func(w *updateWalk) {
			if e := w.effects[0]; e.Step.Step == "restart_bmc" && !e.Again {
				w.takeOver()
			}
		}
		w.update("firmware.update", images("bmc-7"))
		says(t, w.n.LastError, "ferrite node bmc-reset")
		ok(t, w.tell(node.CallVendor{Method: node.VerbResetBMC, Cold: true}))
		w.run()
		equal(t, "commands", w.commands(), "image bmc:ForceRestart")
		says(t, w.versions(), " 7 ")
	})
}

// An abort at any call ends the flow soon. What is staged by then stays guarded through the boot that writes it.
func TestAnAbortedUpdateEndsAndStaysGuarded(t *testing.T) { // S17
	slow.Costly(t)
	t.Parallel()
	for _, fault := range []simredfish.Fault{simredfish.AsksReboot, simredfish.SlowBoot, simredfish.SlowDownload} {
		for before := range 2 {
			walkTest(t, string(fault)+strings.Repeat(" later", before), "dell", fault, nobodyDies, func(t *testing.T, w *updateWalk) {
				began := time.Now()
				w.meddle = func(w *updateWalk) {
					if w.n.Paused != nil && strings.Count(w.commands(), "image") > before {
						ok(t, w.tell(node.SetProvision{Verb: "abort"}))
						w.meddle = nil
					}
				}
				w.update("firmware.update", images("bios-2.1", "nic-23"))
				says(t, w.n.LastError, "Service was aborted")
				equal(t, "commands", w.commands(), "image"+strings.Repeat(" image", before))
				equal(t, "it has ended within five minutes", time.Since(began) < 5*time.Minute, true)
				w.watchFor(2 * time.Minute)
				says(t, w.n.BMCBusy(), "for the next boot")
				w.reboot()
				w.watchFor(time.Hour)
				equal(t, "guard", w.n.BMCBusy(), "")
				says(t, w.versions(), "2.1 ")
			})
		}
	}
}

func TestAFailedImageLeavesTheGuardOfAnEarlierOne(t *testing.T) { // S17
	t.Parallel()
	walkTest(t, "hpe", "hpe", simredfish.SlowBoot, nobodyDies, func(t *testing.T, w *updateWalk) {
		w.meddle = func(w *updateWalk) {
			if w.effects[0].Step.Step == "flash_image" {
				ok(t, w.bmc.SetFault(simredfish.NotApplicable))
			}
		}
		w.update("firmware.update", images("bios-2.1", "nic-23"))
		says(t, w.n.LastError, "does not suit this machine")
		ok(t, w.bmc.SetFault(simredfish.SlowBoot))
		w.watchFor(2 * time.Minute)
		w.reboot()
		w.watchFor(time.Hour)
		equal(t, "guard, writing", []any{w.n.BMCBusy(), w.bmc.Writing()}, []any{"", false})
	})
}

func TestAnUpdateThatAReleaseHasBegunIsFinishedByTheseRules(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	releases := map[string]func(*updateWalk){
		"0.3.0": func(w *updateWalk) { // it has fewer keys in the task
			task, _ := w.n.BMCTask()
			w.learn(keep(node.BMCTask{Step: task.Step, Path: task.Path, Component: task.Component, Before: task.Before}))
		},
		"0.4.0": func(w *updateWalk) {
			for _, st := range w.n.Paused.Steps {
				if st.Step == "await_task" || st.Step == "await_version" {
					st.Args["needs_update_rules"] = true
				}
			}
		},
	}
	for release, rewrite := range releases {
		for fault, c := range map[simredfish.Fault][2]string{
			simredfish.SlowBoot:    {"bios-2.1", "image" + reboot},
			simredfish.AsksReboot:  {"nic-23", "image" + reboot},
			simredfish.AsksRestart: {"bmc-7", "image bmc:GracefulRestart"},
		} {
			walkTest(t, release+" "+string(fault), "lenovo", fault, nobodyDies, func(t *testing.T, w *updateWalk) {
				w.meddle = func(w *updateWalk) {
					if p := w.n.Paused; p != nil {
						p.Steps[0].Args["needs_newer_conductor"] = true
						rewrite(w)
						w.meddle = nil
						w.takeOver()
					}
				}
				w.update("firmware.update", images(c[0]))
				equal(t, "state, commands", []any{w.n.ProvisionState, w.commands()}, []any{node.Active, c[1]})
			})
		}
	}
}

func uploaded(entries ...string) string {
	return strings.ReplaceAll(images(entries...), "nfs:", "http:")
}

func TestAnUploadedImageIsFollowedInTheSameWay(t *testing.T) { // S12, S17
	slow.Costly(t)
	t.Parallel()
	for _, c := range []struct {
		updates          simredfish.Updates
		fault            simredfish.Fault
		images, commands string
	}{
		{simredfish.UpdatesPush, simredfish.SlowBoot, "bios-2.1=2.1 nic-23=23", "image image" + reboot},
		{simredfish.UpdatesRaw, simredfish.AsksRestart, "bmc-7=7", "image bmc:GracefulRestart"},
	} {
		for _, dies := range []death{diesBefore, diesAfter} {
			walkTest(t, string(c.updates)+" "+string(dies), "lenovo", c.fault, dies, func(t *testing.T, w *updateWalk) {
				w.bmc.SetUpdates(c.updates)
				w.update("firmware.update", uploaded(strings.Fields(c.images)...))
				equal(t, "state, error, commands", []any{w.n.ProvisionState, w.n.LastError, w.commands()}, []any{node.Active, "", c.commands})
			})
		}
	}
}

// The owner dies when the BMC has taken the second image. Nothing is sent again, and both images are guarded through their boot.
func TestAnImageWhoseOwnerDiesIsHeldAndGuarded(t *testing.T) { // S12, S17
	slow.Costly(t)
	t.Parallel()
	for _, updates := range []simredfish.Updates{simredfish.UpdatesBoth, simredfish.UpdatesPush} {
		walkTest(t, "way "+string(updates), "lenovo", simredfish.SlowBoot, nobodyDies, func(t *testing.T, w *updateWalk) {
			w.bmc.SetUpdates(updates)
			w.meddle = func(w *updateWalk) {
				if e := w.effects[0]; e.Step.Step == "flash_image" && w.commands() == "image" {
					w.perform(e)
					w.takeOver()
				}
			}
			entries := map[bool]func(...string) string{true: images, false: uploaded}[updates == simredfish.UpdatesBoth]
			w.update("firmware.update", entries("bios-2.1", "nic-23"))
			equal(t, "state, commands", []any{w.n.ProvisionState, w.commands()}, []any{node.ServiceHold, "image image"})
			w.watchFor(3 * time.Minute)
			says(t, w.n.BMCBusy(), "for the next boot")
			w.reboot()
			w.watchFor(time.Hour)
			equal(t, "guard, versions", []string{w.n.BMCBusy(), w.versions()}, []string{"", "2.1 8.40 23"})
		})
	}
}

func TestAVersionNeedsAComponent(t *testing.T) {
	_, err := readImage(object{"url": "nfs://h/bios-2.1.bin", "version": "2.1"}, sourceHTTP)
	says(t, err, "has a version but no component")
}
