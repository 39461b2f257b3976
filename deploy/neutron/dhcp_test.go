// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
	"ferrite/node"
)

func TestBootOptionsNameWhatConductorsServe(t *testing.T) {
	const script = "http://192.0.2.1:6386/boot/ipxe"
	tftp := func(file string) []string {
		return []string{"v4 150=192.0.2.1", "v4 255=192.0.2.1", "v4 66=192.0.2.1", "v4 tag:!ipxe,67=" + file, "v4 tag:ipxe,67=" + script}
	}
	inCloud(t, "flat", func(r *rig) {
		vif := r.attach("tenant")
		r.cfg.DHCP.ArchFiles = []string{"aarch64:arm.efi"}
		for _, c := range []struct {
			boot, mode, arch string
			want             []string
		}{
			{"ipxe", "uefi", "x86_64", tftp("snponly.efi")},
			{"http-ipxe", "uefi", "x86_64", []string{"v4 60=HTTPClient", "v4 tag:!ipxe,67=" + script + ".efi", "v4 tag:ipxe,67=" + script}},
			{"http-ipxe", "bios", "x86_64", tftp("undionly.kpxe")},
			{"pxe", "uefi", "aarch64", tftp("arm.efi")},
		} {
			r.node.Interfaces["boot"], r.node.BootMode, r.node.Properties = c.boot, c.mode, map[string]any{"cpu_arch": c.arch}
			r.run(node.Deploying, partRamdisk)
			require.Equal(r, c.want, optionsOf(r.port(vif)), c)
		}
	})
}

func TestAnIPv6PortGetsURLsAndSeveralAddresses(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.addNetwork(simcloud.Network{Name: "six", Subnets: []simcloud.Subnet{{CIDR: "2001:db8::/64", IPv6Mode: "dhcpv6-stateful"}}})
		r.cfg.Cleaning, r.cfg.DHCP.TFTPServer, r.cfg.SetupDelay = "six", "2001:db8::1", time.Hour
		began := time.Now()
		r.run(node.Cleaning, partRamdisk)
		require.GreaterOrEqual(r, time.Since(began), time.Hour)
		r.run(node.Cleaning, partRamdisk)
		p := r.boundPorts()[0]
		require.Equal(r, []string{"v6 tag:!ipxe6,59=tftp://[2001:db8::1]/snponly.efi", "v6 tag:ipxe6,59=http://192.0.2.1:6386/boot/ipxe"}, optionsOf(p))
		require.Len(r, p.FixedIPs, 4)
		require.Equal(r, 2, r.writes())
	})
}

func TestOnlyAnInstanceThatBootsFromTheNetworkGetsOptions(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		vif := r.attach("tenant")
		r.cloud.ChangePort(vif, func(p *simcloud.Port) { p.Options = []simcloud.DHCPOption{{Name: "mtu", Value: "9000", IPVersion: 4}} })
		r.run(node.Deploying, partTenant)
		require.Len(r, r.port(vif).Options, 1)
		r.node.Intent.Netboot, r.cfg.DHCP.Provider = true, "none"
		r.run(node.Deploying, partTenant)
		require.Len(r, r.port(vif).Options, 1)
		r.cfg.DHCP.Provider = "neutron"
		r.run(node.Deploying, partTenant)
		require.Len(r, r.port(vif).Options, 6)
		r.run(node.Deleting, partRelease)
		require.Equal(r, []string{"v4 mtu=9000"}, optionsOf(r.port(vif)))
	})
}

func TestAnAdoptedInstanceBootsFromOurServer(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		vif := r.attach("tenant")
		r.run(node.Deploying, partTenant)
		r.cloud.ChangePort(vif, func(p *simcloud.Port) {
			p.Options = []simcloud.DHCPOption{{Name: optScript, Value: "http://ironic.example/boot.ipxe", IPVersion: 4}}
		})
		r.node.Intent.Netboot, r.node.DriverInternalInfo = true, map[string]any{node.VolumesDeployed: true}
		before := r.cloud.Count(simcloud.Neutron)
		r.run(node.Active, partOptions)
		require.Equal(r, before, r.cloud.Count(simcloud.Neutron))
		r.node.DriverInternalInfo = nil
		r.run(node.Active, partOptions)
		require.Contains(r, optionsOf(r.port(vif)), "v4 tag:ipxe,67=http://192.0.2.1:6386/boot/ipxe")
		r.in("tenant")
	})
}
