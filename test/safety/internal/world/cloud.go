// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
	"ferrite/test/safety/internal/timeline"
)

// Tenants is how many tenants there are. Each has a network for each card, and a VIF there for each machine.
const Tenants = 3

const switchID = "0a:00:00:00:00:01"

// purposes name the networks of ours.
var purposes = []string{"provisioning", "cleaning", "rescuing", "inspection", "servicing"}

func ownNetwork(purpose int) string {
	return fmt.Sprintf("00000000-0000-4000-8000-0000000000f%d", purpose)
}

func tenantNetwork(tenant, card int) string {
	return fmt.Sprintf("00000000-0000-4000-8000-0000000000%d%d", tenant, card)
}

// networkName is a network's name in the timeline.
func networkName(id string) string {
	switch {
	case id == "":
		return ""
	case id[len(id)-2] == 'f':
		return timeline.Ours
	default:
		return "tenant-" + id[len(id)-2:]
	}
}

func physnet(card int) string { return fmt.Sprint("physnet", card) }

// The IDs of a machine's node and VIFs hold its number, so that a request shows whose it is.
var machineInID = regexp.MustCompile(`(\d{8})-cafe-`)

func (m *Machine) id(thing int) string {
	return fmt.Sprintf("%08d-cafe-4000-8000-%012d", m.Index, thing)
}

// named returns the machine whose ID a text holds, or nil.
func (w *World) named(text string) *Machine {
	found := machineInID.FindStringSubmatch(text)
	if found == nil {
		return nil
	}
	i, _ := strconv.Atoi(found[1]) // eight digits
	return w.Machines[i]
}

// UUID is that of the machine's node.
func (m *Machine) UUID() string { return m.id(0) }

// VIF is a tenant's Neutron port for one card of a machine.
type VIF struct {
	ID, Network string
	Card        int
}

// VIF returns one of the machine's.
func (m *Machine) VIF(tenant, card int) VIF {
	return VIF{m.id(100 + 10*tenant + card), networkName(tenantNetwork(tenant, card)), card}
}

// Port describes a card to Ferrite. The machine boots from card 0.
func (m *Machine) Port(card int) map[string]any {
	mac := fmt.Sprintf("02:00:00:%02x:%02x:%02x", card, m.Index>>8, m.Index&0xff)
	if card == 0 {
		mac = m.Card()
	}
	return map[string]any{
		"address": mac, "pxe_enabled": card == 0, "physical_network": physnet(card),
		"local_link_connection": map[string]any{"switch_id": switchID, "port_id": fmt.Sprintf("%d/%d", m.Index, card)},
	}
}

func (m *Machine) switchPort(card int) string {
	return fmt.Sprintf("%s/%d/%d", switchID, m.Index, card)
}

func (w *World) startCloud(t *testing.T) {
	t.Helper()
	w.cloud = simcloud.New()
	require.NoError(t, w.cloud.Listen(w.cfg.Host+":0"))
	t.Cleanup(w.cloud.Close)
	w.cloud.SetActiveAfter(100 * time.Millisecond)
	add := func(id string, card int) {
		w.cloud.AddNetwork(simcloud.Network{ID: id, Name: id, Physnet: physnet(card), Subnets: []simcloud.Subnet{{CIDR: "198.18.0.0/15"}}})
	}
	for purpose := range purposes {
		add(ownNetwork(purpose), 0)
	}
	for tenant := range Tenants {
		for card := range timeline.Cards {
			add(tenantNetwork(tenant, card), card)
		}
	}
	w.cloud.Switch().Witness(w.witnessSwitch)
}

func (m *Machine) addVIFs() {
	for tenant := range Tenants {
		for card := 0; m.Switched && card < timeline.Cards; card++ {
			m.world.cloud.AddPort(simcloud.Port{ID: m.VIF(tenant, card).ID, NetworkID: tenantNetwork(tenant, card), DeviceOwner: "compute:nova"})
		}
	}
}

func (w *World) witnessSwitch(op simcloud.SwitchOp) {
	var i, card int
	if _, err := fmt.Sscanf(op.SwitchPort, switchID+"/%d/%d", &i, &card); err != nil {
		panic("the switch has no port " + op.SwitchPort)
	}
	if op.Ended.IsZero() {
		w.cfg.Log.Add(i, timeline.Rewiring{Card: card, What: string(op.Action) + " " + networkName(op.Network), Bound: w.Machines[i].bindings(card)})
		return
	}
	in, bound := networkName(w.cloud.Switch().Network(op.SwitchPort)), w.Machines[i].bindings(card)
	agrees := slices.Contains(bound, in) || in == "" && len(bound) == 0
	w.cfg.Log.Add(i, timeline.Wired{Card: card, Network: in, Astray: !op.Failed && !agrees})
}

// ports are the Neutron ports that name the machine as their host, or have the address of its first card.
func (m *Machine) ports() []simcloud.Port {
	host, mac := m.UUID(), m.world.fleet.MAC(m.Index)
	return m.world.cloud.Ports(func(p simcloud.Port) bool { return p.Host == host || p.MAC == mac })
}

func (m *Machine) binds(p simcloud.Port, card int) bool {
	return p.Bound() && slices.Contains(p.Links(), m.switchPort(card))
}

// bindings names the networks in which Neutron has bound a card. Each of ours counts by itself.
func (m *Machine) bindings(card int) (names []string) {
	seen := map[string]bool{}
	for _, p := range m.ports() {
		if m.binds(p, card) && !seen[p.NetworkID] {
			seen[p.NetworkID], names = true, append(names, networkName(p.NetworkID))
		}
	}
	return names
}

// concerns reports whether a call to Neutron is about the machine.
func (m *Machine) concerns(call simcloud.Call) bool {
	mark := m.UUID()[:len("00000000-cafe-")]
	if strings.Contains(call.Path+call.Query.Encode()+string(call.Body), mark) {
		return true
	}
	port, _ := m.world.cloud.Port(strings.TrimPrefix(call.Path, "ports/"))
	return port.Host == m.UUID()
}
