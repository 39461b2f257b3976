// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

// impatient shortens the wait for a change that will never show.
func impatient(c *Config) { c.Retry = 100 * time.Millisecond }

func faulty(t *testing.T, vendor string, f simredfish.Fault, changes ...func(*Config)) *rig {
	r := newRig(t, vendor, changes...)
	ok(t, r.bmc.SetFault(f))
	return r
}

func (r *rig) sent() string { return strings.Join(r.bmc.Stats().Log, "\n") }

func TestAMachineThatShutsDownIsNotOff(t *testing.T) {
	t.Parallel()
	r, ctx := faulty(t, "hpe", simredfish.HungShutdown), t.Context()
	r.host.SetPower(true)
	for range 2 {
		ok(t, r.SetPower(ctx, r.n, bmc.SoftOff, permit))
	}
	equal(t, "state", must(r.PowerState(ctx, r.n)), node.PoweringOff)
	equal(t, "reading of the power sync", poll(r.handle()), reading{state: node.PowerOn})
	b, _ := errors.AsType[*bmc.Error](r.SetPower(ctx, r.n, bmc.On, permit))
	equal(t, "power on is put off, requests", []any{b != nil && b.Later, r.bmc.Stats().Mutations}, []any{true, 1})
	ok(t, r.SetPower(ctx, r.n, bmc.Off, permit))
	equal(t, "state", must(r.PowerState(ctx, r.n)), node.PowerOff)
}

func TestARefusedForceOffIsNotDoneWhileTheMachineShutsDown(t *testing.T) {
	t.Parallel()
	_, err := newSample(t, "hpe").run(edit("Systems/1", `{"PowerState":"PoweringOff"}`), refusing(refusalSample{Status: http.StatusConflict}), switching(bmc.Off))
	says(t, err, "code 409")
}

func TestAFailedTaskFailsRestartAndNMI(t *testing.T) {
	t.Parallel()
	r := faulty(t, "hpe", simredfish.AsyncFails)
	r.host.SetPower(true)
	for _, a := range []bmc.Action{bmc.Reset, bmc.NMI} {
		says(t, r.SetPower(t.Context(), r.n, a, permit), "The job could not be completed.")
	}
}

// changes are the requests that must be in force when they return. Each checks that on the machine, or by a reading of its own.
var changes = map[string]func(ctx context.Context, r *rig) (inForce bool, err error){
	"insert": func(ctx context.Context, r *rig) (bool, error) {
		err := r.AttachMedia(ctx, r.n, node.MediaCD, "nfs://h/new.iso", permit)
		return r.host.CD() == "nfs://h/new.iso", err
	},
	"replace": func(ctx context.Context, r *rig) (bool, error) {
		r.host.SetCD("nfs://h/old.iso")
		err := r.AttachMedia(ctx, r.n, node.MediaCD, "nfs://h/new.iso", permit)
		return r.host.CD() == "nfs://h/new.iso", err
	},
	"eject": func(ctx context.Context, r *rig) (bool, error) {
		r.host.SetCD("nfs://h/old.iso")
		err := r.DetachMedia(ctx, r.n, nil, permit)
		return r.host.CD() == "", err
	},
	"boot device": func(ctx context.Context, r *rig) (bool, error) {
		_, err := r.SetBootDevice(ctx, r.n, "pxe", true, permit)
		device, _ := r.host.BootDevice()
		return device == "pxe", err
	},
	"Dell's virtual CD": func(ctx context.Context, r *rig) (bool, error) {
		r.n.Interfaces = map[string]string{"boot": "idrac-redfish-virtual-media"}
		_, err := r.SetBootDevice(ctx, r.n, "cdrom", false, permit)
		device, _ := r.host.BootDevice()
		return device == "cdrom", err
	},
	"HTTP boot": func(ctx context.Context, r *rig) (bool, error) {
		err := r.HTTPBoot().AttachMedia(ctx, r.n, node.MediaCD, "https://h/a.iso?sig=s3cret", permit)
		return r.host.HTTPBoot() != "", err
	},
	"indicator": func(ctx context.Context, r *rig) (bool, error) {
		err := r.SetIndicator(ctx, r.n, must(r.Indicators(ctx, r.n))[0].Name, "on", permit)
		return r.host.Light(), err
	},
	"clock": func(_ context.Context, r *rig) (bool, error) {
		_, err := r.flow("management.set_bmc_clock", `{"target_datetime":"1990-01-31T12:00:00Z"}`)
		return err == nil, err
	},
	"subscription": func(ctx context.Context, r *rig) (bool, error) {
		created, err := r.Passthru(ctx, r.n, "create_subscription", object{"Destination": "snmp://h"}, permit)
		if err == nil {
			_, err = r.Passthru(ctx, r.n, "delete_subscription", object{"id": created["Id"]}, permit)
		}
		return created["Destination"] == "snmp://h" && strings.Contains(fmt.Sprint(r.Passthru(ctx, r.n, "get_all_subscriptions", nil, permit)), "Members:[]"), err
	},
}

func TestAChangeIsInForceWhenItsCallReturns(t *testing.T) {
	for _, fault := range []simredfish.Fault{simredfish.LateChanges, simredfish.AsyncChanges} {
		for name, change := range changes {
			t.Run(string(fault)+"/"+name, func(t *testing.T) {
				t.Parallel()
				inForce, err := change(t.Context(), faulty(t, "dell", fault))
				ok(t, err)
				equal(t, "in force", inForce, true)
			})
		}
	}
}

func TestAChangeThatWasOnlyAcceptedFails(t *testing.T) {
	for fault, want := range map[simredfish.Fault]string{
		simredfish.DropsChanges: "is not in force", simredfish.AsyncFails: "The job could not be completed.", simredfish.RejectsIn200: "The property is read-only.",
	} {
		for name, change := range changes {
			t.Run(string(fault)+"/"+name, func(t *testing.T) {
				t.Parallel()
				_, err := change(t.Context(), faulty(t, "dell", fault, impatient))
				says(t, err, want)
				equal(t, "quotes the URL", strings.Contains(fmt.Sprint(err), "s3cret"), false)
			})
		}
	}
}

func TestEveryVendorsBootIsReadBack(t *testing.T) {
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		ok(t, r.bmc.SetFault(simredfish.LateChanges))
		for _, name := range []string{"replace", "boot device"} {
			inForce, err := changes[name](t.Context(), r)
			equal(t, name, []any{inForce, err}, []any{true, nil})
		}
	})
}

func TestTheValueDecidesWhenAnAnswerIsLost(t *testing.T) {
	t.Parallel()
	r := newRig(t, "dell")
	r.host.SetLoseReplies(true)
	inForce, err := changes["replace"](t.Context(), r)
	equal(t, "in force, error, requests", []any{inForce, err, r.bmc.Stats().Mutations}, []any{true, nil, 2})
}

func TestTheWaitForAChangeEndsWithTheOperation(t *testing.T) {
	t.Parallel()
	r := faulty(t, "hpe", simredfish.DropsChanges, func(c *Config) { c.Retry, c.Pause = time.Hour, time.Minute })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err := changes["insert"](ctx, r)
	says(t, err, "slot 2 is empty")
	ok(t, ctx.Err())
}

func TestStagedSettingsFailWithTheirTasks(t *testing.T) {
	t.Parallel()
	for fault, want := range map[simredfish.Fault]string{simredfish.AsyncFails: "could not be completed", simredfish.RejectsIn200: "read-only"} {
		r := faulty(t, "hpe", fault)
		says(t, r.SetBootMode(t.Context(), r.n, "bios", permit), want)
		says(t, r.SetSecureBoot(t.Context(), r.n, true, permit), want)
		r.fails("management.clear_secure_boot_keys", `{}`, want)
		r.fails("bios.apply_configuration", `{"settings":[{"name":"AssetTag","value":"x"}]}`, want)
		equal(t, "boots", r.host.Condition().Boots, 0)
	}
}

func TestAnOverrideThatStaysOnceIsStored(t *testing.T) {
	t.Parallel()
	s := newSample(t, "hpe")
	must(s.run(edit("Systems/1", `{"Boot":{"BootSourceOverrideTarget":"Hdd","BootSourceOverrideEnabled":"Once"}}`), refusing(refusalSample{Status: http.StatusOK})))
	equal(t, "stored", must(s.SetBootDevice(t.Context(), s.n, "disk", true, permit)).Internal[storedDevice], "disk")
}

func TestAnInsertWaitsForASlotThatIsStillInUse(t *testing.T) {
	t.Parallel()
	inUse := parse(`{"error":{"message":"The virtual media is in use."}}`)
	log, err := newSample(t, "hpe").run(refusing(refusalSample{http.StatusConflict, nil}), refusing(refusalSample{http.StatusBadRequest, inUse}), inserting)
	equal(t, "error, requests", []any{err, len(log)}, []any{nil, 3})
}

func TestAFailedTaskDoesNotQuoteAPassword(t *testing.T) {
	err := withoutPasswords(quoting{errNotInForce, "cannot log in with xyzzy"}, object{"Password": "xyzzy"}, nil)
	says(t, err, "withheld")
	equal(t, "quoted", strings.Contains(err.Error(), "xyzzy"), false)
}

func TestDiskAndCDShareSlotsThatTakeBoth(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t, "lenovo"), t.Context()
	attach := func(device, name string) { ok(t, r.AttachMedia(ctx, r.n, device, "nfs://h/"+name, permit)) }
	holds := func(want string) {
		t.Helper()
		slots := must(r.MediaSlots(ctx, r.n))
		equal(t, "images", strings.ReplaceAll(slots[0].Image+","+slots[1].Image, "nfs://h/", ""), want)
	}
	attach(node.MediaDisk, "a.img")
	attach(node.MediaCD, "a.iso")
	holds("a.iso,a.img")
	attach(node.MediaDisk, "b.img")
	holds("a.iso,b.img")
	ok(t, r.DetachMedia(ctx, r.n, []string{node.MediaDisk}, permit))
	holds("a.iso,")
	attach(node.MediaDisk, "c.img")
	r.n.Intent = &node.Intent{Steps: []node.StepSpec{{Step: node.StepInsert}}}
	attach(node.MediaCD, "agent.iso")
	holds("agent.iso,")
}

func TestTheClockTakesTheConductorsTime(t *testing.T) {
	t.Parallel()
	r := newRig(t, "hpe")
	must(r.flow("management.set_bmc_clock", `{"datetime_local_offset":"+00:00"}`))
	sent := parse(r.sent()[strings.LastIndexByte(r.sent(), '{'):]) // the ETag covers the time, so a new second causes a second request
	equal(t, "properties, recent", []any{len(sent), time.Since(must(time.Parse(time.RFC3339, sent.Text("DateTime")))) < time.Hour}, []any{1, true})
}

func TestDellsManagementStepsCheckTheirResult(t *testing.T) {
	t.Parallel()
	const manager = "Managers/iDRAC.Embedded.1"
	s := newSample(t, "dell")
	s.cfg.Retry, s.cfg.Pause = 0, time.Microsecond
	must(s.run(
		edit(manager, `{"DateTime":"2026-01-31T12:00:00Z","LastResetTime":"2025-01-31T12:00:00Z","Actions":{"#Manager.Reset":{"target":"/reset"}},
			"Links":{"Oem":{"Dell":{"Jobs":{"@odata.id":"/redfish/v1/Jobs"},"DellJobService":{"@odata.id":"/redfish/v1/JobService"}}}}}`),
		edit("Jobs", `{"Members":[{"@odata.id":"/redfish/v1/Jobs/JID_1"}]}`), edit("JobService", `{"Actions":{"#DellJobService.DeleteJobQueue":{"target":"/clear"}}}`),
	))
	s.fails("management.reset_idrac", `{}`, "has not restarted since 2025-01-31")
	s.fails("management.clear_job_queue", `{}`, "job JID_1 is still in the queue")
}
