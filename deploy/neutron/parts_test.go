// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"fmt"
	"net/http"
	"slices"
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

// life lists the parts of a machine's flows, with the network that it is in after each under flat and under neutron.
var life = []struct {
	state               node.State
	part, flat, neutron string
}{
	{node.Inspecting, partRamdisk, "inspection", "inspection"},
	{node.Inspecting, partStay, "", ""},
	{node.Deploying, partFind, "", ""},
	{node.Deploying, partRamdisk, "tenant", "provisioning"},
	{node.Deploying, partLeave, "tenant", ""},
	{node.Deploying, partTenant, "tenant", "tenant"},
	{node.Rescuing, partRamdisk, "tenant", "rescuing"},
	{node.Rescuing, partStay, "tenant", "tenant"},
	{node.Servicing, partRamdisk, "tenant", "servicing"},
	{node.Servicing, partTenant, "tenant", "tenant"},
	{node.Deleting, partRelease, "", ""},
	{node.Cleaning, partRamdisk, "cleaning", "cleaning"},
	{node.CleanFailed, partLeave, "", ""},
}

// live takes the machine through its life.
func (r *rig) live(run func(state node.State, part string)) {
	vif := r.attach("tenant")
	for _, s := range life {
		run(s.state, s.part)
		if want := map[bool]string{false: s.flat, true: s.neutron}[r.driver.isolates]; want == "" {
			r.in()
		} else {
			r.in(want)
		}
	}
	require.NotEqual(r, r.records.Ports[0].Address, r.port(vif).MAC)
	require.Empty(r, r.port(vif).Options)
	require.Equal(r, map[string]any{"tenant_vif_port_id": vif}, r.records.Ports[0].InternalInfo)
}

func TestTheOwnerMayDieBeforeOrAfterAnyCall(t *testing.T) {
	for iface, ports := range map[string]int{"flat": 2, "neutron": 5} {
		for kill, hit := 0, true; hit; kill++ { // in each part, the first owner dies at the same call
			hit = false
			inCloud(t, iface, func(r *rig) {
				var left atomic.Int32
				var stop context.CancelFunc
				[]func(simcloud.Hook){r.cloud.Before, r.cloud.After}[kill%2](func(_ context.Context, c simcloud.Call) bool {
					if c.Service != simcloud.Neutron || left.Add(-1) != 0 {
						return true
					}
					r.permit.lost.Store(true)
					stop()
					return false
				})
				r.live(func(state node.State, part string) {
					var ctx context.Context
					ctx, stop = context.WithCancel(r.Context())
					defer stop()
					left.Store(int32(kill/2 + 1))
					err := r.try(ctx, state, part)
					if left.Store(0); !r.permit.Live() {
						hit, r.permit = true, &lease{}
						err = r.try(r.Context(), state, part)
					}
					require.NoError(r, err, "%s, kill %d", iface, kill)
				})
				made := slices.DeleteFunc(r.cloud.Calls(simcloud.Neutron, "POST ports"), func(c simcloud.Call) bool { return c.Status != http.StatusCreated })
				require.Len(r, made, ports, "kill %d", kill)
			})
		}
	}
}

func TestFlowsOutlastTheFaultsOfNeutron(t *testing.T) {
	write := simcloud.Call.Write
	every := func(n int32) func(simcloud.Call) bool {
		var seen atomic.Int32
		return func(c simcloud.Call) bool { return c.Write() && seen.Add(1)%n == 1 }
	}
	for _, iface := range []string{"flat", "neutron"} {
		for name, f := range map[string]simcloud.Fault{
			"503":             {Status: http.StatusServiceUnavailable, Times: 5},
			"no answer":       {Hang: true, Match: every(2), Times: simcloud.Always},
			"lost answers":    {Lost: true, Match: every(2), Times: simcloud.Always},
			"failed bindings": {FailBinding: true, Match: every(2), Times: simcloud.Always},
			"412":             {Status: http.StatusPreconditionFailed, Match: func(c simcloud.Call) bool { return write(c) && c.Method != http.MethodPost }, Times: 4},
			"409":             {Status: http.StatusConflict, Type: "PortBound", Route: "PUT ports/{id}"},
		} {
			t.Run(iface+" "+name, func(t *testing.T) {
				inCloud(t, iface, func(r *rig) {
					f.Service = simcloud.Neutron
					r.cloud.Inject(f)
					r.cloud.SetPageSize(1)
					r.live(func(state node.State, part string) { r.run(state, part) })
				})
			})
		}
	}
}

func TestADeploymentWritesOnlyTheDifference(t *testing.T) {
	for _, c := range []struct {
		iface, tenant string
		writes        int // the attach makes one more
	}{{"flat", "tenant", 1}, {"neutron", "tenant", 3}, {"neutron", "provisioning", 4}} {
		inCloud(t, c.iface, func(r *rig) {
			vif := r.attach(c.tenant)
			r.run(node.Deploying, partFind, partRamdisk, partRamdisk, partLeave, partTenant, partTenant)
			r.in(c.tenant)
			require.Equal(r, r.records.Ports[0].Address, r.port(vif).MAC)
			require.Equal(r, c.writes, r.writes(), c)
			for _, call := range r.cloud.Writes(simcloud.Neutron) {
				require.Equal(r, call.Method != http.MethodPost, call.Header.Get("If-Match") != "", call.Route)
			}
		})
	}
}

func TestNothingIsWrittenWithoutAPermit(t *testing.T) { // S10
	inCloud(t, "neutron", func(r *rig) {
		r.attach("tenant")
		for _, part := range []string{partRamdisk, partLeave, partTenant, partRelease} {
			before := r.writes()
			r.permit.lost.Store(true)
			require.ErrorIs(r, r.try(r.Context(), node.Deploying, part), bmc.ErrPermit)
			require.Equal(r, before, r.writes())
			r.permit = &lease{}
			r.run(node.Deploying, part)
		}
	})
}

func TestOwnPortsFollowWhatHasChangedMeanwhile(t *testing.T) {
	for name, change := range map[string]func(*rig){
		"the setting":     func(r *rig) { r.cfg.Cleaning = "other" },
		"driver_info":     func(r *rig) { r.node.DriverInfo = map[string]any{"cleaning_network": "other"} },
		"the address":     func(r *rig) { r.records.Ports[0].Address = "52:54:00:00:00:ff" },
		"the switch port": func(r *rig) { r.records.Ports[0].LocalLinkConnection = map[string]any{"port_id": "9"} },
		"the card":        func(r *rig) { r.addCard(); r.records.Ports = r.records.Ports[1:] },
		"the groups":      func(r *rig) { r.cfg.CleaningGroups = []string{r.cloud.AddSecurityGroup(simcloud.SecurityGroup{}).ID} },
		"its host": func(r *rig) {
			r.cloud.ChangePort(r.boundPorts()[0].ID, func(p *simcloud.Port) { p.Host, p.VIFType = "", "unbound" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCloud(t, "neutron", func(r *rig) {
				r.run(node.Cleaning, partRamdisk)
				old := r.boundPorts()[0].ID
				change(r)
				r.run(node.Cleaning, partRamdisk)
				ports := r.cloud.Ports()
				require.Len(r, ports, 1)
				require.NotEqual(r, old, ports[0].ID)
				require.Equal(r, r.cfg.CleaningGroups, ports[0].SecurityGroups)
				require.Equal(r, map[string]any{"cleaning_vif_port_id": ports[0].ID}, r.records.Ports[0].InternalInfo)
				r.records.Ports = nil
				r.run(node.Cleaning, partLeave)
				require.Empty(r, r.cloud.Ports())
			})
		})
	}
}

func TestALatePortIsRemovedBeforeTheInstanceBoots(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.attach("tenant")
		late := make(chan struct{})
		r.cloud.Inject(simcloud.Fault{Route: "POST ports", Late: late})
		r.run(node.Deploying, partRamdisk, partLeave)
		r.cloud.After(func(_ context.Context, c simcloud.Call) bool {
			if c.Method == http.MethodPut {
				close(late)
			}
			return true
		})
		r.run(node.Deploying, partTenant)
		synctest.Wait()
		require.Equal(r, 2, r.cloud.Count(simcloud.Neutron, "DELETE ports/{id}"))
		require.Len(r, r.cloud.Ports(), 1)
	})
}

func TestALateBindingIsFenced(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.attach("tenant")
		late := make(chan struct{})
		r.cloud.Inject(simcloud.Fault{Route: "PUT ports/{id}", Late: late})
		r.run(node.Deploying, partTenant)
		r.run(node.Deleting, partRelease)
		close(late)
		synctest.Wait()
		r.in()
	})
}

func TestPortsOfOthersAreNeverDeleted(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		card := r.records.Ports[0]
		foreign := r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["cleaning"], MAC: card.Address, DeviceOwner: ownDevice, Name: "ferrite-" + nodeID, DeviceID: nodeID})
		r.fails(node.Cleaning, partRamdisk, "port "+foreign.ID+" has it")
		r.cloud.DeletePort(foreign.ID)

		// A VIF may look like one of ours, and a port of the last tenant may have lost its record.
		vif := r.attach("tenant")
		r.cloud.ChangePort(vif, func(p *simcloud.Port) { p.DeviceOwner, p.DeviceID = ownDevice, nodeID })
		stray := r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["other"], MAC: card.Address, Host: nodeID, Profile: portPlug(card).profile})
		r.run(node.Deploying, partTenant, partLeave)
		r.in("tenant")
		require.NotEqual(r, card.Address, r.port(stray.ID).MAC)
		require.Zero(r, r.cloud.Count(simcloud.Neutron, "DELETE ports/{id}"))
	})
}

func TestAVIFThatAnotherMachineUsesIsLeftAlone(t *testing.T) {
	for _, binding := range []string{"other", "binding_failed"} {
		inCloud(t, "flat", func(r *rig) {
			vif := r.attach("tenant")
			r.run(node.Deploying, partRamdisk)
			r.cloud.ChangePort(vif, func(p *simcloud.Port) { p.Host, p.VIFType = "another", binding })
			before := r.writes()
			r.fails(node.Deploying, partTenant, `bound to host "another"`)
			r.run(node.Deleting, partRelease)
			require.Equal(r, before, r.writes())
		})
	}
}

func TestNothingIsGivenAfterAFailedRemoval(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		vif := r.attach("tenant")
		r.run(node.Deploying, partRamdisk)
		remove := r.cloud.Inject(simcloud.Fault{Route: "DELETE ports/{id}", Status: http.StatusInternalServerError, Times: simcloud.Always})
		r.fails(node.Deploying, partTenant, "Neutron answered DELETE /ports/")
		r.in("provisioning")
		require.Contains(r, r.records.Ports[0].InternalInfo, "provisioning_vif_port_id")
		remove()
		r.run(node.Deploying, partTenant)

		for _, status := range []int{http.StatusForbidden, http.StatusNotFound} { // this 404 is a proxy's
			r.cloud.Inject(simcloud.Fault{Route: "PUT ports/{id}", Status: status})
			r.fails(node.Rescuing, partRamdisk, fmt.Sprintf("Neutron answered PUT /ports/%s with %d", vif, status))
			r.in("tenant")
		}
	})
}

func TestAHiddenVIFDoesNotCountAsUnbound(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		vif := r.attach("tenant")
		r.run(node.Deploying, partTenant)
		admin := r.cfg.Account
		r.cfg.Account.User, r.cfg.Account.Project = "other", "other"
		r.connect(true)
		r.fails(node.Deleting, partRelease, "wanted admin")

		r.cfg.Account = admin
		r.connect(true)
		r.cloud.DeletePort(vif)
		r.run(node.Deleting, partRelease)
	})
}

func TestAMachineBootsOnlyWithAConfirmedBinding(t *testing.T) {
	for iface, info := range map[string]map[string]any{"flat": {keyConfirm: true}, "neutron": nil} {
		inCloud(t, iface, func(r *rig) {
			r.node.DriverInfo = info
			r.attach("tenant")
			r.cloud.Inject(simcloud.Fault{FailBinding: true, Times: simcloud.Always})
			began := time.Now()
			r.fails(node.Deploying, partTenant, "binding:vif_type binding_failed")
			require.GreaterOrEqual(r, time.Since(began), rebindFor)
			r.fails(node.Cleaning, partRamdisk, "binding:vif_type binding_failed")
			require.Len(r, r.cloud.Ports(), 1)
			r.node.DriverInfo = map[string]any{"fail_on_binding_failure": "False"}
			r.run(node.Deploying, partTenant)
		})
		inCloud(t, iface, func(r *rig) {
			r.node.DriverInfo = info
			vif := r.attach("tenant")
			r.cloud.SetActiveAfter(-1)
			r.fails(node.Deploying, partTenant, `still has status "DOWN"`)
			r.cloud.ChangePort(vif, func(p *simcloud.Port) { p.Up = false })
			r.run(node.Deploying, partTenant)
		})
	}
}

func TestFlatWorksInACloudThatBindsNothing(t *testing.T) {
	inCloud(t, "flat", func(r *rig) {
		r.cloud.Inject(simcloud.Fault{FailBinding: true, Times: simcloud.Always})
		r.run(node.Cleaning, partRamdisk)
		require.Len(r, r.boundPorts(), 1)
		vif := r.attach("tenant")
		r.run(node.Deploying, partRamdisk, partLeave, partTenant)
		require.Equal(r, []simcloud.Port{r.port(vif)}, r.boundPorts())
		r.node.ProvisionState = node.Active
		require.NoError(r, r.request(r.Context(), node.StepAttachVIF))
		r.run(node.Deleting, partRelease)
		r.in()
	})
}

func TestARunningInstanceStaysWhereItIsIfItsFlowCannotBegin(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.attach("tenant")
		r.run(node.Deploying, partTenant)
		r.node.PowerState = node.PowerOn
		r.cloud.AddNetwork(simcloud.Network{Name: "rescuing"})
		r.fails(node.Rescuing, partFind, "has 2 networks")
		r.run(node.RescueFailed, partLeave)
		r.in("tenant")
	})
}

func TestCardsJoinARamdisksNetwork(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.addCard().PXEEnabled = false
		r.addCard().PhysicalNetwork = "physnet2"
		r.addCard().LocalLinkConnection = nil
		r.addCard().Extra = map[string]any{"client-id": "ff:00"}
		r.cloud.Inject(simcloud.Fault{Route: "POST ports", Status: http.StatusBadRequest}) // one card is enough
		r.run(node.Cleaning, partRamdisk)
		r.in("cleaning")
		require.Contains(r, optionsOf(r.boundPorts()[0]), "v4 61=ff:00")

		r.node.Interfaces["boot"] = "redfish-virtual-media"
		r.cloud.SetPageSize(2)
		r.run(node.Cleaning, partLeave, partRamdisk, partRamdisk)
		r.in("cleaning", "cleaning", "cleaning")
		require.Empty(r, r.port(r.records.Ports[1].InternalInfo["cleaning_vif_port_id"].(string)).FixedIPs)
		require.Empty(r, r.port(r.records.Ports[0].InternalInfo["cleaning_vif_port_id"].(string)).Options)
		r.run(node.Cleaning, partLeave)
		r.in()
	})
}

func TestAPortGroupIsBoundWithAllItsLinks(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.addCard()
		for _, p := range r.records.Ports {
			p.PortgroupUUID, p.PhysicalNetwork = "bond", "physnet1"
		}
		vif := r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["tenant"]})
		r.records.Groups = []*inventory.Portgroup{{
			UUID: "bond", Mode: "802.3ad", Properties: map[string]any{"miimon": 100.0, "bond_lacp_rate": "fast"}, InternalInfo: map[string]any{"tenant_vif_port_id": vif.ID},
		}}
		r.run(node.Deploying, partRamdisk)
		r.in("provisioning", "provisioning")
		r.run(node.Deploying, partTenant)
		r.in("tenant")
		got := r.port(vif.ID)
		require.Len(r, got.Links(), 2)
		require.Equal(r, "physnet1", got.Profile["physical_network"])
		require.Equal(r, map[string]any{
			"id": "bond", "name": nil, "bond_mode": "802.3ad", "bond_properties": map[string]any{"bond_miimon": 100.0, "bond_lacp_rate": "fast"},
		}, got.Profile["local_group_information"])
		r.run(node.Deleting, partRelease)
		require.Equal(r, vif.MAC, r.port(vif.ID).MAC, "the group has no address of its own")
	})
}

func TestABoundVIFFollowsAChangedCard(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		vif, card := r.attach("tenant"), r.records.Ports[0]
		r.run(node.Deploying, partTenant)
		card.Address, card.LocalLinkConnection = "52:54:00:00:00:ff", map[string]any{"switch_id": "s", "port_id": "9"}
		r.run(node.Unrescuing, partTenant)
		r.in("tenant")
		require.Equal(r, card.Address, r.port(vif).MAC)
		require.Equal(r, []string{"s/9"}, r.port(vif).Links())
	})
}
