// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
	"ferrite/node/inventory"
)

func TestALifeCycleSurvivesAFailureAtEachCall(t *testing.T) {
	killer := func(r *rig, at int) simcloud.Hook {
		var calls atomic.Int32
		return func(_ context.Context, c simcloud.Call) bool {
			if c.Service != simcloud.Cinder || int(calls.Add(1)) != at+1 {
				return true
			}
			(*r.kill.Load())()
			return false
		}
	}
	life := func(harm func(*rig)) (calls int) {
		onRig(t, func(r *rig) {
			ids := []string{r.fromNova(), r.target(simcloud.Volume{}), r.target(simcloud.Volume{Multiattach: true, ReadOnly: true})}
			harm(r)
			require.NoError(r.t, r.deploy())
			for i, id := range ids {
				r.has(id, inUse, 1, 1)
				require.Equal(r.t, r.cloud.Volume(id).Data["auth_password"], r.records.Targets[i].Properties["auth_password"])
			}
			require.NoError(r.t, r.undeploy())
			for _, id := range ids {
				r.has(id, available, 0, 0)
				require.Equal(r.t, 1, r.cloud.Volume(id).Attached)
			}
			require.Empty(r.t, r.records.Targets)
			require.Empty(r.t, r.n.DriverInternalInfo)
			calls = r.cloud.Count(simcloud.Cinder)
		})
		return calls
	}
	calls := life(func(*rig) {})
	require.Equal(t, 23, calls)
	for at := range calls {
		life(func(r *rig) { r.cloud.Before(killer(r, at)) })
		life(func(r *rig) { r.cloud.After(killer(r, at)) })
		for _, f := range []simcloud.Fault{{Status: 503}, {Status: 502, Lost: true}, {Hang: true}} {
			f.Service, f.Skip = simcloud.Cinder, at
			life(func(r *rig) { r.cloud.Inject(f) })
		}
	}
}

func TestTheConnectionIsCommittedBeforeTheVolumeIsAttached(t *testing.T) {
	onRig(t, func(r *rig) {
		id := r.target(simcloud.Volume{})
		require.NoError(r.t, r.run(partNote))
		require.Empty(r.t, r.writes())
		require.NoError(r.t, r.run(partConnect))
		require.Equal(r.t, []string{"os-reserve", "os-initialize_connection"}, r.writes())
		require.False(r.t, lacksData(r.records.Targets[0]))
		require.NoError(r.t, r.run(partAttach))
		require.Equal(r.t, server, r.cloud.Volume(id).Attachments[0].Server)
	})
}

func TestNothingIsWrittenWithoutAPermit(t *testing.T) {
	onRig(t, func(r *rig) {
		r.fromNova()
		r.target(simcloud.Volume{})
		r.permit.lost.Store(true)
		require.ErrorIs(r.t, r.deploy(), bmc.ErrPermit)
		require.ErrorIs(r.t, r.undeploy(), bmc.ErrPermit)
		require.Empty(r.t, r.writes())
	})
}

func TestAFailedAttachLeavesNoReservation(t *testing.T) {
	for want, harm := range map[string]func(*rig){
		"os-initialize_connection: Cinder answered POST": func(r *rig) { r.fails("os-initialize_connection", 500); r.fails("os-terminate_connection", 500) },
		"os-attach: Cinder answered POST":                func(r *rig) { r.fails("os-attach", 400) },
		`is reached by "rbd"`: func(r *rig) {
			r.cloud.ChangeVolume(r.records.Targets[1].VolumeID, func(v *simcloud.Volume) { v.Type = "rbd" })
		},
		"is encrypted":         func(r *rig) { r.rootData("encrypted", true) },
		"target_iqn is":        func(r *rig) { r.rootData("target_iqn", "a\nshell") },
		"wanted at most 16384": func(r *rig) { r.rootData("more", strings.Repeat("x", maxData)) },
	} {
		onRig(t, func(r *rig) {
			ids := []string{r.target(simcloud.Volume{}), r.target(simcloud.Volume{})}
			harm(r)
			err := r.deploy()
			require.ErrorContains(r.t, err, want)
			require.NotContains(r.t, err.Error(), "chap-")
			for _, id := range ids {
				r.has(id, available, 0, 0)
			}
		})
	}
}

func (r *rig) rootData(key string, value any) {
	r.cloud.ChangeVolume(r.records.Targets[0].VolumeID, func(v *simcloud.Volume) { v.Data[key] = value })
}

func TestAnotherServersVolumeIsLeftAlone(t *testing.T) {
	for name, take := range map[string]func(*simcloud.Volume){
		inUse: func(v *simcloud.Volume) {
			v.Status, v.Attachments = inUse, []simcloud.Attachment{{Server: uuid.NewString(), Device: mountpoint, Status: "attached"}}
		},
		attaching: func(v *simcloud.Volume) {
			v.Status, v.Attachments = attaching, []simcloud.Attachment{{Server: uuid.NewString(), Status: attaching}}
		},
	} {
		for noted := range 2 { // the other server comes before the volume is noted, or just after
			onRig(t, func(r *rig) {
				id := r.target(simcloud.Volume{})
				require.NoError(r.t, r.run(attachParts[:noted]...))
				r.cloud.ChangeVolume(id, take)
				require.ErrorContains(r.t, r.run(attachParts[noted:]...), `has status "`+name)
				require.NoError(r.t, r.in(node.DeployFailed, partCleanUp))
				require.NoError(r.t, r.undeploy())
				require.Empty(r.t, r.writes())
			})
		}
	}
}

func TestTheLoserOfARaceClosesItsConnection(t *testing.T) {
	onRig(t, func(r *rig) {
		id := r.target(simcloud.Volume{})
		require.NoError(r.t, r.run(partNote, partConnect))
		r.cloud.AttachAsNova(id, uuid.NewString(), "iqn.other")
		require.ErrorContains(r.t, r.run(partAttach), `has status "in-use"`)
		r.has(id, inUse, 1, 1)
	})
}

func TestAnAttachThatWasTakenBackConnectsAgain(t *testing.T) {
	onRig(t, func(r *rig) {
		id := r.target(simcloud.Volume{})
		restore := r.fails("os-attach", 400)
		require.Error(r.t, r.deploy()) // the owner dies before it commits this failure
		restore()
		r.rootData("target_lun", 2)
		require.ErrorContains(r.t, r.run(partAttach), "was closed")
		r.rootData("target_lun", 1)
		require.NoError(r.t, r.run(partAttach))
		r.has(id, inUse, 1, 1)
	})
}

func TestOnlyTheProjectThatOwnsAVolumeAttachesIt(t *testing.T) {
	onRig(t, func(r *rig) {
		id := r.target(simcloud.Volume{Project: "demo"})
		require.NoError(r.t, r.driver.checkAccess(r.t.Context(), id, "demo"))
		for _, other := range []string{id, uuid.NewString(), "../types"} {
			require.ErrorContains(r.t, r.driver.checkAccess(r.t.Context(), other, "other"), "Project other has no volume")
		}

		r.records.Targets[0].Project = "other" // it has given the volume away since, and claims the instance of the new owner
		r.cloud.AttachAsNova(id, server, initiator)
		require.ErrorContains(r.t, r.deploy(), "belongs to another project")
		require.NoError(r.t, r.undeploy())
		require.Empty(r.t, r.writes())

		r.cloud.Inject(simcloud.Fault{Service: simcloud.Cinder, Status: 503})
		var refusal *node.Error
		require.ErrorAs(r.t, r.driver.checkAccess(r.t.Context(), id, "demo"), &refusal)
		require.Equal(r.t, node.Unavailable, refusal.Kind)
	})
}

func TestPowerOnAttachesWhatIsMissing(t *testing.T) {
	onRig(t, func(r *rig) {
		root, detached := r.fromNova(), r.target(simcloud.Volume{}) // an adopted node, which Ironic had switched off
		r.records.Targets[0].Properties["auth_password"] = node.Masked
		require.False(r.t, describeVolumes(r.n, r.records).Settled)
		require.NoError(r.t, r.powerOn())
		r.has(detached, inUse, 1, 1)
		require.Equal(r.t, r.cloud.Volume(root).Data["auth_password"], r.records.Targets[0].Properties["auth_password"])
		require.True(r.t, describeVolumes(r.n, r.records).Settled)

		before := len(r.writes())
		require.NoError(r.t, r.powerOn())
		restore := r.cloud.Inject(simcloud.Fault{Service: simcloud.Cinder, Status: 503, Times: simcloud.Always})
		require.NoError(r.t, r.powerOn(), "the volumes are attached, so Cinder is not needed")
		restore()
		require.Len(r.t, r.writes(), before)

		r.records.Connectors = []*inventory.VolumeConnector{{Type: "iqn", ConnectorID: "iqn.new"}}
		require.NoError(r.t, r.powerOn())
		require.Contains(r.t, r.cloud.Volume(root).Connections, simcloud.Connector{Host: r.n.UUID, Initiator: "iqn.new"})

		r.cloud.AddVolume(simcloud.Volume{ID: detached, Project: "other"}) // detached by its owner, and given away
		require.ErrorContains(r.t, r.powerOn(), "belongs to another project")
		require.NoError(r.t, r.undeploy())
		r.has(root, available, 0, 0)
	})
}

func TestAgentsThatServeNoInstanceGetNoVolumes(t *testing.T) {
	onRig(t, func(r *rig) {
		r.target(simcloud.Volume{})
		require.NoError(r.t, r.in(node.Cleaning, attachParts...))
		require.NoError(r.t, r.in(node.Inspecting, attachParts...))
		require.Empty(r.t, r.writes())
	})
}

func TestVolumesAreAttachedOnlyAfterAnInstaller(t *testing.T) {
	onRig(t, func(r *rig) {
		r.target(simcloud.Volume{})
		r.n.Intent = &node.Intent{Steps: []node.StepSpec{{Step: "let the installer end"}, {Step: "boot the installed system"}}}
		require.NoError(r.t, r.deploy())
		require.Empty(r.t, r.writes())
		r.n.Intent.Steps = r.n.Intent.Steps[1:]
		require.NoError(r.t, r.deploy())
		require.NotEmpty(r.t, r.writes())

		r.n.Intent.Steps = []node.StepSpec{{Step: "let the installer end"}, {Step: "boot the installed system"}}
		require.ErrorContains(r.t, r.deploy(), "an installer could erase it")
	})
}
