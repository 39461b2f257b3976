// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/bmctest"
	"ferrite/internal/sim"
)

func TestABootDeviceThatTheBMCDropsIsAnError(t *testing.T) {
	t.Parallel()
	f, boot := fleet(t, nil), started(t, patient()).Driver().Boot
	supermicro := at(f.Addr(0))
	supermicro.Properties = map[string]any{"vendor": "supermicro"}
	require.NoError(t, bmctest.ErrorOf(boot.SetBootDevice(t.Context(), supermicro, "disk", true, bmctest.Permit{})))
	require.NoError(t, bmctest.ErrorOf(boot.SetBootDevice(t.Context(), at(f.Addr(0)), "disk", true, bmctest.Permit{})))
	require.NoError(t, f.BMC(0).SetFault(sim.ForgetsBoot))
	require.ErrorContains(t, bmctest.ErrorOf(boot.SetBootDevice(t.Context(), at(f.Addr(0)), "pxe", false, bmctest.Permit{})), "has accepted the boot device, but reports disk")
	require.NoError(t, bmctest.ErrorOf(boot.SetBootDevice(t.Context(), at(f.Addr(0), "ipmi_force_boot_device", true), "pxe", false, bmctest.Permit{})))
	require.NoError(t, bmctest.ErrorOf(boot.SetBootDevice(t.Context(), at(f.Addr(0), keyReadBack, false), "pxe", true, bmctest.Permit{})))
}

func TestABMCThatReportsNoBootDeviceIsBelieved(t *testing.T) {
	t.Parallel()
	f := fleet(t, nil)
	require.NoError(t, f.BMC(0).SetFault(sim.ForgetsBoot))
	require.NoError(t, bmctest.ErrorOf(started(t, patient()).Driver().Boot.SetBootDevice(t.Context(), at(f.Addr(0)), "pxe", false, bmctest.Permit{})))
}

func TestBootFlagsThatDoNotShowAreSetAgain(t *testing.T) { // H4
	t.Parallel()
	f, boot := fleet(t, nil), started(t, patient()).Driver().Boot
	f.BMC(0).SetReactions(sim.Obeys, sim.Obeys, sim.Ignores, sim.Ignores, sim.Obeys) // The flags are the third command.
	require.NoError(t, bmctest.ErrorOf(boot.SetBootDevice(t.Context(), at(f.Addr(0)), "pxe", false, bmctest.Permit{})))
	device, _ := f.BMC(0).BootDevice()
	require.Equal(t, "pxe", device)
	require.Equal(t, 5, f.BMC(0).Reacted())
}

func TestOnlyAnotherDeviceProvesThatBootFlagsWereDropped(t *testing.T) {
	for _, row := range []struct {
		flags, selector byte
		wanted, other   string
	}{
		{0x00, 0x04, "pxe", ""}, // OpenIPMI's simulator reports no flags
		{0x60, 0x04, "pxe", ""},
		{0xc0, 0x04, "pxe", ""},
		{0x00, 0x00, "pxe", ""},
		{0x80, 0x3c, "cdrom", ""},
		{0x80, 0x20, "cdrom", ""},
		{0x80, 0x24, "cdrom", ""},
		{0x80, 0x08, "safe", ""},
		{0xe0, 0x24, "pxe", "disk"},
		{0x00, 0x08, "pxe", "disk"},
		{0x20, 0x04, "disk", "pxe"},
	} {
		require.Equal(t, row.other, otherDevice([]byte{1, 5, row.flags, row.selector, 0, 0, 0}, row.wanted), "%+v", row)
	}
	require.Empty(t, otherDevice([]byte{1, 5}, "pxe"))
}
