// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack"
	"ferrite/internal/simcloud"
	"ferrite/sim/agents"
)

func TestAnInstanceLivesOnCinderVolumes(t *testing.T) {
	const initiator = "iqn.2026-01.test:m0"
	cloud := simcloud.Start(t)
	cfg := settings(t)
	cfg.IPMI.MinCommandInterval, cfg.Policy.AutomatedClean, cfg.Boot.Listen = 10*time.Millisecond, false, "127.0.0.1:0"
	cfg.Cinder.Account = openstack.Account{
		Auth: openstack.Password, AuthURL: cloud.AuthURL(), User: simcloud.ServiceUser, Password: simcloud.Password, Project: simcloud.ServiceProject,
	}
	r := flowRig{t: t, c: start(t, cfg)}
	r.bmcs, r.farm = ramdisks(t, r.c, 1, func(a *agents.Config) {
		a.Storage = func(v agents.Volume) error { return cloud.LogIn(v.Paths[0], v.Initiator, v.User, v.Secret) }
	})
	name, server := installable(t, r.c, r.bmcs, 0), uuid.NewString()
	id := field(r.want(200, "GET", "nodes/"+name, ""), "uuid")
	r.set(name, "/storage_interface", `"cinder"`)
	r.move(name, "provide", "", "available")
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

	power("power off")
	require.Equal(t, "in-use", cloud.Volume(data.ID).Status)
	addTarget(2, later, map[string]any{})
	power("power on")
	r.runs(0, agents.System)
	require.Len(t, r.farm.Look(0).Volumes, 3)

	r.move(name, "deleted", "", "available", `"power_state":"power off"`)
	require.NotContains(t, r.want(200, "GET", "nodes/"+name+"?fields=driver_internal_info", ""), "volume")
	r.want(200, "GET", "volume/targets", "", `"targets":[]`)
	for _, v := range []simcloud.Volume{root, data, later} {
		v = cloud.Volume(v.ID)
		require.Equal(t, []any{"available", 1, 0, 0}, []any{v.Status, v.Attached, len(v.Attachments), len(v.Connections)})
	}
}
