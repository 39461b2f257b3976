// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
	"ferrite/node/inventory"
)

const (
	server    = "5e0c7a1b-55a1-4a1b-9d70-6f3c1f2a9b03"
	initiator = "iqn.2026-01.test:machine"
)

var attachParts = []string{partNote, partConnect, partAttach}

// rig plays the owner of a node that is off and being deployed. It commits what the driver's parts return.
type rig struct {
	t       *testing.T
	cloud   *simcloud.Cloud
	driver  *driver
	n       *node.Node
	records inventory.Records
	permit  permit
	kill    atomic.Pointer[context.CancelFunc] // ends the owner of the running part

	instances map[string]string // the nodes that have them
}

type permit struct{ lost atomic.Bool }

func (*permit) OK(context.Context) error { return nil }
func (p *permit) Live() bool             { return !p.lost.Load() }

// onRig runs a test on a fake clock.
func onRig(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, cloud: simcloud.New()}
		defer r.cloud.Close()
		service, err := openstack.New(openstack.Volume, openstack.Account{
			Auth: openstack.Password, AuthURL: r.cloud.AuthURL(), User: simcloud.ServiceUser, Password: simcloud.Password, Project: simcloud.ServiceProject,
			RetryTimeout: time.Minute,
		})
		require.NoError(t, err)
		r.driver = &driver{service: service.Via(r.cloud), servesBoot: true}
		r.n = &node.Node{
			UUID: uuid.NewString(), InstanceUUID: server, ProvisionState: node.Deploying, PowerState: node.PowerOff,
			Interfaces: map[string]string{"boot": "ipxe"}, Properties: object{"capabilities": "iscsi_boot:true"},
		}
		r.records.Ports = []*inventory.Port{{}}
		r.records.Connectors = []*inventory.VolumeConnector{{Type: "iqn", ConnectorID: initiator}}
		test(r)
	})
}

// target adds a volume with the next boot index, and returns its ID.
func (r *rig) target(v simcloud.Volume) string {
	v = r.cloud.AddVolume(v)
	r.records.Targets = append(r.records.Targets, &inventory.VolumeTarget{UUID: uuid.NewString(), VolumeID: v.ID, VolumeType: v.Type, BootIndex: len(r.records.Targets)})
	return v.ID
}

// fromNova adds a volume that Nova has attached.
func (r *rig) fromNova() string {
	id := r.target(simcloud.Volume{})
	r.records.Targets[len(r.records.Targets)-1].Properties = r.cloud.AttachAsNova(id, server, initiator)
	return id
}

// run runs parts up to the first failure. A part whose owner is killed commits nothing, and is repeated.
func (r *rig) run(parts ...string) error {
	for len(parts) > 0 {
		ctx, kill := context.WithCancel(r.t.Context())
		r.kill.Store(&kill)
		result, err := r.driver.RunStep(ctx, bmc.StepCall{
			Node: r.n, Step: node.StepSpec{Interface: "storage", Step: parts[0]}, Permit: &r.permit, Records: r.records,
			NodeOf: func(instance string) string { return r.instances[instance] },
		})
		killed := ctx.Err() != nil
		if kill(); killed {
			continue
		}
		if err != nil {
			return err
		}
		r.commit(result)
		parts = parts[1:]
	}
	return nil
}

func (r *rig) commit(result bmc.StepResult) {
	if result.Learned == nil {
		return
	}
	for key, value := range result.Learned.Internal {
		if r.n.DriverInternalInfo = node.With(r.n.DriverInternalInfo, key, value); value == nil {
			delete(r.n.DriverInternalInfo, key)
		}
	}
	for i, t := range r.records.Targets {
		if next, _ := result.Edits.Apply(t, time.Now()); next != nil {
			r.records.Targets[i], _ = next.(*inventory.VolumeTarget)
		}
	}
	r.records.Targets = slices.DeleteFunc(r.records.Targets, func(t *inventory.VolumeTarget) bool { return slices.Contains(result.Edits.DeleteTargets, t.UUID) })
}

func (r *rig) in(state node.State, parts ...string) error {
	r.n.ProvisionState = state
	return r.run(parts...)
}

func (r *rig) deploy() error  { return r.in(node.Deploying, attachParts...) }
func (r *rig) powerOn() error { return r.in(node.Active, attachParts...) }

func (r *rig) undeploy() error {
	var parts []string
	for _, p := range skills.Parts {
		if p.At == node.TearDown {
			parts = append(parts, p.Step)
		}
	}
	return r.in(node.Deleting, parts...)
}

// has checks a volume's status, and the numbers of its attachments and open connections.
func (r *rig) has(id, status string, attachments, connections int) {
	r.t.Helper()
	v := r.cloud.Volume(id)
	require.Equal(r.t, []any{status, attachments, connections}, []any{v.Status, len(v.Attachments), len(v.Connections)})
}

func (r *rig) fails(action string, status int) (remove func()) {
	return r.cloud.Inject(simcloud.Fault{Match: func(c simcloud.Call) bool { return c.Action() == action }, Status: status, Times: simcloud.Always})
}

// writes lists the actions that were sent, and the routes of other writes.
func (r *rig) writes() (all []string) {
	for _, c := range r.cloud.Writes(simcloud.Cinder) {
		if all = append(all, c.Action()); c.Action() == "" {
			all[len(all)-1] = c.Route
		}
	}
	return all
}
