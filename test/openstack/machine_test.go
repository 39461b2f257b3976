// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
)

// machine is a simulated machine and its node. It has three cards: the one that boots and a spare one on physnet1, and one on physnet2.
type machine struct {
	*cloud
	name, node, flavor string
	driver             string // network interface
	fleet              *sim.Fleet
	agents             *agents.Farm

	mu     sync.Mutex // guards below
	volume string     // that it boots from; "" = none
	boots  []boot     // since they were last checked
}

// The cards of a machine.
const (
	bootCard = iota
	spareCard
	otherCard
)

func (m *machine) mac(card int) string {
	if card == bootCard {
		return m.fleet.MAC(0)
	}
	return fmt.Sprintf("52:%02x", card) + m.fleet.MAC(0)[5:]
}

func (m *machine) bmc() *sim.BMC         { return m.fleet.BMC(0) }
func (m *machine) ledger() agents.Ledger { return m.agents.Look(0) }
func (m *machine) class() string         { return fmt.Sprintf("CUSTOM_%s_%d", strings.ToUpper(m.name), m.run) }

// newMachine simulates a machine until the test ends. Each is a fleet of its own, because only a single BMC can listen on loopback alone.
// While no boot server answers, its agent calls fallbackAPI.
func (c *cloud) newMachine(t *testing.T, number byte, name, driver, fallbackAPI string) *machine {
	t.Helper()
	m := &machine{cloud: c, name: name, node: uuid.NewString(), driver: driver}
	address := netip.AddrFrom4([4]byte{127, 22, byte(c.run), number})
	m.fleet = simtest.Fleet(t, func(cfg *sim.Config) { cfg.BMCs, cfg.AddressBase, cfg.Listen = 1, address, address.String()+":22023" })
	cfg := agents.Defaults()
	cfg.BootURL, cfg.Listen, cfg.Boot, cfg.Step, cfg.Speed = "http://"+bootAddress, fmt.Sprint("127.0.0.1:", 22030+int(number)), time.Second, 2*time.Second, 10
	cfg.APIURL = fallbackAPI
	cfg.BootFile = func(string) string { // as DHCP would name it; after an error the machine gets no volume, and its test fails
		_, script, _ := m.plugs()
		return script
	}
	var err error
	m.agents, err = agents.New(cfg, m.fleet)
	require.NoError(t, err)

	// The first machines of all fleets would have the same board and disk.
	m.answerAs(newBoard(), false)
	m.agents.SetDrives(0, []agents.Drive{newDrive("/dev/sda", 10)})

	done := make(chan error, 1)
	go func() { done <- m.agents.Run(context.Background()) }()
	t.Cleanup(func() { m.agents.Close(); assert.NoError(t, <-done) })
	return m
}

// enroll creates the node with its ports and flavor, and makes it manageable. The fields add to the node's or replace them.
func (m *machine) enroll(t *testing.T, fields object) {
	t.Helper()
	at := m.fleet.Addr(0)
	node := object{
		"uuid": m.node, "name": fmt.Sprint(m.name, m.run), "driver": "ipmi", "boot_interface": "ipxe", "deploy_interface": "direct",
		"network_interface": m.driver, "resource_class": strings.TrimPrefix(m.class(), "CUSTOM_"), "properties": object{"cpu_arch": "x86_64", "local_gb": 100},
		"driver_info": object{
			"ipmi_address": at.Addr().String(), "ipmi_port": at.Port(), "ipmi_username": "admin", "ipmi_password": "password",
			"deploy_kernel": m.kernel.ID, "deploy_ramdisk": m.ramdisk.ID, "rescue_kernel": m.kernel.ID, "rescue_ramdisk": m.ramdisk.ID,
		},
	}
	for k, v := range fields {
		node[k] = v
	}
	m.system.call(t, "POST", bareMetal+"/nodes", node, nil)
	for card, physical := range []string{"physnet1", "physnet1", "physnet2"} {
		m.system.call(t, "POST", bareMetal+"/ports", object{
			"node_uuid": m.node, "address": m.mac(card), "physical_network": physical, "pxe_enabled": card == bootCard,
			"local_link_connection": object{"switch_id": "52:54:00:00:00:01", "port_id": m.mac(card)},
		}, nil)
	}
	m.flavor = m.admin.create(t, nova, "flavor", object{"name": m.class() + m.node[:8], "ram": 1024, "vcpus": 1, "disk": 10})
	specs := object{"resources:" + m.class(): "1", "resources:VCPU": "0", "resources:MEMORY_MB": "0", "resources:DISK_GB": "0"}
	m.admin.call(t, "POST", nova+"/flavors/"+m.flavor+"/os-extra_specs", object{"extra_specs": specs}, nil)
	m.provision(t, "manage", "manageable")
}

// record is what the bare metal service says about a node.
type record struct {
	State     string `json:"provision_state"`
	LastError string `json:"last_error"`
	Instance  string `json:"instance_uuid"`
	Conductor string
}

func (m *machine) record(t *testing.T) (r record) {
	t.Helper()
	m.system.call(t, "GET", bareMetal+"/nodes/"+m.node, nil, &r)
	return r
}

func (m *machine) provision(t *testing.T, verb, state string) {
	t.Helper()
	m.system.call(t, "PUT", bareMetal+"/nodes/"+m.node+"/states/provision", object{"target": verb}, nil)
	m.awaitState(t, state)
}

func (m *machine) awaitState(t *testing.T, state string) {
	t.Helper()
	await(t, func() error {
		r := m.record(t)
		require.NotRegexp(t, "fail|error", r.State, r.LastError)
		return unless(r.State == state, "the node is not %s: %+v", state, r)
	})
}

// hypervisor returns Nova's ID for the node; "" = Nova does not list it.
func (m *machine) hypervisor(t *testing.T) string {
	t.Helper()
	var all struct {
		Hypervisors []struct {
			ID   string
			Node string `json:"hypervisor_hostname"`
		}
	}
	m.admin.call(t, "GET", nova+"/os-hypervisors", nil, &all)
	for _, h := range all.Hypervisors {
		if h.Node == m.node {
			return h.ID
		}
	}
	return ""
}

// awaitOffer waits until Nova can schedule a server on the machine.
func (m *machine) awaitOffer(t *testing.T) {
	t.Helper()
	await(t, func() error {
		offered, err := m.offered()
		if err != nil {
			return err
		}
		return unless(offered && m.hypervisor(t) != "", "Nova does not offer the machine")
	})
}

// awaitNoOffer waits until Nova has withdrawn the machine.
func (m *machine) awaitNoOffer(t *testing.T) {
	t.Helper()
	await(t, func() error {
		offered, err := m.offered()
		require.NoError(t, err)
		return unless(!offered, "Nova still offers the machine: %+v", m.record(t))
	})
}

// offered reports whether Placement names the machine to Nova's scheduler.
func (m *machine) offered() (bool, error) {
	var offers struct {
		Providers object `json:"provider_summaries"`
	}
	err := m.admin.get(placement+"/allocation_candidates?resources="+m.class()+":1", &offers)
	return offers.Providers[m.node] != nil, err
}

// port is a port in Neutron.
type port struct {
	ID, Status string
	Network    string `json:"network_id"`
	MAC        string `json:"mac_address"`
	Host       string `json:"binding:host_id"`
	Binding    string `json:"binding:vif_type"`
	Profile    struct {
		Links []struct {
			Port string `json:"port_id"`
		} `json:"local_link_information"`
	} `json:"binding:profile"`
	Options []option `json:"extra_dhcp_opts"`
}

type option struct {
	Name  string `json:"opt_name"`
	Value string `json:"opt_value"`
}

// unbound marks a port that has a card's MAC address, but connects nothing.
const unbound = " is unbound"

// plugs describes each of Neutron's ports that is bound to the node or has one of its MAC addresses: "NETWORK/CARD", followed by
// whatever is wrong with it. script is the URL that the boot card's DHCP options give to iPXE.
func (m *machine) plugs() (plugs []string, script string, err error) {
	var all struct{ Ports []port }
	if err := m.admin.get(neutron+"/ports", &all); err != nil {
		return nil, "", err
	}
	names := map[string]string{}
	for name, id := range m.networks {
		names[id] = name
	}
	for _, p := range all.Ports {
		card := slices.Index([]string{m.mac(bootCard), m.mac(spareCard), m.mac(otherCard)}, p.MAC)
		if card < 0 && p.Host != m.node {
			continue
		}
		plug := fmt.Sprintf("%s/%d", names[p.Network], card)
		switch {
		case p.Host == "" && p.Binding == "unbound":
			plugs = append(plugs, plug+unbound)
			continue
		case p.Host != m.node || p.Binding != "other":
			plug += fmt.Sprintf(" is %s at host %q", p.Binding, p.Host)
		case m.driver == "neutron" && p.Status != "ACTIVE":
			plug += " is " + p.Status
		case m.driver == "neutron" && (len(p.Profile.Links) != 1 || p.Profile.Links[0].Port != p.MAC):
			plug += fmt.Sprintf(" has the switch ports %v", p.Profile.Links)
		}
		plugs = append(plugs, plug)
		for _, o := range p.Options {
			if card == bootCard && o.Name == "tag:ipxe,67" {
				script = o.Value
			}
		}
	}
	slices.Sort(plugs)
	return plugs, script, nil
}

// awaitPlugs waits until Neutron has exactly these ports for the machine.
func (m *machine) awaitPlugs(t *testing.T, want ...string) {
	t.Helper()
	await(t, func() error {
		got, _, err := m.plugs()
		return unless(err == nil && slices.Equal(got, want), "Neutron has the ports %q, wanted %q (%v)", got, want, err)
	})
}

// boot is what Neutron and Cinder recorded at the moment when the machine was switched on.
type boot struct {
	plugs    string
	ipxe     bool // DHCP names a script of the conductors
	attached int  // attachments of its volume
	err      error
}

// fromDisk and fromNetwork are boots with only the boot card in a network.
func fromDisk(network string) boot    { return boot{plugs: network + "/0"} }
func fromNetwork(network string) boot { return boot{plugs: network + "/0", ipxe: true} }

// watch records the machine's boots from now on.
func (m *machine) watch() { m.fleet.OnPower(m.witness) }

// witness runs before the BMC answers the command, so the conductor cannot go on meanwhile.
func (m *machine) witness(_ int, on bool) {
	if !on {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	plugs, script, err := m.plugs()
	plugs = slices.DeleteFunc(plugs, func(p string) bool { return strings.HasSuffix(p, unbound) }) // the tenant's port, while an agent runs
	b := boot{plugs: strings.Join(plugs, ", "), ipxe: strings.HasPrefix(script, "http://"+bootAddress+"/boot/"), err: err}
	if m.volume != "" && err == nil {
		var v volume
		v, b.err = m.readVolume(m.volume)
		b.attached = len(v.Attachments)
	}
	m.boots = append(m.boots, b)
}

// booted checks all boots since the last check. DHCP options may stay behind where none are needed.
func (m *machine) booted(t *testing.T, want ...boot) {
	t.Helper()
	m.mu.Lock()
	got := m.boots
	m.boots = nil
	m.mu.Unlock()
	for i := range min(len(got), len(want)) {
		got[i].ipxe = got[i].ipxe && want[i].ipxe
	}
	assert.Equal(t, want, got, "the machine's boots")
}

// awaitRunning waits until the machine runs a system, its rescue system, or nothing because it is off.
func (m *machine) awaitRunning(t *testing.T, state agents.State) {
	t.Helper()
	await(t, func() error {
		l := m.ledger()
		require.NotEqual(t, agents.Nothing, l.State, l.Note)
		return unless(l.State == state, "the machine is in state %q, wanted %q: %s", l.State, state, l.Note)
	})
}

// holds checks that the disk has the image and a config drive.
func (m *machine) holds(t *testing.T, i image) {
	t.Helper()
	disk := m.ledger().Disk
	require.NotNil(t, disk, "the disk is empty")
	assert.Equal(t, i.Size, disk.Bytes)
	assert.Equal(t, i.sum, disk.Checksum)
	assert.True(t, disk.Checked, "the agent has verified the checksum")
	assert.Equal(t, "config-2", disk.DriveLabel)
}
