// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
	"ferrite/node/inventory"
)

const nodeID = "0b5d1c3e-0000-4000-8000-000000000001"

// rig is one machine in a simulated cloud, on a fake clock.
type rig struct {
	*testing.T
	cloud    *simcloud.Cloud
	cfg      *Config
	driver   *driver
	networks map[string]string // IDs by name
	node     *node.Node
	records  inventory.Records
	permit   *lease
}

// lease is a permit that can be taken away.
type lease struct{ lost atomic.Bool }

func (l *lease) OK(context.Context) error { return nil }
func (l *lease) Live() bool               { return !l.lost.Load() }

// inCloud runs a test with a machine that has one port, under a network interface.
func inCloud(t *testing.T, iface string, test func(r *rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{T: t, cloud: simcloud.New(), networks: map[string]string{}, permit: &lease{}}
		defer r.cloud.Close()
		for _, name := range []string{"provisioning", "cleaning", "rescuing", "inspection", "servicing", "tenant", "other"} {
			r.addNetwork(simcloud.Network{Name: name})
		}
		r.cfg = &Config{
			Account: openstack.Account{
				Auth: openstack.Password, AuthURL: r.cloud.AuthURL(), User: simcloud.ServiceUser, Password: simcloud.Password, Project: simcloud.ServiceProject,
			},
			Provisioning: "provisioning", Cleaning: "cleaning", Rescuing: "rescuing", Inspection: "inspection", Servicing: r.networks["servicing"],
			SwitchTimeout: 10 * time.Second, Confirm: true, V6Addresses: 4, DHCP: DHCP{Provider: "neutron", BootURL: "http://192.0.2.1:6386/"}, Transport: r.cloud,
		}
		r.connect(iface == "neutron")
		r.node = &node.Node{UUID: nodeID, Interfaces: map[string]string{"network": iface, "boot": "ipxe"}, Intent: &node.Intent{}}
		r.addCard()
		test(r)
		require.Empty(t, r.cloud.Switch().Overtaken())
	})
}

func (r *rig) connect(isolates bool) {
	c, err := newClient(r.cfg)
	require.NoError(r, err)
	r.driver = &driver{client: c, isolates: isolates}
}

func (r *rig) addNetwork(n simcloud.Network) {
	if n.Physnet == "" {
		n.Physnet = "physnet1"
	}
	r.networks[n.Name] = r.cloud.AddNetwork(n).ID
}

func (r *rig) addCard() *inventory.Port {
	i := len(r.records.Ports)
	p := &inventory.Port{
		UUID: fmt.Sprint("card", i), Address: fmt.Sprintf("52:54:00:00:00:%02x", 0xa0+i), PXEEnabled: true,
		LocalLinkConnection: map[string]any{"switch_id": "aa:aa:aa:aa:aa:aa", "port_id": fmt.Sprint("Ethernet", i)},
	}
	r.records.Ports = append(r.records.Ports, p)
	return p
}

// attach gives the first card a new VIF, as an attach leaves it.
func (r *rig) attach(network string) string {
	card := r.records.Ports[0]
	id := r.cloud.AddPort(simcloud.Port{NetworkID: r.networks[network], MAC: card.Address, DeviceOwner: "compute:nova"}).ID
	card.InternalInfo = node.With(card.InternalInfo, "tenant_vif_port_id", id)
	return id
}

// try runs a part and commits its edits, unless the owner has lost the node meanwhile.
func (r *rig) try(ctx context.Context, state node.State, part string) error {
	r.node.ProvisionState = state
	permit := r.permit
	result, err := r.driver.RunStep(ctx, bmc.StepCall{Node: r.node, Step: node.StepSpec{Interface: "network", Step: part}, Permit: permit, Records: r.records})
	for _, p := range r.records.Ports {
		if next, _ := result.Edits.Apply(p, time.Now()); next != nil && permit.Live() {
			*p = *next.(*inventory.Port)
		}
	}
	return err
}

func (r *rig) run(state node.State, parts ...string) {
	r.Helper()
	for _, part := range parts {
		require.NoError(r, r.try(r.Context(), state, part), part)
	}
}

func (r *rig) fails(state node.State, part, text string) {
	r.Helper()
	require.ErrorContains(r, r.try(r.Context(), state, part), text)
}

func (r *rig) boundPorts() []simcloud.Port {
	return r.cloud.Ports(func(p simcloud.Port) bool { return p.Host == nodeID })
}

// in requires that the machine is bound in exactly these networks, and that no other port of ours exists.
func (r *rig) in(networks ...string) {
	r.Helper()
	var want, got []string
	for _, name := range networks {
		want = append(want, r.networks[name])
	}
	for _, p := range r.boundPorts() {
		require.True(r, p.Bound())
		require.True(r, p.Status == "ACTIVE" || !r.driver.isolates, "the switch is not configured yet")
		got = append(got, p.NetworkID)
	}
	require.ElementsMatch(r, want, got, "wanted in %q", networks)
	require.Empty(r, r.cloud.Ports(func(p simcloud.Port) bool { return p.DeviceOwner == ownDevice && p.Host == "" }))
	require.Empty(r, r.cloud.Conflicts())
	if r.driver.isolates {
		require.ElementsMatch(r, slices.Compact(slices.Sorted(slices.Values(want))), slices.Compact(slices.Sorted(maps.Values(r.cloud.Switch().Networks()))), "the switch")
	}
}

func (r *rig) port(id string) simcloud.Port {
	p, ok := r.cloud.Port(id)
	require.True(r, ok, "port %s is gone", id)
	return p
}

func (r *rig) writes() int { return len(r.cloud.Writes(simcloud.Neutron)) }

func optionsOf(p simcloud.Port) (all []string) {
	for _, o := range p.Options {
		all = append(all, fmt.Sprintf("v%d %s=%s", o.IPVersion, o.Name, o.Value))
	}
	slices.Sort(all)
	return all
}
