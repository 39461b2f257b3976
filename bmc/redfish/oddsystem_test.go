// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func refusingAs(status int, id string) action {
	return refusing(refusalSample{status, object{"error": object{"code": "Base.1.8." + id}}})
}

func TestOtherResetTypes(t *testing.T) {
	t.Parallel()
	const lacks = "ActionParameterValueNotInList"
	for name, c := range map[string]struct {
		action   bmc.Action
		listed   string
		status   int
		id, sent string
		otherWay bool
	}{
		"Off beside ForceOff":   {bmc.SoftOff, `"Off","ForceOff"`, 0, "", "Off", false},
		"Off alone may be hard": {bmc.SoftOff, `"Off","On"`, 0, "", "", false},
		"so may an unlisted":    {bmc.SoftOff, ``, 400, lacks, "GracefulShutdown", false},
		"On is refused":         {bmc.On, ``, 400, lacks, "On ForceOn", false},
		"no restart is listed":  {bmc.SoftReset, `"ForceRestart"`, 0, "", "", true},
		"a restart is refused":  {bmc.SoftReset, ``, 400, lacks, "GracefulRestart", true},
		"for the moment":        {bmc.SoftReset, ``, 400, "InvalidOperationForSystemState", "GracefulRestart", false},
		"it may have been done": {bmc.SoftReset, ``, 500, lacks, "GracefulRestart", false},
	} {
		do := []action{edit("Systems/1", `{"Actions":{"#ComputerSystem.Reset":{"target":"/r","ResetType@Redfish.AllowableValues":[`+c.listed+`]}}}`)}
		if c.status != 0 {
			do = append(do, refusingAs(c.status, c.id))
		}
		log, err := newSample(t, "hpe").run(append(do, switching(c.action))...)

		assert.Equal(t, c.sent, strings.NewReplacer(`POST /r {"ResetType":"`, "", `"}`, "").Replace(strings.Join(log, " ")), name)
		assert.Equal(t, c.otherWay, errors.Is(err, bmc.ErrOtherWay), name)
	}
}

func TestAPausedMachineHasPowerAndNeedsARestart(t *testing.T) {
	t.Parallel()
	r := newRig(t, "lenovo")
	r.bmc.SetFault(simredfish.Pauses)
	r.host.SetPower(true)
	ok(t, r.SetPower(t.Context(), r.n, bmc.Off, permit))
	equal(t, "paused", poll(r.handle()), reading{state: node.PowerOn})

	r.n.Intent = &node.Intent{Verb: node.VerbPower, Target: node.SoftRebooting}
	ok(t, r.SetPower(t.Context(), r.n, bmc.On, permit))
	r.n.Intent.Target = node.Rebooting
	require.ErrorIs(t, r.SetPower(t.Context(), r.n, bmc.Off, permit), bmc.ErrOtherWay)
	require.ErrorIs(t, r.SetPower(bmc.Recheck(t.Context()), r.n, bmc.Off, permit), bmc.ErrOtherWay)
	ok(t, r.SetPower(t.Context(), r.n, bmc.Reset, permit))
	ok(t, r.SetPower(t.Context(), r.n, bmc.Off, permit))
}

// register is a witness that knows machines by their nodes' UUIDs.
type register struct {
	bmc.Witness
	machines map[string]node.Identity
}

func (r register) Expected(n *node.Node) node.Identity { return r.machines[n.UUID] }

func TestAnUnreadableSystemStopsOnlyNodesThatMayMeanIt(t *testing.T) { // I2
	t.Parallel()
	own, serial := simredfish.FirstIdentity(0)
	other, _ := simredfish.FirstIdentity(1)
	r := newRig(t, "ami", func(c *Config) {
		c.Witness = register{machines: map[string]node.Identity{
			"U": {GUID: node.ParseGUID(own)}, "other": {GUID: node.ParseGUID(other), Serial: serial}, "same chassis": {Serial: serial},
		}}
	})
	r.bmc.SetFault(simredfish.BrokenBaseboard)
	equal(t, "reading", poll(r.handle()), off)
	ok(t, r.SetPower(t.Context(), r.n, bmc.On, permit))

	for _, r.n.UUID = range []string{"other", "same chassis", "new"} {
		says(t, r.SetPower(t.Context(), r.n, bmc.Off, permit), "Set redfish_system_id")
	}
	assert.True(t, r.host.Power())
}

func TestAModelWithOneHostNeedsNoIdentity(t *testing.T) {
	t.Parallel()
	s := newSample(t, "hpe")
	_, err := s.run(edit("Systems", `{"Members":[{"@odata.id":"/gone"},{"@odata.id":"/redfish/v1/Systems/1"}]}`), switching(bmc.Off))
	says(t, err, "Set redfish_system_id")
	must(s.run(edit("Systems/1", `{"Manufacturer":"NVIDIA","Model":"DGXH100"}`), switching(bmc.Off)))
}

func TestADisabledOverrideProvesNoMode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ stated, recorded, want string }{
		"a new node":             {"", "", "uefi"},
		"installed as legacy":    {"", "bios", "bios"},
		"corrected by its owner": {"boot_mode:uefi", "bios", "uefi"},
		"meant to be legacy":     {"boot_mode:bios", "uefi", "bios"},
	} {
		r := newRig(t, "ami")
		r.bmc.SetFault(simredfish.RestsAtLegacy)
		r.n.Properties = map[string]any{"capabilities": c.stated}
		r.n.BootMode = c.recorded
		equal(t, name, must(r.BootMode(t.Context(), r.n)), c.want)
		must(r.SetBootDevice(t.Context(), r.n, "pxe", false, permit))
		says(t, r.bmc.Stats().Log, `Mode":"`+modeValues[c.want])

		r.n.Intent = &node.Intent{Steps: []node.StepSpec{{Interface: "deploy", Step: "deploy"}}}
		equal(t, name+" in a flow", must(r.SetBootDevice(t.Context(), r.n, "pxe", false, permit)).BootMode, c.want)
	}
}

func TestWhichBootMenusProveUEFI(t *testing.T) {
	pxe := object{"DisplayName": "UEFI PXE IPv4"}
	assert.Equal(t, "UEFI", modeOfMenu([]object{pxe, {"DisplayName": "debian"}}))
	assert.Equal(t, "Legacy", modeOfMenu([]object{pxe, {"UefiDevicePath": "BBS(HD,,0x0)"}}))
	assert.Empty(t, modeOfMenu([]object{pxe, {"DisplayName": "SATA P0: ST1000"}}))
	assert.Empty(t, modeOfMenu([]object{{"DisplayName": "UEFI: Shell"}}))
	assert.Empty(t, modeOfMenu(nil))
}

// restingGigabyte has a disabled legacy override, a BIOS setting for its mode, and one entry in its boot menu.
func restingGigabyte(t *testing.T, setting, entry string) *sample {
	s := newSample(t, "supermicro")
	must(s.run(
		edit("Options/1", `{"DisplayName":"`+entry+`"}`),
		edit("B", `{"Attributes":{"FBO001":"`+setting+`"}}`),
		edit("Systems/1", `{"Manufacturer":"GIGABYTE","Bios":{"@odata.id":"/redfish/v1/B"},"Boot":{
			"BootSourceOverrideEnabled":"Disabled","BootSourceOverrideMode":"Legacy","BootOptions":{"@odata.id":"/redfish/v1/Options"}}}`),
	))
	return s
}

func TestABIOSSettingOutranksTheBootMenu(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ setting, entry, want string }{
		{"LEGACY", "UEFI PXE", "bios"}, {"UEFI", "SATA P0", "uefi"}, {"DUAL", "UEFI PXE", "uefi"},
	} {
		s := restingGigabyte(t, c.setting, c.entry)
		equal(t, c.setting, must(s.BootMode(t.Context(), s.n)), c.want)
	}
}

func TestABootDeviceKeepsTheKnownModeOfAMachineInUse(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		state                           node.State
		setting, recorded, stated, want string
	}{
		"legacy":       {node.Active, "LEGACY", "bios", "uefi", "bios"},
		"UEFI":         {node.Active, "UEFI", "uefi", "bios", "uefi"},
		"only guessed": {node.Active, "", "bios", "uefi", "uefi"},
		"a rescue":     {node.Rescuing, "LEGACY", "bios", "uefi", "bios"},
		"a rebuild":    {node.Deploying, "LEGACY", "bios", "uefi", "uefi"},
	} {
		s := restingGigabyte(t, c.setting, "Shell")
		s.n.ProvisionState = c.state
		s.n.Reinstalls = c.state == node.Deploying
		s.n.BootMode = c.recorded
		s.n.Properties = map[string]any{"capabilities": "boot_mode:" + c.stated}
		if c.state != node.Active {
			s.n.Intent = &node.Intent{Steps: []node.StepSpec{{Interface: "deploy", Step: "deploy"}}}
		}

		must(s.run(booting("pxe", false)))
		equal(t, name, must(s.BootMode(t.Context(), s.n)), c.want)
	}
}

func TestAPowerOnThatComesTooEarlyIsWorthAnotherTry(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status int
		id     string
		later  bool
	}{{409, "GeneralError", true}, {400, "ResourceInUse", true}, {400, "GeneralError", false}} {
		_, err := newSample(t, "hpe").run(edit("Systems/1", `{"PowerState":"Off"}`), refusingAs(c.status, c.id), switching(bmc.On))
		var b *bmc.Error
		require.ErrorAs(t, err, &b)
		assert.Equal(t, c.later, b.Later, c)
		assert.False(t, b.Unknown, c)
	}
}

func TestARefusedModeIsLeftOut(t *testing.T) {
	t.Parallel()
	s := newSample(t, "supermicro")
	s.n.Properties = map[string]any{"capabilities": "boot_mode:bios"}
	log := must(s.run(refusingAs(400, "PropertyNotWritable"), booting("pxe", false)))
	require.Len(t, log, 2)
	assert.Contains(t, log[0], "Legacy")
	assert.NotContains(t, log[1], "Mode")
}

func TestOddOverridesAreSetAndReadBack(t *testing.T) {
	t.Parallel()
	for vendor, fault := range map[string]simredfish.Fault{"supermicro": simredfish.ShowsBootNext, "ami": simredfish.MovedBoot} {
		r := newRig(t, vendor)
		r.bmc.SetFault(fault)
		must(r.SetBootDevice(t.Context(), r.n, "pxe", true, permit))
		device, persistent := r.host.BootDevice()
		equal(t, vendor, []any{device, persistent}, []any{"pxe", true})
	}
}

func TestADroppedPersistentDeviceFailsWhileItsRequesterWaits(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "hpe", func(c *Config) { c.Pause = defaultPause })
		r.bmc.SetFault(simredfish.DropsChanges)
		began := time.Now()
		says(t, bmctest.ErrorOf(r.SetBootDevice(t.Context(), r.n, "pxe", true, permit)), keyReadBack)
		assert.Less(t, time.Since(began), 70*time.Second)
	})
}

func TestBootNextDecidesWhereItIsShown(t *testing.T) {
	t.Parallel()
	for next, want := range map[string]string{"": "pxe", "Boot0001": "disk", "Boot0002": ""} {
		s := newSample(t, "supermicro")
		must(s.run(edit("Options/1", `{"BootOptionReference":"Boot0001","UefiDevicePath":"HD(1,GPT)"}`), edit("Systems/1", `{"Boot":{
			"BootSourceOverrideEnabled":"Once","BootSourceOverrideTarget":"UefiBootNext","BootNext":"`+next+`",
			"BootOptions":{"@odata.id":"/redfish/v1/Options"}}}`)))
		equal(t, next, must(s.BootDevice(t.Context(), s.n)).Device, want)
	}
}

func TestTargetsThatTheSystemDoesNotList(t *testing.T) {
	t.Parallel()
	const listing = `{"Boot":{"BootSourceOverrideTarget":"None","BootSourceOverrideTarget@Redfish.AllowableValues":`
	s := newSample(t, "ami")
	must(s.run(edit("Systems/Host", listing+`["Pxe"]}}`), edit("Systems/Host/SD", listing+`["Hdd"]}}`), booting("disk", false)))
	equal(t, "devices", must(s.BootTargets(t.Context(), s.n)), []string{"pxe", "disk"})

	nvidia := edit("Systems/Host", `{"Manufacturer":"NVIDIA","Links":{"ManagedBy":[{"@odata.id":"/redfish/v1/M"}]}}`)
	must(s.run(nvidia, edit("M", `{"Model":"OpenBmc"}`), booting("uefihttp", false)))
}

func TestAnOlderDellBootsTheCDThatIsInserted(t *testing.T) {
	t.Parallel()
	const manager = "Managers/iDRAC.Embedded.1"
	s := newSample(t, "dell")
	last := func(do ...action) string {
		log := must(s.run(do...))
		return log[len(log)-1]
	}
	cd := booting("cdrom", false)
	says(t, last(edit(manager, `{"FirmwareVersion":"5.10.00.00"}`), cd), `"Target":"Cd"`)

	_, err := s.run(edit("Systems/System.Embedded.1/VirtualMedia/1", `{"MediaTypes":["CD"],"Inserted":true,"Image":"http://h/a.iso"}`), cd)
	says(t, err, "would boot a physical CD")
	says(t, last(edit(manager+"/Attributes", `{}`), cd), dellVirtualCD)
	says(t, must(s.run(booting("disk", false))), `FirstBootDevice":"Normal"`)
	says(t, last(edit(manager, `{"FirmwareVersion":"7.10.00.00"}`), cd), `"Target":"Cd"`)
}

func TestARefusalOfTheMomentCostsNoForm(t *testing.T) {
	t.Parallel()
	r := newRig(t, "supermicro")
	r.bmc.SetFault(simredfish.BootNotNow)
	r.n.Properties = map[string]any{"capabilities": "boot_mode:bios"}
	says(t, bmctest.ErrorOf(r.SetBootDevice(t.Context(), r.n, "pxe", true, permit)), "InvalidOperationForSystemState")
	assert.Len(t, r.bmc.Stats().Log, 1)
}

func TestAModeThatIsGivenUpIsReported(t *testing.T) {
	t.Parallel()
	s := newSample(t, "supermicro")
	s.n.Properties = map[string]any{"capabilities": "boot_mode:bios"}
	_, err := s.run(refusingAs(400, "GeneralError"), booting("pxe", false))
	require.Error(t, err)

	must(s.run(refusingAs(400, keyMode)))
	says(t, must(s.SetBootDevice(t.Context(), s.n, "pxe", false, permit)).Warning, "refused the boot mode Legacy")
}
