// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/configdrive"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
)

func TestAMachineGetsItsAddressesFromNeutronWithoutDHCP(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cloud, account := startCloud(t)
		cleaning := cloud.AddNetwork(simcloud.Network{Name: "cleaning", Subnets: []simcloud.Subnet{{CIDR: "192.0.2.0/24", NoDHCP: true}}})
		tenant := cloud.AddNetwork(simcloud.Network{Project: "demo", Subnets: []simcloud.Subnet{{CIDR: "198.51.100.0/24", NoDHCP: true}}})
		r := newFlowRig(t, 1, func(c *Config) {
			c.Redfish.Pause, c.Neutron.Cleaning = 100*time.Millisecond, cleaning.Name
			c.Neutron.Account = account
		})
		testwait.Until(t, "the name to be in the log", func() bool {
			return bytes.Contains(persistence.NewSetting(r.c.store, persistence.NetworksKey).Read(), []byte(cleaning.ID))
		})
		cloud.AddNetwork(simcloud.Network{Name: cleaning.Name, Project: "demo"})

		name := r.redfishNode(simtest.Redfish(t, r.bmcs, "hpe"), 0, `,"boot_interface":"redfish-virtual-media","network_interface":"flat"`)
		r.move(name, "clean", stepsOf("clean", "deploy.erase_devices_metadata", "deploy.hold"), "clean hold")
		own := cloud.Ports()[0]
		require.Equal(t, cleaning.ID, own.NetworkID)
		answer, err := http.Get(r.bmcs.BMC(0).CD())
		require.NoError(t, err)
		defer answer.Body.Close()
		cd, err := io.ReadAll(answer.Body)
		require.NoError(t, err)
		require.True(t, bytes.Contains(cd, fmt.Appendf(nil, `"ip_address":%q`, own.FixedIPs[0].Address)), "the CD lacks the port's address")
		r.move(name, "unhold", "", "manageable")
		require.NotContains(t, r.want(200, "GET", "nodes/"+name, ""), own.FixedIPs[0].Address)

		r.move(name, "provide", "", "available")
		r.want(204, "POST", "nodes/"+name+"/vifs", fmt.Sprintf(`{"id":%q}`, cloud.AddPort(simcloud.Port{NetworkID: tenant.ID}).ID))
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
		given, err := configdrive.Pack(map[string]any{"network_data": map[string]any{"links": []any{}}}, configdrive.Node{})
		require.NoError(t, err)
		r.move(name, "active", fmt.Sprintf(`,"configdrive":%q`, given), "active")

		want, err := configdrive.WithNetwork(given, func() (map[string]any, error) {
			return r.c.instanceNetwork(t.Context(), &node.Node{UUID: field(r.want(200, "GET", "nodes/"+name, ""), "uuid"), Interfaces: map[string]string{"network": "flat"}})
		})
		require.NoError(t, err)
		z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(want.(string))))
		require.NoError(t, err)
		drive, err := io.ReadAll(z)
		require.NoError(t, err)
		require.True(t, bytes.Contains(drive, []byte(`"ip_address":"198.51.100.`)), "the drive lacks the VIF's address")
		require.Equal(t, fmt.Sprintf("%x", sha256.Sum256(drive)), r.farm.Look(0).Disk.ConfigDrive)
	})
}
