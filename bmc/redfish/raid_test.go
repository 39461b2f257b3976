// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/internal/raid"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func raidOf(level string, replace bool) string {
	return fmt.Sprintf(`{"delete_existing":%t,"raid_config":{"logical_disks":[{"raid_level":%q,"size_gb":100}]}}`, replace, level)
}

// mirrored returns a running machine that has one mirror, and then gets a fault.
func mirrored(t *testing.T, f simredfish.Fault, changes ...func(*Config)) *rig {
	r := newRig(t, "hpe", changes...)
	must(r.flow("raid.apply_configuration", raidOf("1", false)))
	ok(t, r.bmc.SetFault(f))
	return r
}

func TestNothingIsDeletedForALevelThatTheControllerLacks(t *testing.T) {
	t.Parallel()
	r := mirrored(t, simredfish.MirrorsOnly)
	r.fails("raid.apply_configuration", raidOf("0", true), "RAID.1 builds RAID1; the logical disks do not fit")
	equal(t, "changes", r.bmc.Stats().Mutations, 1)
}

func TestHiddenStorageIsAwaited(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		for _, off := range []bool{true, false} {
			r := mirrored(t, simredfish.DarkStorage)
			r.host.Restart()
			if off {
				r.host.SetPower(false)
				r.fails("raid.cache_configuration", `{}`, "raid_config is left as it is")
			}
			says(t, must(r.flow("raid.delete_configuration", `{}`)).RaidConfig, "logical_disks:[]")
			says(t, r.sent(), "DELETE")
		}
	})
}

func TestStorageThatNeverShowsFailsTheStep(t *testing.T) {
	t.Parallel()
	s := newSample(t, "hpe")
	must(s.run(edit("Systems/1", `{"PowerState":"On","Storage":{"@odata.id":"/redfish/v1/S"}}`), edit("S", `{"Members":[]}`)))
	step := spec("raid.delete_configuration", nil)
	s.n.Intent = &node.Intent{Steps: []node.StepSpec{step}}
	_, err := s.RunStep(t.Context(), bmc.StepCall{Node: s.n, Step: step, Permit: permit})
	says(t, err, "shows no storage although the machine is on")
}

func TestAControllerThatMayStillAppearIsAwaited(t *testing.T) {
	t.Parallel()
	recently := time.Now().UTC().Format("2006-01-02T15:04:05.000000")
	for _, row := range []struct {
		system, internal, first string
	}{
		{`{}`, `{}`, "cache_configuration"},
		{`{}`, `{"last_power_state_change":"` + recently + `"}`, "await_task"},
		{`{}`, `{"last_power_state_change":"` + recently + `","agent_url":"http://agent"}`, "cache_configuration"},
		{`{"BootProgress":{"LastState":"MemoryInitializationStarted"}}`, `{}`, "await_task"},
		{`{"Oem":{"Hpe":{"DeviceDiscoveryComplete":{"DeviceDiscovery":"Busy"}}}}`, `{}`, "await_task"},
	} {
		s := storageSample(t, edit("S/C", `{"StorageControllers":[]}`), edit("Systems/1", row.system))
		s.n.DriverInternalInfo = parse(row.internal)
		result := must(s.RunStep(t.Context(), bmc.StepCall{Node: s.n, Step: spec("raid.delete_configuration", nil), Permit: permit}))
		equal(t, row.system+row.internal, result.Learned.Then[0].Step, row.first)
	}
}

func TestVolumesOfTheOlderSchemaAreDeleted(t *testing.T) {
	t.Parallel()
	r := mirrored(t, simredfish.OldVolumes)
	says(t, must(r.flow("raid.cache_configuration", `{}`)).RaidConfig, "raid_level:1 size_gb:100")
	must(r.flow("raid.delete_configuration", `{}`))
	says(t, r.sent(), "DELETE")
}

func TestNoVolumeIsPlannedWithoutAController(t *testing.T) {
	t.Parallel()
	r := faulty(t, "hpe", simredfish.NoController)
	r.host.SetPower(true)
	r.fails("raid.apply_configuration", raidOf("1", false), "RAID.1 builds no RAID")
	equal(t, "changes", r.bmc.Stats().Mutations, 0)
}

func TestABadRAIDConfigurationSwitchesNothingOn(t *testing.T) {
	t.Parallel()
	r := faulty(t, "hpe", simredfish.DarkStorage)
	r.fails("raid.apply_configuration", raidOf("7", true), "wanted 0, 1, 5")
	ok(t, r.bmc.SetFault(""))
	r.fails("raid.apply_configuration", raidOf("6+0", true), "the machine is off")
	equal(t, "boots", r.host.Condition().Boots, 0)
}

func TestAVolumeChangeThatNeedsAResetGetsOne(t *testing.T) {
	t.Parallel()
	r := mirrored(t, simredfish.RAIDAtReset)
	says(t, must(r.flow("raid.apply_configuration", raidOf("0", true))).RaidConfig, "raid_level:0 size_gb:100")
	equal(t, "boots", r.host.Condition().Boots, 3)
}

func TestRAIDStepsCheckTheirResult(t *testing.T) {
	t.Parallel()
	r := mirrored(t, simredfish.DropsChanges, func(c *Config) { c.Pause = time.Millisecond })
	r.fails("raid.apply_configuration", raidOf("0", false), `controller "RAID.1" has no new RAID0 volume`)
	r.fails("raid.delete_configuration", `{}`, `still has volume`)
}

// storageSample has one controller with two drives, changed by the actions.
func storageSample(t *testing.T, actions ...action) *sample {
	s := newSample(t, "hpe")
	s.cfg.Pause = time.Microsecond
	must(s.run(append([]action{
		edit("Systems/1", `{"PowerState":"On","Storage":{"@odata.id":"/redfish/v1/S"}}`),
		edit("S/C", `{"Id":"C","StorageControllers":[{"SupportedRAIDTypes":["RAID0","RAID1"]}],"Volumes":{"@odata.id":"/redfish/v1/V"},
			"Drives":[{"@odata.id":"/redfish/v1/D/0"},{"@odata.id":"/redfish/v1/D/1"}]}`),
		edit("D/0", `{"Id":"0","CapacityBytes":1e12}`), edit("D/1", `{"Id":"1","CapacityBytes":1e12}`), edit("V", `{"Members":[]}`),
	}, actions...)...))
	return s
}

func TestRAIDPlansAssumeNothing(t *testing.T) {
	t.Parallel()
	volume := func(properties string) action {
		return func(s *sample) error {
			_, err := s.run(edit("V", `{"Members":[{"@odata.id":"/redfish/v1/V/1"}]}`), edit("V/1", properties))
			return err
		}
	}
	mirror := volume(`{"Id":"1","RAIDType":"RAID1"}`)
	for name, row := range map[string]struct {
		config, want string
		actions      []action
	}{
		"a volume that names no drives": {raidOf("0", false), "unused drives: []", []action{mirror}},
		"a failed drive":                {raidOf("1", true), "do not fit", []action{mirror, edit("D/1", `{"Status":{"Health":"Critical"}}`)}},
		"a hot spare":                   {raidOf("1", true), "do not fit", []action{mirror, edit("D/1", `{"HotspareType":"Global"}`)}},
		"unknown levels":                {raidOf("0", true), "does not say which levels", []action{mirror, edit("S/C", `{"StorageControllers":[{}]}`)}},
		"volumes that cannot be read":   {raidOf("0", true), "/None not found", []action{edit("S/C", `{"Volumes":{"@odata.id":"/redfish/v1/None"}}`)}},
		"a machine that shuts down":     {raidOf("0", true), `"powering off"`, []action{mirror, edit("Systems/1", `{"PowerState":"PoweringOff"}`)}},
		"levels among the capabilities": {raidOf("0", true), "C builds RAID1;", []action{
			mirror, edit("S/C", `{"StorageControllers":[{}]}`), edit("Can", `{"RAIDType@Redfish.AllowableValues":["RAID1"]}`),
			edit("V", `{"@Redfish.CollectionCapabilities":{"Capabilities":[{"CapabilitiesObject":{"@odata.id":"/redfish/v1/Can"}}]}}`),
		}},
	} {
		s := storageSample(t, row.actions...)
		s.fails("raid.apply_configuration", row.config, row.want)
		equal(t, name, must(s.run()), nil)
	}
}

func TestAMissingVolumeFailsWithTheBMCsLastWords(t *testing.T) {
	t.Parallel()
	words := parse(`{"@Message.ExtendedInfo":[{"MessageId":"Oem.1.0.Note","Message":"The battery is missing."}]}`)
	storageSample(t, refusing(refusalSample{http.StatusOK, words})).fails("raid.apply_configuration", raidOf("1", false), "The battery is missing.")
}

func TestATaskThatAsksForAResetGetsOne(t *testing.T) {
	t.Parallel()
	s := storageSample(t, edit("T", `{"TaskState":"Completed","Messages":[{"MessageId":"Base.1.12.ResetRequired"}]}`))
	wait := expect(raid.UntilCreated, object{"controller": "C", "monitor": "/redfish/v1/T"})
	steps := must(s.FollowStep(t.Context(), s.n, wait, "task")).Learned.Then
	equal(t, "first follow-up", steps[0], node.RebootStep)
	equal(t, "follow-ups after the reboot", must(s.FollowStep(t.Context(), s.n, steps[1], "task")).Learned, nil)
}

func TestAMonitorThatFailsOnceFailsTheRAIDStep(t *testing.T) {
	t.Parallel()
	faulty(t, "hpe", simredfish.MonitorFails).fails("raid.apply_configuration", raidOf("1", false), "code 500")
}
