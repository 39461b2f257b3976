// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/internal/host/wallclock"
	"ferrite/node"
	"ferrite/node/gate"
)

// step is a row of the driver's steps. It either sends at most one change and names its follow-ups, or waits and only reads.
type step struct {
	name      string                                            // interface.step
	acts      gate.Acts                                         // see node.StepRow
	arguments string                                            // the names that it takes
	downloads string                                            // see node.StepRow
	check     func(*node.Node, map[string]any) node.StepVerdict // likewise
	run       func(m *machine, args object) (*node.Learned, error)
	waits     bool // run is repeated while it returns errPending
	flashing  bool // it waits for the task of a firmware update
	once      bool // S12
	resets    bool // it is a reset within an update: the guard stays, and after a takeover it counts as sent (S12)
	dell      bool // only for idrac-redfish
	internal  bool // only as a follow-up: it relies on the checks of the step that names it
}

const (
	imageArguments = "url checksum source wait targets parameters"
	flashArguments = "component " + argVersion + " " + argMore + " " + argMayReboot + " " + sendArguments
	sendArguments  = node.ShutDownFirstKey + " " + argOff + " " + imageArguments
	awaitArguments = "task staged firmware quiet url checksum " + argMore + " " + argOff + " " + oldArgRules + " " + oldArgGuard
)

var steps = []step{
	{name: "inspect.inspect_hardware", acts: gate.Reads, run: (*machine).inspect},
	{name: "management." + node.StepListCards, acts: gate.Reads, run: (*machine).listNetworkCards, internal: true},
	{name: "management." + node.StepCheckBoot, acts: gate.Reads, arguments: node.ForInstance, run: (*machine).checkBootSettings, internal: true},

	{name: "bios.apply_configuration", acts: gate.Configures, arguments: "settings", run: (*machine).applyBIOS},
	{name: "bios.factory_reset", acts: gate.Configures, run: (*machine).resetBIOS},
	{name: "bios.cache_bios_settings", acts: gate.Reads, run: (*machine).cacheBIOS},
	{name: "bios.await_settings", acts: gate.Reads, arguments: "attributes before", run: (*machine).awaitBIOS, waits: true, internal: true},

	{name: "firmware.update", acts: gate.Flashes, arguments: "settings", downloads: "settings", check: checkImages("settings", true), run: (*machine).updateFirmware, once: true},
	{name: "firmware.fetch_image", acts: gate.Reads, arguments: imageArguments, run: (*machine).fetchImage, waits: true},
	{name: "firmware.await_ready", acts: gate.Reads, run: (*machine).awaitReady, waits: true},
	{name: "firmware.flash_image", acts: gate.Flashes, arguments: flashArguments, run: flashStep("firmware"), once: true, internal: true},
	{name: "firmware.await_task", acts: gate.Reads, arguments: awaitArguments, run: (*machine).awaitTask, waits: true, flashing: true, internal: true},
	{name: "firmware.await_version", acts: gate.Reads, arguments: "component before wait " + oldArgRules, run: (*machine).awaitVersion, waits: true, internal: true},
	{name: "firmware.check_versions", acts: gate.Reads, arguments: "versions", run: checkVersions, internal: true},
	{name: "firmware.restart_bmc", acts: gate.ResetsBMC, run: restartForUpdate, resets: true, internal: true},
	{name: stableStep, acts: gate.Reads, arguments: "component answers outages", run: (*machine).awaitStable, waits: true, internal: true},

	{name: "raid.create_configuration", acts: gate.Erases, arguments: raidOptions, run: (*machine).createRAID},
	{name: "raid.apply_configuration", acts: gate.Erases, arguments: "raid_config " + raidOptions, run: (*machine).applyRAID},
	{name: "raid.delete_configuration", acts: gate.Erases, run: (*machine).deleteRAID},
	{name: "raid.create_volume", acts: gate.Erases, arguments: "controller physical_disks raid_level size_gb volume_name", run: (*machine).createVolume, once: true, internal: true},
	{name: "raid.delete_volume", acts: gate.Erases, arguments: "controller id", run: (*machine).deleteVolume, once: true, internal: true},
	{name: "raid.await_task", acts: gate.Reads, arguments: "task", run: (*machine).awaitRAID, waits: true, internal: true},
	{name: "raid.cache_configuration", acts: gate.Reads, run: (*machine).cacheRAID},
	{name: "raid.await_controller", acts: gate.Reads, run: (*machine).awaitRealTime, dell: true, internal: true},
	{name: "raid.convert_drives", acts: gate.Erases, arguments: "drives", run: (*machine).convertDrives, once: true, dell: true, internal: true},
	{name: "raid.clear_foreign_config", acts: gate.Erases, arguments: "controller", run: (*machine).clearForeign, once: true, dell: true, internal: true},
	{name: "raid.convert_controller", acts: gate.Erases, arguments: "controller", run: (*machine).convertController, once: true, dell: true, internal: true},

	{name: "management.reset_secure_boot_keys_to_default", acts: gate.Configures, run: resetKeys("ResetAllKeysToDefault")},
	{name: "management.clear_secure_boot_keys", acts: gate.Configures, run: resetKeys("DeleteAllKeys")},
	{name: "management.set_bmc_clock", acts: gate.Reads, arguments: "target_datetime datetime_local_offset", run: (*machine).setClock},
	{name: "management.verify_bmc_clock", acts: gate.Reads, run: (*machine).verifyClock},
	{name: "management.update_firmware", acts: gate.Flashes, arguments: "firmware_images", downloads: "firmware_images", check: checkImages("firmware_images", false), run: (*machine).updateImages},
	{name: "management.fetch_image", acts: gate.Reads, arguments: imageArguments, run: (*machine).fetchImage, waits: true},
	{name: "management.await_ready", acts: gate.Reads, run: (*machine).awaitReady, waits: true},
	{name: "management.flash_image", acts: gate.Flashes, arguments: sendArguments, run: flashStep("management"), once: true, internal: true},
	{name: "management.await_task", acts: gate.Reads, arguments: awaitArguments, run: (*machine).awaitTask, waits: true, flashing: true, internal: true},
	{name: "management.restart_bmc", acts: gate.ResetsBMC, run: restartForUpdate, resets: true, internal: true},
	{name: "management.await_firmware", acts: gate.Reads, arguments: "quiet", run: (*machine).cacheFirmware, waits: true, internal: true},
	{name: "management.clear_job_queue", acts: gate.ResetsBMC, run: (*machine).clearJobQueue, dell: true},
	{name: "management.reset_idrac", acts: gate.ResetsBMC, run: (*machine).resetManager, once: true, dell: true},
	{name: "management.known_good_state", acts: gate.ResetsBMC, run: (*machine).knownGoodState, dell: true},
	{name: "management.await_bmc", acts: gate.Reads, run: (*machine).awaitManager, waits: true, dell: true, internal: true},
}

// errPending says that what a step waits for has not happened yet.
var errPending = errors.New("still pending")

// spec names a follow-up. None may be aborted: the BMC would continue regardless.
func spec(name string, args map[string]any) node.StepSpec {
	kind, name, _ := strings.Cut(name, ".")
	return node.StepSpec{Interface: kind, Step: name, Args: args, Kept: true}
}

func then(steps ...node.StepSpec) *node.Learned { return &node.Learned{Then: steps} }

func (d driver) step(n *node.Node, s node.StepSpec) (step, error) {
	name := s.Interface + "." + s.Step
	if !d.skills.Runs(s) {
		return step{}, refusal(n, node.Unsupported, "node does not support this step: %s", name)
	}
	row := steps[slices.IndexFunc(steps, func(row step) bool { return row.name == name })]
	for arg := range s.Args {
		if !slices.Contains(strings.Fields(row.arguments), arg) {
			return row, refusal(n, node.Unsupported, "step %s has no argument %.100q: it takes [%s]", name, arg, row.arguments)
		}
	}
	return row, nil
}

// publicSteps lists the steps of an interface that a refusal suggests.
func (d driver) publicSteps(kind string) string {
	var names []string
	for _, row := range steps {
		if s := spec(row.name, nil); s.Interface == kind && !row.internal && !row.waits && d.skills.Runs(s) {
			names = append(names, row.name)
		}
	}
	return strings.Join(names, ", ")
}

// badArgument refuses a step that has changed nothing. Its kind keeps the node out of maintenance.
func (m *machine) badArgument(format string, args ...any) error {
	return refusal(m.node, node.Unsupported, format, args...)
}

// RunStep runs a step, or begins its wait.
func (d driver) RunStep(ctx context.Context, c bmc.StepCall) (r bmc.StepResult, err error) {
	s, err := d.step(c.Node, c.Step)
	if err != nil {
		return r, err
	}
	if s.internal && !c.Step.Kept { // spec sets Kept, and users cannot
		return r, refusal(c.Node, node.Unsupported, "step %s runs only as part of another step: wanted one of %s", s.name, d.publicSteps(c.Step.Interface))
	}
	if s.waits {
		return bmc.StepResult{Task: s.name}, nil
	}
	if s.resets && c.Again {
		return r, nil
	}
	if s.once || s.resets { // a shutdown waits for the answer, which names the task
		var cancel context.CancelFunc
		ctx, cancel = graceful(ctx)
		defer cancel()
	}
	if s.acts == gate.Reads {
		ctx = context.WithValue(ctx, onlyReads{}, true)
	}
	err = d.call(ctx, c.Node, s.name, c.Permit, func(m *machine) (err error) { r.Learned, err = s.run(m, c.Step.Args); return err })
	if s.acts != gate.Flashes {
		return r, err
	}
	if later := d.cfg.whenReady(c.Node, c.Step, err); later != nil {
		return bmc.StepResult{Learned: then(later...)}, nil
	}
	return r, err
}

// graceful returns a context that ends ten seconds after ctx.
func graceful(ctx context.Context) (context.Context, context.CancelFunc) {
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(10*time.Second, cancel) })
	return late, func() { stop(); cancel() }
}

// FollowStep polls a waiting step once. A BMC that fails meanwhile is asked again, because updates restart it. Only a *node.Error
// is final.
func (d driver) FollowStep(ctx context.Context, n *node.Node, st node.StepSpec, task string) (r bmc.StepResult, err error) {
	s, err := d.step(n, st)
	if err != nil {
		return r, err
	}
	if quiet, _ := waitTime(st.Args["quiet"]); waitedHere(ctx, n).Seconds() < float64(quiet) {
		err = pendingError("the time for which the BMC is left alone is still pending")
	} else {
		r.Learned, err = query(ctx, d, n, s.name, func(m *machine) (*node.Learned, error) { return s.run(m, st.Args) })
	}
	if s.name == stableStep && err != nil && !errors.Is(err, errPending) && ctx.Err() == nil {
		r.Learned, err = countOutage(n, st.Args, err)
	}
	switch _, verdict := errors.AsType[*node.Error](err); {
	case err == nil || verdict:
		return r, err
	case ctx.Err() != nil:
		return r, ctx.Err()
	case waitedHere(ctx, n) > d.cfg.TaskTimeout:
		return r, fmt.Errorf("no end within %s: %w", d.cfg.TaskTimeout, err)
	case errors.Is(err, errDownloading): // the poll itself waits, and the cache reports a failure only briefly
		return bmc.StepResult{Task: task, Poll: time.Millisecond, Reason: reasonOf(err)}, nil
	default:
		if !errors.Is(err, errPending) {
			r.Learned = unanswered(n, err)
		}
		r.Task, r.Poll = task, min(time.Second+waited(n)/4, max(d.cfg.PollInterval, time.Second))
		r.Reason, r.LoginRefused = reasonOf(err), errors.Is(err, bmc.ErrLogin)
		return r, nil
	}
}

// waited is the time since the node's step began to wait.
func waited(n *node.Node) time.Duration {
	if n.Paused == nil {
		return 0
	}
	return max(0, wallclock.Since(n.Paused.Phased))
}

// waitedHere is the part of that time for which this conductor has served the node (S11).
func waitedHere(ctx context.Context, n *node.Node) time.Duration {
	return min(waited(n), time.Since(wallclock.ServedSince(ctx)))
}

// within reports whether the step had waited less than d when the call began, so that a timeout rests on a reading made after it.
// Tests shorten all such times through Config.Pause.
func (m *machine) within(d time.Duration) bool { return m.waited < m.scaled(d) }
