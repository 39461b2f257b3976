// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/rules"
	"ferrite/persistence"
)

// vifNetwork is a network driver that binds VIFs. It uses the gate and the lock of a machine.
type vifNetwork struct {
	machine
	fails map[string]bool // by call
	calls []string        // step and the address of the port that holds the VIF
}

func (d *vifNetwork) RunStep(ctx context.Context, c bmc.StepCall) (r bmc.StepResult, err error) {
	if err := d.pass(ctx, c.Permit); err != nil {
		return r, err
	}
	call := c.Step.Step
	for _, p := range c.Records.Ports {
		if p.VIF() == c.Step.Args[node.VIFID] {
			call += " " + p.Address[15:]
		}
	}
	d.set(func() {
		if d.calls = append(d.calls, call); d.fails[call] {
			err = &node.Error{Kind: node.Unavailable, Text: "Neutron is down"}
		}
	})
	return r, err
}

func (d *vifNetwork) use(c *Config) {
	k := &node.Skills{Kinds: []string{"network"}, VIFs: true, Parts: []node.HookPart{{At: node.TearDown, Interface: "network", Step: "unbind"}}}
	c.Drivers["flat"] = &bmc.Driver{Skills: k, Steps: d}
}

// expect checks the calls since the last check, and sets those that fail from now on.
func (d *vifNetwork) expect(t *testing.T, calls []string, fails ...string) {
	t.Helper()
	var got []string
	d.set(func() {
		got, d.calls, d.fails = d.calls, nil, map[string]bool{}
		for _, call := range fails {
			d.fails[call] = true
		}
	})
	require.Equal(t, calls, got)
}

// blocked sends a request, and returns once the driver waits at its gate.
func (d *vifNetwork) blocked(w *world, id string, m node.Msg) (gate chan struct{}, answer chan error) {
	gate, answer = make(chan struct{}), make(chan error, 1)
	d.set(func() { d.gate, d.entered = gate, 0 })
	go func() { _, err := w.do(id, m); answer <- err }()
	testwait.Until(w.t, "the call", func() (entered bool) { d.set(func() { entered = d.entered > 0 }); return entered })
	return gate, answer
}

var (
	attachBlue = inventory.AttachNeutronVIF{AttachVIF: inventory.AttachVIF{VIF: "blue"}}
	detachBlue = inventory.DetachNeutronVIF{DetachVIF: inventory.DetachVIF{VIF: "blue"}}
)

// cabled creates a node on flat with one port, whose address ends in last.
func (w *world) cabled(last string) string {
	id := w.create(func(n *node.Node) { n.Interfaces = map[string]string{"network": "flat"} })
	w.must(id, inventory.CreatePort{Port: &inventory.Port{UUID: uuid.NewString(), Address: "52:54:00:00:00:" + last}})
	return id
}

func (w *world) vifsOf(id string) []string { return inventory.VIFs(w.f.records(id).Ports, nil) }

func refusalKind(t *testing.T, err error) node.Kind {
	t.Helper()
	e, ok := errors.AsType[*node.Error](err)
	require.True(t, ok, "wanted a refusal, found %v", err)
	return e.Kind
}

func TestAVIFIsRecordedBeforeItsBindingAndForgottenAfterIt(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &vifNetwork{}
		w := newWorld(t, d.use)
		id := w.cabled("01")
		before, _ := w.store.Node(id)
		w.must(id, attachBlue)
		_, err := w.do(id, attachBlue)
		require.Equal(t, node.Exists, refusalKind(t, err))
		d.expect(t, []string{"attach_vif 01", "attach_vif 01"}, "attach_vif 01", "detach_vif 01")

		_, err = w.do(id, attachBlue)
		require.Equal(t, node.Unavailable, refusalKind(t, err), "it counts as attached only if Neutron confirms that")
		_, err = w.do(id, detachBlue)
		require.ErrorContains(t, err, "Neutron is down")
		require.Equal(t, []string{"blue"}, w.vifsOf(id))
		d.expect(t, []string{"attach_vif 01", "detach_vif 01"})

		w.must(id, detachBlue)
		require.Empty(t, w.vifsOf(id))
		after, _ := w.store.Node(id)
		require.Equal(t, before.Outer, after.Outer, "neither last_error nor any other field has changed")
	})
}

func TestAFailedAttachIsUndone(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &vifNetwork{fails: map[string]bool{"attach_vif 01": true}}
		w := newWorld(t, d.use)
		id := w.cabled("01")
		_, err := w.do(id, attachBlue)
		require.Equal(t, node.Unavailable, refusalKind(t, err))
		require.Empty(t, w.vifsOf(id))
		require.Empty(t, w.wait(id, "the end", idle).LastError)
		d.expect(t, []string{"attach_vif 01", "detach_vif 01"}, "attach_vif 01", "detach_vif 01")

		_, err = w.do(id, attachBlue)
		require.Error(t, err)
		require.Equal(t, []string{"blue"}, w.vifsOf(id), "a binding may exist")
		require.Contains(t, w.wait(id, "the end", idle).LastError, "attach the VIF again or detach it")
	})
}

func TestAVIFOfAnotherNodeIsNotAttached(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &vifNetwork{}
		w := newWorld(t, d.use)
		first, second := w.cabled("01"), w.cabled("02")
		w.must(first, attachBlue)
		_, err := w.do(second, attachBlue)
		require.Equal(t, node.Invalid, refusalKind(t, err))
		require.NotContains(t, err.Error(), first) // A2
		require.Empty(t, w.vifsOf(second))
		d.expect(t, []string{"attach_vif 01", "detach_vif 02"})

		w.must(first, detachBlue)
		group := inventory.BlankPortgroup()
		group.UUID = uuid.NewString()
		w.must(second, inventory.Create[inventory.Portgroup]{New: group})
		w.must(second, inventory.CreatePort{Port: &inventory.Port{UUID: uuid.NewString(), Address: "52:54:00:00:00:03", PortgroupUUID: group.UUID}})
		w.must(second, attachBlue)
		require.Equal(t, "blue", w.f.records(second).Groups[0].VIF())
		_, err = w.do(first, inventory.AttachNeutronVIF{AttachVIF: inventory.AttachVIF{VIF: "BLUE"}})
		require.ErrorContains(t, err, "attached to another node")

		w.must(second, detachBlue)
		require.Empty(t, w.f.records(second).Groups[0].VIF())
		w.must(first, attachBlue)
	})
}

func TestANodeWithNeutronPortsIsDeletedOnlyInMaintenance(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, (&vifNetwork{}).use)
		id := w.cabled("01")
		w.must(id, attachBlue)
		_, err := w.do(id, node.DeleteNode{})
		require.ErrorContains(t, err, "VIF blue is attached to it")
		w.must(id, node.SetMaintenance{On: true})
		w.must(id, node.DeleteNode{})
		require.Empty(t, w.store.NodesWithVIF("blue"))

		id = w.cabled("02")
		port := *w.f.records(id).Ports[0]
		port.InternalInfo = map[string]any{"cleaning_vif_port_id": "left"}
		w.must(id, inventory.UpdatePort{Want: &port, Changed: []string{"internal_info"}})
		_, err = w.do(id, node.DeleteNode{})
		require.ErrorContains(t, err, "in the cleaning network as Neutron port left")

		w = newWorld(t, withoutNeutron)
		id = w.cabled("01")
		w.must(id, attachBlue.AttachVIF)
		w.must(id, node.DeleteNode{})
	})
}

func withoutNeutron(c *Config) {
	c.Drivers["flat"] = &bmc.Driver{Skills: &node.Skills{Kinds: []string{"network"}, VIFs: true}}
}

func TestInterfaceNeutronNamesItsMissingSection(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Policy.Enabled = map[string][]string{"network": {"noop", "neutron"}} })
		n, _ := w.store.Node(w.create(func(n *node.Node) { n.Interfaces = map[string]string{"network": "neutron"} }))
		require.Contains(t, w.f.Validate(n)["network"].Reason, "[neutron]")
	})
}

func TestANewOwnerFinishesAVIFOperation(t *testing.T) { // S11
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &vifNetwork{}
		w := newWorld(t, d.use)
		id := w.cabled("01")
		for i, m := range []node.Msg{attachBlue, detachBlue} {
			_, answer := d.blocked(w, id, m)
			w.end()
			require.Equal(t, node.Unavailable, refusalKind(t, <-answer))
			d.set(func() { d.gate = nil })
			w.start(node.Owner{Name: "c1", Incarnation: uint64(8 + i)}, func(c *Config) { d.use(c); c.Policy.Valid = 200 * time.Millisecond })
			require.Empty(t, w.wait(id, "the end", idle).LastError)
			require.Len(t, w.vifsOf(id), 1-i)
		}
		d.expect(t, []string{"attach_vif 01", "detach_vif 01"})
	})
}

func TestAVIFOperationThatIsCutShortKeepsItsRecord(t *testing.T) { // L6, S13
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &vifNetwork{}
		w := newWorld(t, func(c *Config) { d.use(c); c.Policy.Valid = 200 * time.Millisecond })
		id := w.cabled("01")
		gate, answer := d.blocked(w, id, attachBlue)
		defer close(gate)

		n, _ := w.store.Node(id)
		restored, err := rules.FromBackup(node.Env{}, n)
		require.NoError(t, err)
		require.Nil(t, restored.Node.Intent)
		require.Empty(t, restored.Effects)
		require.Equal(t, node.Enroll, restored.Node.ProvisionState)
		require.Contains(t, restored.Node.LastError, `"attach vif" was under way`)

		require.NoError(t, <-w.release(id))
		require.Error(t, <-answer)
		w.freed(id, node.VerbAttachVIF)
		require.Equal(t, []string{"blue"}, w.vifsOf(id))
		d.expect(t, nil)
	})
}

func TestAnAttachOutwaitsTheLockRetryTime(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &vifNetwork{}
		w := newWorld(t, func(c *Config) { d.use(c); c.LockRetry = 0 })
		id := w.cabled("01")
		gate := w.hang(id, node.SetPower{Target: node.PowerOn})
		_, err := w.do(id, detachBlue)
		require.Equal(t, node.Invalid, refusalKind(t, err), "Nova need not wait to hear that nothing is attached")
		answer := make(chan error, 1)
		go func() { _, err := w.do(id, attachBlue); answer <- err }()
		testwait.Until(t, "the request waits", func() bool { return w.f.stats.parked.Load() == 1 })
		close(gate)
		require.NoError(t, <-answer)
	})
}

func TestVIFOperationsNeedConductorsThatAgree(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d, older := &vifNetwork{}, &node.Error{Kind: node.Unavailable, Text: "c2 is older"}
		differs := func(c *Config) { d.use(c); c.PartsDiffer = func(*node.Node) error { return older } }
		for _, c := range []struct {
			owner func(*Config)
			m     node.Msg
		}{{differs, attachBlue}, {d.use, attachBlue.AttachVIF}, {withoutNeutron, attachBlue}, {withoutNeutron, detachBlue}} {
			w := newWorld(t, c.owner)
			id := w.cabled("01")
			_, err := w.do(id, c.m)
			require.Equal(t, node.Unavailable, refusalKind(t, err))
			require.Empty(t, w.vifsOf(id))
		}
		d.expect(t, nil)
	})
}

func TestAChangedPortReachesNeutronOrIsSetBack(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &vifNetwork{}
		w := newWorld(t, d.use)
		id := w.cabled("01")
		w.must(id, attachBlue)
		w.must(id, node.SetMaintenance{On: true})
		patch := func(change func(*inventory.Port)) (any, error) {
			want := *w.f.records(id).Ports[0]
			change(&want)
			return w.do(id, inventory.UpdatePort{Want: &want, Changed: []string{"address", "extra", "local_link_connection"}})
		}
		_, err := patch(func(p *inventory.Port) { p.LocalLinkConnection = map[string]any{"port_id": "1"} })
		require.NoError(t, err)
		stored, err := patch(func(p *inventory.Port) { p.Address = "52:54:00:00:00:02" })
		require.NoError(t, err)
		require.Equal(t, w.f.records(id).Ports[0], stored)
		d.expect(t, []string{"attach_vif 01", "update_vif 02"}, "update_vif 03")

		_, err = patch(func(p *inventory.Port) { p.Address, p.Extra = "52:54:00:00:00:03", map[string]any{"client-id": "x"} })
		require.ErrorContains(t, err, "keep their former values")
		port := w.f.records(id).Ports[0]
		require.Equal(t, "52:54:00:00:00:02", port.Address)
		require.Empty(t, port.Extra)
		d.expect(t, []string{"update_vif 03", "update_vif 02"})

		w.must(id, inventory.DeletePort{UUID: port.UUID})
		_, exists := persistence.One[inventory.Port](w.store, port.UUID)
		require.False(t, exists)
		d.expect(t, nil)
	})
}
