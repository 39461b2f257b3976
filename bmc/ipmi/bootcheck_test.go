// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/bmctest"
	"ferrite/sim"
)

func TestABootDeviceThatTheBMCDropsIsAnError(t *testing.T) {
	t.Parallel()
	f, boot := fleet(t, nil), started(t, patient()).Driver().Boot
	supermicro := at(f.Addr(0))
	supermicro.Properties = map[string]any{"vendor": "supermicro"}
	require.NoError(t, boot.SetBootDevice(t.Context(), supermicro, "disk", true, bmctest.Permit{}))
	require.NoError(t, boot.SetBootDevice(t.Context(), at(f.Addr(0)), "disk", true, bmctest.Permit{}))
	require.NoError(t, f.BMC(0).SetFault(sim.ForgetsBoot))
	require.ErrorContains(t, boot.SetBootDevice(t.Context(), at(f.Addr(0)), "pxe", false, bmctest.Permit{}), "has accepted the boot device, but reports disk")
	require.NoError(t, boot.SetBootDevice(t.Context(), at(f.Addr(0), "ipmi_force_boot_device", true), "pxe", false, bmctest.Permit{}))
}
