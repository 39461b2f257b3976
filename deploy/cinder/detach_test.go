// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
	"ferrite/node"
)

func TestNoVolumeIsDetachedUnderARunningMachine(t *testing.T) {
	for _, power := range []node.PowerState{node.PowerOn, node.PowerUnknown} {
		onRig(t, func(r *rig) {
			ids := []string{r.fromNova(), r.target(simcloud.Volume{})}
			require.NoError(r.t, r.deploy())
			r.n.PowerState = power
			require.NoError(r.t, r.in(node.DeployFailed, partCleanUp))
			require.ErrorContains(r.t, r.undeploy(), "the machine may be running from it")
			for _, id := range ids {
				r.has(id, inUse, 1, 1)
			}
			require.Len(r.t, r.records.Targets, 2)
		})
	}
}

func TestAFailedDeploymentEndsOnlyItsOwnAttachments(t *testing.T) {
	onRig(t, func(r *rig) {
		novas, ours := r.fromNova(), r.target(simcloud.Volume{})
		require.NoError(r.t, r.deploy())
		require.NoError(r.t, r.in(node.UnrescueFailed, partCleanUp))
		r.has(ours, inUse, 1, 1)

		attached := r.n.DriverInternalInfo
		r.n.DriverInternalInfo = node.Without(attached, node.VolumesDeployed) // a rebuild that has failed before it switched the machine off
		require.NoError(r.t, r.in(node.DeployFailed, partCleanUp))
		r.has(ours, inUse, 1, 1)

		r.n.DriverInternalInfo = attached
		require.NoError(r.t, r.in(node.DeployFailed, partCleanUp))
		r.has(ours, available, 0, 0)
		r.has(novas, inUse, 1, 1)
	})
}

func TestUndeployFindsVolumesThatTheNodeNoLongerNames(t *testing.T) {
	onRig(t, func(r *rig) {
		replaced, deleted, kept := r.target(simcloud.Volume{}), r.target(simcloud.Volume{}), r.target(simcloud.Volume{})
		require.NoError(r.t, r.deploy())
		r.records.Targets = r.records.Targets[1:]
		require.NoError(r.t, r.powerOn())
		r.has(replaced, inUse, 1, 1)
		require.NoError(r.t, r.deploy())
		r.has(replaced, available, 0, 0)

		r.cloud.DeleteVolume(deleted)
		r.n.InstanceUUID, r.records.Targets, r.records.Connectors = "", nil, nil
		require.True(r.t, describeVolumes(r.n, r.records).Used)
		require.NoError(r.t, r.undeploy())
		r.has(kept, available, 0, 0)
	})
}

func TestAFailedUndeployCanBeRepeated(t *testing.T) {
	onRig(t, func(r *rig) {
		id := r.target(simcloud.Volume{})
		require.NoError(r.t, r.deploy())
		r.n.DriverInternalInfo = object{node.VolumesInstance: server} // as on an adopted node
		restore := r.fails("os-detach", 500)
		require.ErrorContains(r.t, r.undeploy(), "os-detach: Cinder answered POST /volumes/"+id+"/action with 500")
		r.has(id, inUse, 1, 0)
		restore()
		r.n.InstanceUUID = ""
		require.NoError(r.t, r.undeploy())
		r.has(id, available, 0, 0)
	})
}

func TestARebuildReopensWhatAFailedUndeployHasClosed(t *testing.T) {
	onRig(t, func(r *rig) {
		id := r.target(simcloud.Volume{})
		require.NoError(r.t, r.deploy())
		r.cloud.ChangeVolume(id, func(v *simcloud.Volume) { v.Status, v.Connections = detaching, nil })
		require.NoError(r.t, r.deploy())
		r.has(id, inUse, 1, 1)
	})
}

func TestAMissingAttachmentRouteIsNotTakenForADetachedVolume(t *testing.T) {
	onRig(t, func(r *rig) {
		r.fromNova()
		r.cloud.Inject(simcloud.Fault{Route: "DELETE attachments/{id}", Status: 404, Times: simcloud.Always})
		require.ErrorContains(r.t, r.undeploy(), "404")
	})
}

// After a failed undeploy, Nova may build the same server, with the same volume, on another node.
func TestAVolumeStaysWithAnInstanceThatHasGoneToAnotherNode(t *testing.T) {
	for _, connected := range []bool{false, true} {
		onRig(t, func(r *rig) {
			id := r.fromNova()
			if connected { // the driver opens a connection of its own
				r.records.Targets[0].Properties = nil
			}
			require.NoError(r.t, r.deploy())
			r.n.InstanceUUID, r.n.DriverInternalInfo[node.VolumesInstance] = "", server
			r.cloud.ChangeVolume(id, func(v *simcloud.Volume) { v.Attachments, v.Connections = nil, v.Connections[1:] })
			r.cloud.AttachAsNova(id, server, "iqn.2026-01.test:other")
			r.instances = map[string]string{server: "other node"}

			require.ErrorContains(r.t, r.deploy(), `has status "in-use"`)
			require.NoError(r.t, r.undeploy())
			r.has(id, inUse, 1, 1)
			require.Equal(r.t, "iqn.2026-01.test:other", r.cloud.Volume(id).Connections[0].Initiator)
			require.False(r.t, describeVolumes(r.n, r.records).Used)
		})
	}
}

// Nova deletes the targets also after an undeploy that has failed.
func TestAFailedUndeployRemembersTheVolumesOfAnAdoptedNode(t *testing.T) {
	onRig(t, func(r *rig) {
		id := r.fromNova()
		r.n.DriverInternalInfo = object{node.VolumesInstance: server}
		restore := r.cloud.Inject(simcloud.Fault{Service: simcloud.Cinder, Status: 503, Times: simcloud.Always})
		require.ErrorContains(r.t, r.undeploy(), "503")
		restore()
		r.n.InstanceUUID, r.records.Targets = "", nil
		require.NoError(r.t, r.undeploy())
		r.has(id, available, 0, 0)
	})
}

func TestAVolumeThatIsNotShownIsNotTakenForDeleted(t *testing.T) {
	for want, hide := range map[string]func(*rig){
		"wanted admin": func(r *rig) {
			r.cloud.AddUser(simcloud.User{Name: simcloud.ServiceUser, Project: simcloud.ServiceProject, Roles: []string{"member"}})
		},
		"404": func(r *rig) { // as from a proxy
			r.cloud.Inject(simcloud.Fault{Route: "GET volumes/{id}", Status: 404, Times: simcloud.Always})
		},
	} {
		onRig(t, func(r *rig) {
			r.fromNova()
			hide(r)
			require.ErrorContains(r.t, r.undeploy(), want)
			require.Len(r.t, r.records.Targets, 1)
		})
	}
}

// A node whose move from Ironic was interrupted is manageable with its instance's volumes.
func TestACleaningBootsNoAgentWhileAVolumeIsAttached(t *testing.T) {
	onRig(t, func(r *rig) {
		r.target(simcloud.Volume{})
		r.cloud.DeleteVolume(r.target(simcloud.Volume{}))
		require.NoError(r.t, r.in(node.Cleaning, attachParts...))
		id := r.fromNova()
		require.ErrorContains(r.t, r.in(node.Cleaning, attachParts...), "volume "+id+" is attached to this machine")
		require.Empty(r.t, r.writes())
	})
}
