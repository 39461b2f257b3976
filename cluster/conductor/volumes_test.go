// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/slow"
)

func TestAnInstanceLivesOnCinderVolumes(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		const initiator = "iqn.2026-01.test:m0"
		cloud, account := startCloud(t)
		cfg := settings(t)
		cfg.IPMI.MinCommandInterval, cfg.Policy.AutomatedClean, cfg.Boot.Listen = 10*time.Millisecond, false, "127.0.0.1:0"
		cfg.Cinder.Account = account
		const bootURL = "http://127.0.0.1:6386" // it stands for the port that the conductor gets
		network := cloud.AddNetwork(simcloud.Network{Name: "flat", Shared: true})
		cfg.Neutron.Account, cfg.Neutron.Cleaning, cfg.Neutron.DHCP.BootURL = cfg.Cinder.Account, network.ID, bootURL
		r := flowRig{t: t, c: start(t, cfg)}
		r.bmcs, r.farm = ramdisks(t, r.c, 1, func(a *agents.Config) {
			a.BootFile = func(mac string) string { return strings.Replace(cloud.BootScriptURL(mac), bootURL, r.c.bootURL, 1) }
			a.Storage = func(v agents.Volume) error { return cloud.LogIn(v.Paths[0], v.Initiator, v.User, v.Secret) }
		})
		name, server := installable(t, r.c, r.bmcs, 0), uuid.NewString()
		id := field(r.want(200, "GET", "nodes/"+name, ""), "uuid")
		r.set(name, "/storage_interface", `"cinder"`)
		r.move(name, "provide", "", "available")
		r.set(name, "/network_interface", `"flat"`)
		r.want(204, "POST", "nodes/"+name+"/vifs", fmt.Sprintf(`{"id":%q}`, cloud.AddPort(simcloud.Port{NetworkID: network.ID}).ID))
		addTarget := func(index int, v simcloud.Volume, properties map[string]any) {
			body, err := json.Marshal(map[string]any{"node_uuid": id, "volume_type": "iscsi", "boot_index": index, "volume_id": v.ID, "properties": properties})
			require.NoError(t, err)
			r.want(201, "POST", "volume/targets", string(body))
		}
		power := func(target string) {
			r.want(202, "PUT", "nodes/"+name+"/states/power", fmt.Sprintf(`{"target":%q}`, target))
			r.settles(name, "active", fmt.Sprintf(`"power_state":%q`, target), `"last_error":null`)
		}

		// Nova has attached the root volume, and there is no ramdisk that could write a disk.
		root, data, later := cloud.AddVolume(simcloud.Volume{}), cloud.AddVolume(simcloud.Volume{}), cloud.AddVolume(simcloud.Volume{})
		r.set(name, "/instance_uuid", `"`+server+`"`)
		addTarget(1, data, map[string]any{})
		addTarget(0, root, cloud.AttachAsNova(root.ID, server, initiator))
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "wanted a volume connector of type iqn")
		r.want(201, "POST", "volume/connectors", fmt.Sprintf(`{"node_uuid":%q,"type":"iqn","connector_id":%q}`, id, initiator))
		r.want(200, "GET", "nodes/"+name+"/validate", "", "wanted iscsi_boot:true")
		r.set(name, "/properties/capabilities", `"iscsi_boot:True"`)
		r.want(200, "GET", "nodes/"+name+"/validate", "", `"storage":{"result":true`, `"deploy":{"result":true`, `"boot":{"result":true`)
		r.move(name, "active", "", "active")
		r.runs(0, agents.System)
		machine := r.farm.Look(0)
		require.Len(t, machine.Volumes, 2)
		require.Contains(t, machine.Volumes[0].Paths[0], root.ID)
		require.Empty(t, machine.Commands)
		require.Nil(t, machine.Disk)
		require.NotContains(t, r.want(200, "GET", "volume/targets?detail=true", "", "auth_password"), data.Data["auth_password"])
		for _, folder := range []string{"/boot/", "/boot/secret/guess/"} {
			require.HTTPBodyContains(t, r.bootServer(), "GET", folder+"mac/"+machine.MAC, nil, "the volumes are shown only at the URL in the DHCP options")
		}
		secret := path.Base(path.Dir(cloud.BootScriptURL(machine.MAC)))
		require.NotContains(t, r.want(200, "GET", "nodes/"+name, "", "boot_url_secret"), secret)

		r.want(202, "PUT", "nodes/"+name+"/maintenance", `{}`)
		r.want(409, "PATCH", "nodes/"+name, `[{"op":"add","path":"/storage_interface","value":"noop"}]`, "Undeploy the node first")
		r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")

		power("power off")
		require.Equal(t, "in-use", cloud.Volume(data.ID).Status)
		addTarget(2, later, map[string]any{})
		power("power on")
		r.runs(0, agents.System)
		require.Len(t, r.farm.Look(0).Volumes, 3)

		r.move(name, "deleted", "", "available", `"power_state":"power off"`)
		require.NotContains(t, r.want(200, "GET", "nodes/"+name+"?fields=driver_internal_info", ""), "volume")
		require.NotContains(t, r.want(200, "GET", "nodes/"+name, ""), "boot_url_secret")
		r.want(200, "GET", "volume/targets", "", `"targets":[]`)
		r.set(name, "/storage_interface", `"noop"`)
		for _, v := range []simcloud.Volume{root, data, later} {
			v = cloud.Volume(v.ID)
			require.Equal(t, []any{"available", 1, 0, 0}, []any{v.Status, v.Attached, len(v.Attachments), len(v.Connections)})
		}
	})
}

// bootServer passes requests to the conductor's boot server.
func (r flowRig) bootServer() http.HandlerFunc {
	at, err := url.Parse(r.c.bootURL)
	require.NoError(r.t, err)
	return httputil.NewSingleHostReverseProxy(at).ServeHTTP
}
