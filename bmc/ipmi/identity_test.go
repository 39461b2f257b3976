// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"fmt"
	"net/netip"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestTheGUIDOfALoginAgreesWithIpmitool(t *testing.T) {
	const sent = "a123456789abcdefa123456789abcdef" // as in lan.conf
	o := startOpenIPMI(t, "", "mc_set_guid 0x20 "+sent)
	f := fleet(t, func(c *sim.Config) { c.Password = "secret" })
	f.BMC(0).SetGUID(uuid.MustParse("4c4c4544-0051-3410-8051-b5c04f375931"))
	d := started(t, patient()).Driver()
	for _, addr := range []netip.AddrPort{o.addr, f.Addr(0)} {
		n := at(addr, "ipmi_password", "secret")
		testwait.Until(t, "the BMC", func() bool { _, err := d.Power.PowerState(t.Context(), n); return err == nil })
		found, err := d.Identifier.ReadIdentity(t.Context(), n)
		require.NoError(t, err)
		require.NotZero(t, found.GUID)
		args := fmt.Sprintf("-I lanplus -C 3 -H %s -p %d -U admin -P secret mc guid smbios", addr.Addr(), addr.Port())
		out, err := exec.CommandContext(t.Context(), "ipmitool", strings.Fields(args)...).CombinedOutput()
		require.NoError(t, err, "%s", out)
		assert.Contains(t, strings.ToLower(string(out)), found.GUID.String())
	}
}

func TestOnlyARandomGUIDWithoutAFRUCountsAsDrawn(t *testing.T) {
	f := fleet(t, nil)
	d := started(t, patient()).Driver()
	random := uuid.UUID(node.ParseGUID("1b4e28ba-2fa1-41d2-883f-0016d3cca427").Swapped()) // so it is sent as it is written
	f.BMC(0).SetGUID(random)
	f.BMC(1).SetGUID(random)
	f.BMC(1).SetFRU(sim.FRU{})
	f.BMC(2).SetFRU(sim.FRU{})
	for i, drawn := range []bool{false, true, false} {
		found, err := d.Identifier.ReadIdentity(t.Context(), at(f.Addr(i)))
		require.NoError(t, err)
		assert.Equal(t, drawn, found.Drawn, "BMC %d", i)
	}
}
