// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"bytes"
	"fmt"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

var acme = sim.Hardware{Vendor: "Acme", Model: "A model whose name has more than 31 bytes", Serial: "S123"}

func TestNoFRUFailsOrHoldsUpAVerification(t *testing.T) {
	good := acme.FRUData()
	flipped := bytes.Replace(good, []byte("\xc4S123"), []byte("\xc4S124"), 1)
	for name, row := range map[string]struct {
		fru    sim.FRU
		serial string
	}{
		"plain":          {sim.FRU{Data: good}, "S123"},
		"words":          {sim.FRU{Data: good, Words: true}, "S123"},
		"small buffer":   {sim.FRU{Data: good, Chunk: 12}, "S123"},
		"wrong checksum": {sim.FRU{Data: flipped}, "MB-S123"},
		"cut off":        {sim.FRU{Data: good[:len(good)-9]}, "MB-S123"},
		"placeholder":    {sim.FRU{Data: sim.Hardware{Serial: "0123456789"}.FRUData()}, "MB-0123456789"},
		"unicode":        {sim.FRU{Data: acme.UnicodeFRUData()}, "S123"},
		"none":           {},
		"erased":         {fru: sim.FRU{Data: bytes.Repeat([]byte{0xff}, 256)}},
		"zeros":          {fru: sim.FRU{Data: make([]byte, 256)}},
		"no buffer":      {fru: sim.FRU{Data: good, Chunk: 1}},
		"busy":           {fru: sim.FRU{Data: good, Code: 0xc0}},
		"forbidden":      {fru: sim.FRU{Data: good, Code: 0xd4}},
		"silent":         {fru: sim.FRU{Data: good, Silent: true}},
	} {
		t.Run(name, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				cfg := Defaults()
				cfg.Logger = quick().Logger
				f := fleet(t, nil)
				d, n := started(t, cfg).Driver(), at(f.Addr(0))
				f.BMC(0).SetFRU(row.fru)
				n.Intent = &node.Intent{Verb: node.VerbVerify}
				began := time.Now()
				p, err := d.Nameplate.Nameplate(t.Context(), n)
				require.NoError(t, err)
				assert.Equal(t, row.serial, p.Serial)
				assert.Equal(t, row.serial == "", p.Missing != "", p.Missing)
				assert.Equal(t, "2.03", p.BMCVersion)
				_, err = d.Power.PowerState(t.Context(), n)
				require.NoError(t, err)
				assert.Less(t, time.Since(began), map[bool]time.Duration{true: 2500 * time.Millisecond, false: 500 * time.Millisecond}[row.fru.Silent])
			})
		})
	}
}

// ipmitool and the driver must read the same from ipmi_sim, whose FRU has all encodings, and from our simulator.
func TestNameplateAgreesWithIpmitool(t *testing.T) {
	area := []byte{1, 3, 0, 0xc4, 'A', 'c', 'm', 'e', 0x83, 0x29, 0xdc, 0xa6, 0xc0, 0xc0, 0x43, 0x12, 0xb3, 0x45, 0xc0, 0xc0, 0xc1, 0, 0, 0}
	for _, b := range area[:23] {
		area[23] -= b
	}
	o := startOpenIPMI(t, "", "mc_add_fru_data 0x20 0 32 data "+hexBytes(slices.Concat([]byte{1, 0, 0, 0, 1, 0, 0, 0xfe}, area)))
	f := fleet(t, func(c *sim.Config) { c.Password, c.Hardware = "secret", func(int) sim.Hardware { return acme } })
	d := started(t, patient()).Driver()
	for addr, want := range map[netip.AddrPort]node.Nameplate{
		o.addr:    {Vendor: "Acme", Model: "IPMI", Serial: "12-345", BMCVersion: "9.08"},
		f.Addr(0): {Vendor: "Acme", Model: acme.Model, Serial: "S123", BMCVersion: "2.03"},
	} {
		n := at(addr, "ipmi_password", "secret")
		testwait.Until(t, "the BMC", func() bool { _, err := d.Power.PowerState(t.Context(), n); return err == nil })
		p, err := d.Nameplate.Nameplate(t.Context(), n)
		require.NoError(t, err)
		assert.Equal(t, want, *p)
		ipmitool := func(command string) string {
			args := fmt.Sprintf("-I lanplus -C 3 -H %s -p %d -U admin -P secret %s", addr.Addr(), addr.Port(), command)
			out, err := exec.CommandContext(t.Context(), "ipmitool", strings.Fields(args)...).CombinedOutput()
			require.NoError(t, err, "%s", out)
			return strings.Join(strings.Fields(string(out)), " ")
		}
		assert.Contains(t, ipmitool("fru print 0"), fmt.Sprintf("Product Manufacturer : %s Product Name : %s Product Serial : %s", p.Vendor, p.Model, p.Serial))
		assert.Contains(t, ipmitool("mc info"), "Firmware Revision : "+p.BMCVersion)
	}
}

func FuzzFRU(f *testing.F) {
	f.Add(acme.FRUData())
	f.Fuzz(func(t *testing.T, data []byte) {
		reads := 0
		_, _ = readFRU(fruChunk, func(q rmcp.Request) ([]byte, error) {
			if reads++; len(q.Data) == 1 {
				return []byte{0xff, 0xff, 0}, nil
			}
			return append([]byte{q.Data[3]}, data[min(len(data), int(q.Data[1])|int(q.Data[2])<<8):]...), nil
		})
		assert.Less(t, reads, 140)
	})
}
