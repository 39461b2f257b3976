// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"ferrite/actors"
	"ferrite/bmc"
	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/fact"
	"ferrite/persistence/raftstore"
)

// hardware answers the API's questions about drivers.
type hardware struct {
	policy  node.Policy
	place   *routing.Placement
	catalog node.Catalog
	serving *atomic.Pointer[Conductor]
}

// driver returns the driver of an interface; nil = this conductor has none, or does not serve yet.
func (h *hardware) driver(name string) *bmc.Driver {
	if c := h.serving.Load(); c != nil {
		return c.drivers[name]
	}
	return nil
}

// fleet is for the routes that wait until the conductor serves.
func (h *hardware) fleet() *actors.Fleet { return h.serving.Load().fleet }

func (h *hardware) Plan(n *node.Node, m node.SetProvision) flowplan.Plan { return h.fleet().Plan(n, m) }

func (h *hardware) Validate(n *node.Node) map[string]node.Validity { return h.fleet().Validate(n) }

func (h *hardware) GateFacts(n *node.Node) node.Facts { return h.fleet().GateFacts(n) }

func (h *hardware) CheckVolume(ctx context.Context, n *node.Node, id, project string) error {
	return h.fleet().CheckVolume(ctx, n, id, project)
}

// BootDevices returns the devices that the node's management interface supports.
func (h *hardware) BootDevices(n *node.Node) ([]string, error) {
	if err := h.policyFor(n).Refuses("BootDevices", n, "management"); err != nil {
		return nil, err
	}
	d := h.driver(n.Interfaces["management"])
	if d == nil || d.Boot == nil {
		return nil, &node.Error{Op: "BootDevices", Node: n.UUID, Kind: node.Unsupported, Text: "Driver " + n.Driver + " does not support get_supported_boot_devices (disabled or not implemented)."}
	}
	return d.Boot.BootDevices(n), nil
}

// Properties explain driver_info (GET /v1/drivers/NAME/properties).
func (h *hardware) Properties(driver string) (map[string]string, bool) {
	t, known := node.HardwareTypeList(h.Types()).Find(driver)
	if !known {
		return nil, false
	}
	c := h.serving.Load()
	if c == nil {
		return map[string]string{}, false
	}
	if d := c.drivers[cmp.Or(t.Interfaces["power"]...)]; d != nil {
		return d.Properties, true
	}
	return map[string]string{}, len(c.drivers) > 0 // only another conductor has the driver
}

func (h *hardware) screen(n *node.Node) bmc.Screen { return h.driver(n.Interfaces["console"]).Screen }

// FindVIF asks the node's network driver.
func (h *hardware) FindVIF(ctx context.Context, n *node.Node, id string, by bmc.VIFCaller) (bmc.VIF, error) {
	if err := h.policyFor(n).Refuses("FindVIF", n, "network"); err != nil {
		return bmc.VIF{}, err
	}
	if d := h.driver(n.Interfaces["network"]); d != nil {
		if finder, ok := d.Steps.(bmc.VIFFinder); ok {
			return finder.FindVIF(ctx, n, id, by)
		}
	}
	return bmc.VIF{}, &node.Error{Node: n.UUID, Kind: node.Unsupported, Text: "Network interface " + n.Interfaces["network"] + " cannot attach Neutron ports."}
}

// Drivers are the skills of all drivers.
func (h *hardware) Drivers() node.Drivers { return h.catalog.Drivers }

// Console returns the connection details of a started console.
func (h *hardware) Console(n *node.Node) map[string]any {
	if d := h.driver(n.Interfaces["console"]); d != nil && d.Console != nil {
		return d.Console.ConsoleInfo(n)
	}
	return map[string]any{}
}

// member is this conductor as the API shows it; it is kept in the log, so that its creation time survives.
type member struct {
	Hostname     string
	Group        string
	Drivers      []string
	Announced    string `json:",omitzero"` // its cluster.Member.Drivers, by which its nodes wait for it while it is down
	CreatedAt    time.Time
	UpdatedAt    time.Time
	NotesRuns    bool `json:",omitzero"` // this version notes in its data folder when it runs (L6)
	MaxTeardowns int  `json:",omitzero"` // its max_teardowns_per_hour, or config.Auto
	Installers   bool `json:",omitzero"` // it serves installers, and continues their flows
	ChecksHealth bool `json:",omitzero"` // of its machines
	NoLocalUsers bool `json:",omitzero"` // its auth_strategy is not http_basic

	// PolicyDigest stands for the policy files that it obeys; "" = its release ignores them.
	PolicyDigest string `json:",omitzero"`

	raftstore.Consent
}

// members lists all conductors, former ones included, and says which are alive.
type members struct {
	self   member
	all    *fact.Many[member]
	alive  func() *cluster.View
	place  *routing.Placement
	policy *node.Policy
}

// Conductors lists the members, alive or not as the gossip says now: the View that places nodes may be frozen (S7).
func (m *members) Conductors() (out []httpapi.Conductor) {
	v := m.alive()
	for name, x := range m.all.All() {
		_, alive := v.Find(name)
		out = append(out, httpapi.Conductor{Hostname: name, Group: x.Group, Alive: alive, Drivers: slices.Clone(x.Drivers), CreatedAt: x.CreatedAt, UpdatedAt: x.UpdatedAt})
	}
	return out
}

// OwnerOf is the conductor that owns a node now, "" = none: only one with the node's group and hardware type may.
func (m *members) OwnerOf(n *node.Node) string {
	if !slices.Contains(m.place.PolicyFor(n, m.policy).HardwareTypes, n.Driver) {
		return ""
	}
	return m.place.Owner(n)
}

// Served returns an error if no conductor serves the node.
func (m *members) Served(n *node.Node) error {
	if err := m.place.PolicyFor(n, m.policy).Refuses("request", n); err != nil {
		return err
	}
	return m.place.Unserved("request", n)
}

// Self is this conductor's name.
func (m *members) Self() string { return m.self.Hostname }

// register writes this conductor's public facts into the log.
func register(ctx context.Context, s persistence.Store, self member) error {
	key := fact.Conductors.KeyOf(self.Hostname)
	stored, _ := s.Get(key)
	old, _ := fact.Decode[member](stored) // one that cannot be read is replaced
	self.CreatedAt = cmp.Or(old.CreatedAt, self.CreatedAt)

	tx := persistence.Tx{Del: self.Registration(old.Consent)}
	if err := fact.Put(&tx, key, stored.Rev, self); err != nil {
		return err
	}
	_, err := s.Commit(ctx, tx)
	return err
}

// identity is the cluster's id, made when the log begins. Message ids depend on it, so that two clusters which share one
// NATS, or a log restored from a backup, never use an id twice (N2).
func identity(ctx context.Context, s persistence.Store) (id string, err error) {
	err = persistence.NewSetting(s, fact.ClusterID.Key()).Update(ctx, func(stored []byte) []byte {
		id = cmp.Or(string(stored), uuid.NewString())
		if len(stored) > 0 {
			return nil
		}
		return []byte(id)
	})
	return id, err
}

// knownIdentity is the cluster's id as the local copy has it, "" = it has none yet.
func knownIdentity(s persistence.Store) string {
	return string(persistence.NewSetting(s, fact.ClusterID.Key()).Read())
}

// feed is the outbox as a publisher reads it, with the cursor of its name.
type feed struct {
	store persistence.Store
	name  string
}

// Next returns the events after a position.
func (f feed) Next(ctx context.Context, rev node.Rev, index, limit int) ([]notify.Outgoing, error) {
	events, err := f.store.Outbox(ctx, rev, index, limit)
	out := make([]notify.Outgoing, len(events))
	for i, e := range events {
		out[i] = outgoing(e)
	}
	return out, err
}

// Cursor is how far the publisher got.
func (f feed) Cursor() (node.Rev, int) { return f.store.Cursor(f.name) }

// SetCursor commits the publisher's position.
func (f feed) SetCursor(ctx context.Context, rev node.Rev, index int) error {
	return f.store.SetCursor(ctx, f.name, rev, index)
}
