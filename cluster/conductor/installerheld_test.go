// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
)

func TestMaintenanceDuringTheBootOfAnInstallersCDStartsNoDiskInOurNetwork(t *testing.T) { // H4
	slow.Test(t, "it runs whole conductors")
	for kind, installer := range map[string]func(installerRig, string) *client.Installer{
		"a CD of our own":  installerRig.byKernel,
		"a vendor's image": installerRig.byISO,
	} {
		t.Run(kind, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				r, cloud, name := redfishNodeOnASwitch(t)
				asked := client.Deployment{Installer: installer(r, "poweroff\n"+callsDone)}
				r.install(202, name, asked)
				r.runs(0, agents.Firmware)
				started := time.Now()
				r.settles(name, "wait call-back")
				require.Len(t, cloud.Ports(), 2, "the tenant's and ours")

				r.want(202, "PUT", "nodes/"+name+"/maintenance", `{"reason":"wrong machine?"}`)
				r.settles(name, "deploy failed", `"power_state":"power off"`, `"maintenance":true`, "put into maintenance before its CD")
				require.Len(t, cloud.Ports(), 1, "the machine has left our network")
				require.Less(t, time.Since(started), 10*time.Second, "nothing waits for the firmware to read the CD")

				r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")
				asked.Installer.Reinstall = true
				r.install(202, name, asked)
				r.installedOnce(0, name)
			})
		})
	}
}

// redfishNodeOnASwitch returns an available node with a virtual CD drive, the network interface neutron and a VIF.
func redfishNodeOnASwitch(t *testing.T) (installerRig, *simcloud.Cloud, string) {
	cloud, account := startCloud(t)
	folder := t.TempDir()
	ours := cloud.AddNetwork(simcloud.Network{Name: "ours", Subnets: []simcloud.Subnet{{CIDR: "192.0.2.0/24"}}})
	tenant := cloud.AddNetwork(simcloud.Network{Project: "demo", Subnets: []simcloud.Subnet{{CIDR: "198.51.100.0/24"}}})
	r := newFlowRigWithAgents(t, 1, func(c *Config) {
		c.Redfish.Pause, c.Policy.InstallerSettle = 100*time.Millisecond, 1500*time.Millisecond
		c.Policy.Enabled["network"] = append(c.Policy.Enabled["network"], "neutron")
		c.Boot.Folders = append(c.Boot.Folders, folder)
		c.Neutron.Account, c.Neutron.Cleaning, c.Neutron.Provisioning = account, ours.Name, ours.Name
	}, func(c *agents.Config) { c.Boot = 20 * time.Second })
	testwait.Until(t, "the name to be in the log", func() bool {
		return bytes.Contains(persistence.NewSetting(r.c.store, persistence.NetworksKey).Read(), []byte(ours.ID))
	})
	name := r.redfishNode(simtest.Redfish(t, r.bmcs, "hpe"), 0, `,"boot_interface":"redfish-virtual-media","network_interface":"neutron"`)
	r.want(201, "POST", "ports", fmt.Sprintf(`{"node_ident":%q,"address":"52:54:00:00:09:09",`+
		`"local_link_connection":{"switch_id":"00:00:5e:00:53:01","port_id":"1"}}`, name))
	r.move(name, "provide", "", "available")
	r.want(204, "POST", "nodes/"+name+"/vifs", fmt.Sprintf(`{"id":%q}`, cloud.AddPort(simcloud.Port{NetworkID: tenant.ID}).ID))
	return installerRig{r, vendorISO(t, folder)}, cloud, name
}
