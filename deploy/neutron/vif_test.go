// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
	"ferrite/node/inventory"
)

// record gives the first card a new VIF that Neutron knows nothing about, as the intent of an attach does.
func (r *rig) record(p simcloud.Port) string {
	p.NetworkID = r.networks["tenant"]
	id := r.cloud.AddPort(p).ID
	r.records.Ports[0].InternalInfo = map[string]any{"tenant_vif_port_id": id}
	return id
}

// request runs a step for the first card's VIF. more are further arguments, as keys and values.
func (r *rig) request(ctx context.Context, step string, more ...string) error {
	args := map[string]any{node.VIFID: tenantVIF(r.records.Ports[0].InternalInfo)}
	for i := 0; i < len(more); i += 2 {
		args[more[i]] = more[i+1]
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	_, err := r.driver.RunStep(ctx, bmc.StepCall{Node: r.node, Step: node.StepSpec{Interface: "network", Step: step, Args: args}, Permit: r.permit, Records: r.records})
	return err
}

func (r *rig) refusedAs(kind node.Kind, text string, err error) {
	r.Helper()
	e, ok := errors.AsType[*node.Error](err)
	require.True(r, ok, "wanted a refusal, found %v", err)
	require.Equal(r, kind, e.Kind, err)
	require.ErrorContains(r, err, text)
}

func TestACallerAttachesOnlyItsOwnFreePorts(t *testing.T) {
	inCloud(t, "flat", func(r *rig) {
		r.addNetwork(simcloud.Network{Name: "lent", Project: "other", Shared: true})
		add := func(p simcloud.Port) string { p.NetworkID = r.networks["lent"]; return r.cloud.AddPort(p).ID }
		member := func(name string) bmc.VIFCaller { return bmc.VIFCaller{Project: name, Token: r.cloud.Token(name)} }
		demos, operator := add(simcloud.Port{}), bmc.VIFCaller{Operator: true}
		for name, c := range map[string]struct {
			id   string
			by   bmc.VIFCaller
			kind node.Kind
			text string
		}{
			"its own":                     {id: demos, by: member("demo")},
			"its own, without Keystone":   {id: demos, by: bmc.VIFCaller{Project: "demo"}},
			"Nova":                        {id: demos, by: bmc.VIFCaller{Project: "service", Token: r.cloud.Token("nova"), Privileged: true}},
			"the operator":                {id: demos, by: operator},
			"bound to this node":          {id: add(simcloud.Port{Host: nodeID}), by: member("demo")},
			"another project's":           {add(simcloud.Port{Project: "other"}), member("demo"), node.Invalid, "no such port in your project"},
			"the owner of its network":    {demos, member("other"), node.Invalid, "no such port in your project"},
			"an admin without a token":    {demos, bmc.VIFCaller{Project: "other", Privileged: true}, node.Invalid, "no such port in your project"},
			"a role that Neutron ignores": {add(simcloud.Port{Project: "other"}), bmc.VIFCaller{Project: "demo", Token: r.cloud.Token("demo"), Privileged: true}, node.Invalid, "no such port"},
			"an ended token":              {demos, bmc.VIFCaller{Project: "demo", Token: "ended"}, node.Forbidden, "sign in again"},
			"none":                        {nodeID, operator, node.Invalid, "no such port"},
			"another host's":              {add(simcloud.Port{Host: "compute-7"}), operator, node.Invalid, "bound to another host"},
			"a router's":                  {add(simcloud.Port{DeviceOwner: "network:router_interface"}), operator, node.Invalid, "belongs to Neutron"},
		} {
			r.Log(name)
			vif, err := r.driver.FindVIF(r.Context(), r.node, c.id, c.by)
			if c.kind != "" {
				r.refusedAs(c.kind, c.text, err)
				continue
			}
			require.NoError(r, err)
			require.Equal(r, bmc.VIF{ID: c.id, Networks: []string{"physnet1"}}, vif)
		}
		r.cloud.Inject(simcloud.Fault{Service: simcloud.Neutron, Status: http.StatusBadGateway, Times: simcloud.Always})
		_, err := r.driver.FindVIF(r.Context(), r.node, demos, operator)
		r.refusedAs(node.Unavailable, "502", err)
		require.Zero(r, r.writes())
	})
}

func TestAnAddressInARoutedNetworkDecidesTheSegment(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		for segment, want := range map[string][]string{"": {"rack1", "rack2"}, "s2": {"rack2"}} {
			r.addNetwork(simcloud.Network{
				Name: "tenant", Segments: []simcloud.Segment{{ID: "s1", Physnet: "rack1"}, {ID: "s2", Physnet: "rack2"}},
				Subnets: []simcloud.Subnet{{CIDR: "192.0.2.0/24", SegmentID: segment}},
			})
			vif, err := r.driver.FindVIF(r.Context(), r.node, r.record(simcloud.Port{}), bmc.VIFCaller{Operator: true})
			require.NoError(r, err)
			require.Equal(r, want, vif.Networks)
			require.True(r, vif.Cabled)
		}
	})
}

// vifLife attaches a VIF, changes the card's address and detaches the VIF. run reports whether a step has come to its end.
func (r *rig) vifLife(run func(step string, more ...string) bool) {
	id, card := r.record(simcloud.Port{}), r.records.Ports[0]
	var networks []string
	if r.node.ProvisionState == node.Active {
		networks = []string{"tenant"}
	}
	for !run(node.StepAttachVIF) {
		synctest.Wait()
	}
	r.in(networks...)
	require.Equal(r, card.Address, r.port(id).MAC)
	require.Len(r, r.port(id).Links(), len(networks))

	former := card.Address
	card.Address = "52:54:00:00:00:ff"
	for !run(node.StepUpdateVIF, node.VIFAddress, former) {
		synctest.Wait()
	}
	r.in(networks...)
	require.Equal(r, card.Address, r.port(id).MAC)

	for !run(node.StepDetachVIF) {
		synctest.Wait()
	}
	r.in()
	require.NotEqual(r, card.Address, r.port(id).MAC)
}

func TestARequestSurvivesItsOwnersDeathAtAnyCall(t *testing.T) {
	for _, iface := range []string{"flat", "neutron"} {
		for _, state := range []node.State{node.Available, node.Active} {
			for kill, hit := 0, true; hit; kill++ {
				inCloud(t, iface, func(r *rig) {
					var seen atomic.Int32
					var stop context.CancelFunc
					r.node.ProvisionState = state
					[]func(simcloud.Hook){r.cloud.Before, r.cloud.After}[kill%2](func(_ context.Context, c simcloud.Call) bool {
						if c.Service != simcloud.Neutron || int(seen.Add(1)) != kill/2+1 {
							return true
						}
						r.permit.lost.Store(true)
						stop()
						return false
					})
					r.vifLife(func(step string, more ...string) bool {
						var ctx context.Context
						ctx, stop = context.WithCancel(r.Context())
						defer stop()
						r.permit = &lease{}
						err := r.request(ctx, step, more...)
						require.True(r, err == nil || !r.permit.Live(), "%s, %s, kill %d: %v", iface, state, kill, err)
						return r.permit.Live()
					})
					hit = int(seen.Load()) > kill/2
				})
			}
		}
	}
}

func TestARepeatedAttachLeavesAWorkingBindingAlone(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.node.ProvisionState = node.Active
		r.record(simcloud.Port{Host: nodeID, VNICType: baremetal, MAC: r.records.Ports[0].Address, Profile: attrs{keyLinks: []any{"as Ironic wrote it"}}})
		require.NoError(r, r.request(r.Context(), node.StepAttachVIF))
		require.Zero(r, r.writes())
	})
}

func TestAnAttachRemovesAPortOfOursThatTheRecordsLack(t *testing.T) { // H4
	inCloud(t, "neutron", func(r *rig) {
		r.run(node.Cleaning, partRamdisk)
		second := portPlug(r.addCard())
		r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["other"], Host: nodeID, VNICType: baremetal, MAC: second.address, Profile: second.profile})
		r.node.ProvisionState = node.Active
		r.record(simcloud.Port{})
		require.NoError(r, r.request(r.Context(), node.StepAttachVIF))
		r.in("tenant", "other")
	})
}

func TestAnAttachLeavesATenantsPortThatTheRecordsLack(t *testing.T) { // H4
	inCloud(t, "neutron", func(r *rig) {
		lost := r.attach("other")
		r.run(node.Deploying, partTenant)
		r.node.ProvisionState = node.Active
		r.record(simcloud.Port{})
		r.refusedAs(node.Conflict, lost+" is bound at the same switch port", r.request(r.Context(), node.StepAttachVIF))
		require.NoError(r, r.request(r.Context(), node.StepDetachVIF))
		r.in("other")

		r.records.Ports[0].InternalInfo = map[string]any{"tenant_vif_port_id": lost}
		require.NoError(r, r.request(r.Context(), node.StepAttachVIF))
		r.in("other")
	})
}

func TestALateWriteCannotBindAVIFThatWasUndone(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.node.ProvisionState = node.Active
		r.record(simcloud.Port{})
		late := make(chan struct{})
		recovered := r.cloud.Inject(simcloud.Fault{Route: "PUT ports/{id}", Status: http.StatusGatewayTimeout, Late: late, Times: simcloud.Always})
		r.refusedAs(node.Unavailable, "504", r.request(r.Context(), node.StepAttachVIF))
		recovered()
		require.NoError(r, r.request(r.Context(), node.StepDetachVIF, node.VIFFailure, "504", node.VIFCause, string(node.Unavailable)))
		close(late)
		synctest.Wait()
		r.in()
	})
}

func TestFailuresOfRequestsMeanToNovaWhatTheyAre(t *testing.T) {
	inCloud(t, "flat", func(r *rig) {
		r.node.ProvisionState = node.Available
		holder := r.attach("tenant")
		id := r.record(simcloud.Port{})
		r.refusedAs(node.Invalid, "409", r.request(r.Context(), node.StepAttachVIF))
		r.cloud.DeletePort(holder)

		r.cloud.ChangePort(id, func(p *simcloud.Port) { p.Host, p.VIFType = "compute-7", "ovs" })
		before := r.writes()
		r.refusedAs(node.Invalid, "another host", r.request(r.Context(), node.StepAttachVIF))
		require.NoError(r, r.request(r.Context(), node.StepDetachVIF))
		require.Equal(r, before, r.writes())

		r.cloud.ChangePort(id, func(p *simcloud.Port) { p.Host = nodeID })
		r.cloud.Inject(simcloud.Fault{Route: "PUT ports/{id}", Status: http.StatusBadRequest})
		r.refusedAs(node.Internal, "400", r.request(r.Context(), node.StepDetachVIF))

		r.cloud.DeletePort(id)
		require.NoError(r, r.request(r.Context(), node.StepDetachVIF))
		r.refusedAs(node.Invalid, "detach the VIF first", r.request(r.Context(), node.StepUpdateVIF, node.VIFAddress, "former"))
		require.NoError(r, r.request(r.Context(), node.StepUpdateVIF, node.VIFAddress, "former", node.VIFFailure, "gone"))
	})
}

func TestAClientIDFollowsItsCard(t *testing.T) {
	inCloud(t, "flat", func(r *rig) {
		id, card := r.attach("tenant"), r.records.Ports[0]
		card.Extra = map[string]any{"client-id": "ff:00"}
		require.NoError(r, r.request(r.Context(), node.StepUpdateVIF, node.VIFClientID, ""))
		require.Equal(r, []string{"v4 61=ff:00"}, optionsOf(r.port(id)))
		card.Extra = nil
		require.NoError(r, r.request(r.Context(), node.StepUpdateVIF, node.VIFClientID, "ff:00"))
		require.Empty(r, optionsOf(r.port(id)))
	})
}

func TestAPortThatWaitsForAnAddressGetsAHostButNoSwitchPort(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.node.ProvisionState = node.Available
		id, card := r.record(simcloud.Port{}), r.records.Ports[0]
		r.cloud.ChangePort(id, func(p *simcloud.Port) { p.FixedIPs, p.Allocation = nil, "deferred" })
		require.NoError(r, r.request(r.Context(), node.StepAttachVIF))
		card.Address = "52:54:00:00:00:ff"
		require.NoError(r, r.request(r.Context(), node.StepUpdateVIF, node.VIFAddress, "former"))
		p := r.port(id)
		require.Equal(r, []string{nodeID, card.Address}, []string{p.Host, p.MAC})
		require.Empty(r, p.Links())
	})
}

func TestAPortGroupIsAttachedAndDetached(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.addCard()
		for _, p := range r.records.Ports {
			p.PortgroupUUID = "bond"
		}
		id := r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["tenant"]}).ID
		group := &inventory.Portgroup{UUID: "bond", Address: r.records.Ports[0].Address, InternalInfo: map[string]any{"tenant_vif_port_id": id}}
		r.records.Groups, r.node.ProvisionState = []*inventory.Portgroup{group}, node.Active
		require.NoError(r, r.request(r.Context(), node.StepAttachVIF, node.VIFID, id))
		r.in("tenant")
		require.Equal(r, group.Address, r.port(id).MAC)
		require.Len(r, r.port(id).Links(), 2)
		require.NoError(r, r.request(r.Context(), node.StepDetachVIF, node.VIFID, id))
		r.in()
		require.NotEqual(r, group.Address, r.port(id).MAC)
	})
}
