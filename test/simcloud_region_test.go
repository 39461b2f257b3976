// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simcloud"
)

// region is conductors with Keystone tokens in a simulated cloud. The cloud and the machines run in the test's process, so that
// a machine's start can be compared with Neutron's ports at that very moment.
type region struct {
	*yard
	cloud    *simcloud.Cloud
	fleet    *sim.Fleet
	machines *agents.Farm
	nova     string                  // Nova's token
	guests   []atomic.Pointer[guest] // by machine
	next     atomic.Int64            // the first machine without a node
	callers  sync.Map                // the guest of each call, by its number
	parents  sync.Map                // the network of a port or the volume of an attachment, by IDs that the cloud has chosen
}

// newRegion starts conductors, each with the flags that follow from its position, and machines for them.
func newRegion(t *testing.T, conductors, machines int, flags func(i int) []string) *region {
	t.Helper()
	r := &region{yard: &yard{ensemble: prepared(t, conductors)}, cloud: simcloud.Start(t), guests: make([]atomic.Pointer[guest], machines)}
	r.cloud.SetActiveAfter(150 * time.Millisecond) // long enough for a conductor that does not wait to switch a machine on
	r.cloud.AddUser(simcloud.User{Name: "operator", Roles: []string{"admin"}})
	r.nova, r.http.Transport = r.cloud.Token("nova"), asOperator{r.http.Transport, r.cloud.Token("operator")}

	ramdisk := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("a ramdisk")) }))
	t.Cleanup(ramdisk.Close)
	front := httptest.NewServer(http.HandlerFunc(r.passOn))
	t.Cleanup(front.Close)
	for i, s := range r.all {
		boot := fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
		r.boots = append(r.boots, "http://"+boot)
		s.args = append(s.args, "--boot-listen", boot, "--boot-url", front.URL, "--agent-api-url", front.URL, "--deploy-kernel", ramdisk.URL, "--deploy-ramdisk", ramdisk.URL,
			"--enabled-network-interfaces", "noop,flat,neutron", "--neutron-switch-timeout", "2s", "--auth-strategy", "keystone", "--rbac-service-role-elevated-access", "--ipmi-subnet-rate", "0", "--sync-power-state-interval", "1h", "--log-level", "warn")
		for _, section := range []string{"--keystone-authtoken", "--glance", "--neutron", "--cinder"} {
			s.args = append(s.args, section+"-auth-url", r.cloud.AuthURL(), section+"-username", simcloud.ServiceUser,
				section+"-password", simcloud.Password, section+"-project-name", simcloud.ServiceProject)
		}
		s.args = append(s.args, flags(i)...)
	}
	r.startAll()
	r.startMachines(machines, front.URL)
	t.Cleanup(func() {
		assert.Empty(t, r.cloud.Conflicts())
		assert.Empty(t, r.cloud.Switch().Overtaken())
		for _, s := range r.all {
			assert.NotContains(t, s.p.out.String(), simcloud.TokenPrefix, "%s has logged a token", s.name())
		}
	})
	return r
}

// asOperator adds a system admin's token to the requests that have none, except to those of machines.
type asOperator struct {
	next  http.RoundTripper
	token string
}

func (a asOperator) RoundTrip(q *http.Request) (*http.Response, error) {
	ofMachine := slices.ContainsFunc([]string{"/v1/lookup", "/v1/heartbeat", "/boot/", "/images/"}, func(p string) bool { return strings.HasPrefix(q.URL.Path, p) })
	if !ofMachine && q.Header.Get("X-Auth-Token") == "" {
		q = q.Clone(q.Context())
		q.Header.Set("X-Auth-Token", a.token)
	}
	return a.next.RoundTrip(q)
}

func (r *region) startMachines(n int, bootURL string) {
	bmcs := sim.Defaults()
	bmcs.BMCs, bmcs.Listen, bmcs.AddressBase = n, fmt.Sprintf("0.0.0.0:%d", freePort(r.t, "udp")), netip.MustParseAddr("127.1.0.1")
	var err error
	r.fleet, err = sim.New(bmcs)
	require.NoError(r.t, err)
	cfg := agents.Defaults()
	cfg.BootURL, cfg.BootFile, cfg.Speed = bootURL, r.cloud.BootScriptURL, 20
	cfg.Storage = func(v agents.Volume) error { return r.cloud.LogIn(v.Paths[0], v.Initiator, v.User, v.Secret) }
	r.machines, err = agents.New(cfg, r.fleet)
	require.NoError(r.t, err)
	r.fleet.Attach(r)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = r.fleet.Run(ctx) })
	running.Go(func() { _ = r.machines.Run(ctx) })
	r.t.Cleanup(func() {
		cancel()
		r.machines.Close()
		r.fleet.Close()
		running.Wait()
	})
}

// Boot implements sim.Machines: it checks the machine's bindings before it lets the machine start.
func (r *region) Boot(i int, device string) {
	if g := r.guests[i].Load(); g != nil {
		g.checkStart(device)
	}
	r.machines.Boot(i, device)
}

// Off implements sim.Machines.
func (r *region) Off(i int) { r.machines.Off(i) }

// guest is a machine with a node, and with networks, ports, images and a volume of its own. All their IDs and names hold the
// machine's number, so each call to a service shows whose it is.
type guest struct {
	*region
	machine int
	owner   *site
	kind    string // one of guestKinds, or noop

	mu       sync.Mutex
	stage    string
	done     []action       // calls that have succeeded
	images   [2]string      // checksums, as a disk shows them
	stop     *stop          // where its owner is to be killed
	stopped  bool           // it has come there
	fault    string         // a key of mishaps
	seen     map[string]int // what its fault has hit
	released func()         // lets a late call take effect
}

// guestKinds are two network interfaces, and two ways to a boot volume with interface flat: Nova attaches it, or the conductor does.
var guestKinds = []string{"flat", "neutron", "cinder", "cinder without Nova"}

func bootsFromVolume(kind string) bool { return strings.HasPrefix(kind, "cinder") }

// The things of a guest.
const (
	itsNode = iota
	itsInstance
	itsVolume
	itsImage // and the next one, for a rebuild
	_
	itsVIF // and the next one, which is attached later
	_
	itsTenantNetwork // and the next one
	_
	itsProvisioningNetwork
	itsCleaningNetwork
	itsRescuingNetwork
)

func (g *guest) id(thing int) string {
	return fmt.Sprintf("%08d-cafe-4000-8000-%012d", g.machine, thing)
}

var guestNumber = regexp.MustCompile(`(\d{8})-cafe-`)

func (g *guest) String() string {
	text := fmt.Sprintf("machine %d (%s)", g.machine, strings.TrimSpace(g.kind+" "+g.fault))
	if g.stop != nil {
		text += fmt.Sprintf(", owner killed %v", *g.stop)
	}
	return text
}

// mac is the address of a card. The machine boots from card 0.
func (g *guest) mac(card int) string {
	if card == 0 {
		return g.fleet.MAC(g.machine)
	}
	return fmt.Sprintf("02:00:00:00:%02x:%02x", g.machine>>8, g.machine&0xff)
}

// switchPort names the place of a card at the simulated switch.
func (g *guest) switchPort(card int) string {
	return fmt.Sprintf("0a:00:00:00:00:01/%d/%d", g.machine, card)
}

func (g *guest) initiator() string { return "iqn.2026-01.test:" + g.id(itsNode) }

// guestOf returns the guest that a call is about, or nil.
func (r *region) guestOf(call simcloud.Call) *guest {
	known, ok := r.callers.Load(call.Seq)
	if !ok { // every hook and fault asks, and the search takes the cloud's lock
		known, _ = r.callers.LoadOrStore(call.Seq, r.findGuest(call))
	}
	g, _ := known.(*guest)
	return g
}

func (r *region) findGuest(call simcloud.Call) *guest {
	text := call.Path + " " + call.Query.Encode() + " " + string(call.Body)
	if _, id, ok := strings.Cut(call.Path, "/"); ok {
		if port, ok := r.cloud.Port(id); ok {
			r.parents.Store(id, port.NetworkID)
		}
		parent, _ := r.parents.Load(id)
		text += fmt.Sprint(parent)
	}
	m := guestNumber.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	i, _ := strconv.Atoi(m[1])
	return r.guests[i].Load()
}

// action is a call without its IDs, in a stage of a guest's life.
type action struct {
	stage, service, name string
	write                bool
}

// actionOf names a call. The caller holds g.mu.
func (g *guest) actionOf(call simcloud.Call) action {
	return action{g.stage, call.Service, cmp.Or(call.Action(), call.Route), call.Write()}
}

// enroll makes a node for a new guest. Its kind may still be changed until it is equipped.
func (r *region) enroll(kind string) (*guest, error) {
	g := &guest{region: r, machine: int(r.next.Add(1)) - 1, kind: kind, seen: map[string]int{}}
	if g.machine >= len(r.guests) {
		return nil, fmt.Errorf("all %d machines are used", len(r.guests))
	}
	r.guests[g.machine].Store(g)
	return g, g.createNode()
}

func (g *guest) createNode() error {
	bmc := g.fleet.Addr(g.machine)
	fields := map[string]any{
		"uuid": g.id(itsNode), "driver": "ipmi", "deploy_interface": "direct", "rescue_interface": "agent", "boot_interface": "ipxe",
		"automated_clean": false, "properties": map[string]any{"cpu_arch": "x86_64", "capabilities": "iscsi_boot:true"},
		"driver_info": map[string]any{
			"ipmi_address": bmc.Addr().String(), "ipmi_port": bmc.Port(), "ipmi_username": "admin", "ipmi_password": "password",
			// Two networks are given by name.
			"provisioning_network": "net-" + g.id(itsProvisioningNetwork), "cleaning_network": "net-" + g.id(itsCleaningNetwork), "rescuing_network": g.id(itsRescuingNetwork),
		},
	}
	if err := g.create("/v1/nodes", fields); err != nil {
		return err
	}
	return g.poll("a conductor to be chosen for it", func() bool {
		_, doc, _ := g.ask("GET", "/v1/x/cluster/owners/"+g.id(itsNode), nil)
		i := slices.IndexFunc(g.all, func(s *site) bool { return s.name() == doc["placed"] })
		if i >= 0 {
			g.owner = g.all[i]
		}
		return i >= 0
	})
}

// equip gives the guest its things, and makes its node manageable.
func (g *guest) equip() error {
	interfaces := map[string]any{"network_interface": g.kind}
	if bootsFromVolume(g.kind) {
		interfaces = map[string]any{"network_interface": "flat", "storage_interface": "cinder"}
	}
	if err := g.set(interfaces); err != nil {
		return err
	}
	for thing := itsTenantNetwork; thing <= itsRescuingNetwork; thing++ {
		n := simcloud.Network{ID: g.id(thing), Name: "net-" + g.id(thing), Physnet: "physnet1", Subnets: []simcloud.Subnet{{ID: g.id(100 + thing), CIDR: "192.0.2.0/24"}}}
		if thing == itsTenantNetwork+1 {
			n.Physnet = "physnet2"
		}
		g.cloud.AddNetwork(n)
	}
	for i := range 2 {
		data := diskimage.Sample(fmt.Appendf(nil, "system %d of machine %d%s", i, g.machine, bytes.Repeat([]byte{' '}, 2000)))
		g.cloud.AddImage(simcloud.Image{ID: g.id(itsImage + i), Data: data})
		g.images[i] = fmt.Sprintf("sha256:%x", sha256.Sum256(data))
		g.cloud.AddPort(simcloud.Port{ID: g.id(itsVIF + i), NetworkID: g.id(itsTenantNetwork + i), DeviceID: g.id(itsInstance), DeviceOwner: "compute:nova"})
		err := g.create("/v1/ports", map[string]any{
			"node_uuid": g.id(itsNode), "address": g.mac(i), "pxe_enabled": i == 0, "physical_network": fmt.Sprint("physnet", i+1),
			"local_link_connection": map[string]any{"switch_id": "0a:00:00:00:00:01", "port_id": fmt.Sprintf("%d/%d", g.machine, i)},
		})
		if err != nil {
			return err
		}
	}
	if bootsFromVolume(g.kind) {
		g.cloud.AddVolume(simcloud.Volume{ID: g.id(itsVolume), Project: "demo"})
		if err := g.create("/v1/volume/connectors", map[string]any{"node_uuid": g.id(itsNode), "type": "iqn", "connector_id": g.initiator()}); err != nil {
			return err
		}
	}
	return g.provision("manage", "manageable", nil)
}

// bound returns the ports that name the guest's node as their host.
func (g *guest) bound() []simcloud.Port {
	host := g.id(itsNode)
	return g.cloud.Ports(func(p simcloud.Port) bool { return p.Host == host })
}

// checkStart is called at the moment when the machine starts: it must be in the network that it is meant to start in, and in no other.
// With interface flat no switch is configured, so a binding need not be ACTIVE yet.
func (g *guest) checkStart(device string) {
	if g.kind == "noop" {
		return
	}
	g.mu.Lock()
	stage := g.stage
	g.mu.Unlock()
	network := itsTenantNetwork
	switch {
	case stage == "cleaning" || stage == "delete":
		network = itsCleaningNetwork
	case g.kind == "neutron" && stage == "rescue":
		network = itsRescuingNetwork
	case g.kind == "neutron" && device == "pxe":
		network = itsProvisioningNetwork
	}
	if in := g.cloud.Switch().Network(g.switchPort(0)); g.kind == "neutron" && in != g.id(network) {
		g.t.Errorf("%v started from %q during %s: wanted its switch port in %s, and found it in %q", g, device, stage, g.id(network), in)
	}
	ports := g.bound()
	wrong := func(p simcloud.Port) bool {
		second := network == itsTenantNetwork && p.ID == g.id(itsVIF+1)
		return !p.Bound() || g.kind == "neutron" && p.Status != "ACTIVE" || p.NetworkID != g.id(network) && !second
	}
	i := slices.IndexFunc(ports, func(p simcloud.Port) bool { return p.MAC == g.mac(0) })
	if i < 0 || slices.ContainsFunc(ports, wrong) || device == "pxe" && len(ports[i].Options) == 0 {
		g.t.Errorf("%v started from %q during %s: wanted a confirmed binding in %s, with DHCP options for a network boot, and found %+v", g, device, stage, g.id(network), ports)
	}
}
