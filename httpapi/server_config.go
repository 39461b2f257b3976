// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"log/slog"
	"net/http"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/deploy/preflight"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/internal/config"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
)

// Commands hands a change to the node's owner. The reply is the one named beside the message; errors are *node.Error.
type Commands interface {
	Do(ctx context.Context, nodeUUID string, meta node.Meta, m node.Msg) (any, error)
}

// Resources changes the resources that belong to no node.
type Resources interface {
	// Change applies a request and commits it. It returns the updated resource, or nil after a deletion. Errors are *node.Error or
	// persistence errors.
	Change(ctx context.Context, meta node.Meta, m inventory.Change) (any, error)
}

// Hardware provides the driver information that needs no BMC call.
type Hardware interface {
	preflight.Planner
	// Types are the hardware types that a running conductor has enabled.
	Types() []node.HardwareType
	// Offered has the interfaces that the running conductors offer for a hardware type, and their defaults.
	Offered(t node.HardwareType) node.Policy
	// CheckVolume returns a *node.Error unless a project may attach a volume to the node.
	CheckVolume(ctx context.Context, n *node.Node, id, project string) error
	// BootDevices are the boot devices that the node's driver can set.
	BootDevices(n *node.Node) ([]string, error)
	// Properties describe the driver_info keys of a hardware type.
	Properties(driver string) (map[string]string, bool)
	// Drivers returns the capabilities of all drivers.
	Drivers() node.Drivers
	// GateFacts returns the facts from which the protections of a machine follow.
	GateFacts(n *node.Node) node.Facts
	// Console returns the connection details of a node's started console.
	Console(n *node.Node) map[string]any
}

// Conductor is a member of the cluster as the API shows it.
type Conductor = wire.Conductor

// Members reports the conductors and which nodes they own.
type Members interface {
	Conductors() []Conductor
	// OwnerOf returns the conductor that manages a node, "" = none.
	OwnerOf(n *node.Node) string
	// Served returns an error if no live conductor has the node's group and drivers.
	Served(n *node.Node) error
	// Self is this conductor's name.
	Self() string
}

// Health says whether this conductor may be sent requests.
type Health interface {
	// Ready returns the reason why the conductor is not ready, or nil.
	Ready() error
	// Ails describes what is degraded although requests are served, "" = nothing.
	Ails() string
}

// Config configures a Server. Commands, Store, Hardware and Members are required; the rest may be zero.
type Config struct {
	Commands  Commands
	Store     persistence.Store // the local replica, and the records that the API keeps itself
	Hardware  Hardware
	Members   Members
	Resources Resources // nil = there are only nodes and their ports
	Health    Health    // nil = always ready
	// Waits returns why a starting conductor cannot serve a request yet; reads = the local replica can answer the request. Until it returns
	// nil, the server does not touch the components that the request needs. A nil Waits means that all are ready.
	Waits   func(reads bool) error
	Metrics http.Handler // GET /metrics; nil = 404

	// StartWait bounds how long one request is held for Waits; 0 = for as long as a usual start takes.
	StartWait time.Duration

	// Versions is asked by the routes of a feature that needs a cluster version above the floor.
	Versions Versions

	// Placement changes whenever Members.OwnerOf may answer differently for an unchanged node; nil = encoded nodes are not cached.
	Placement func() uint64

	// Confirmed returns when a node's BMC last confirmed its power state, zero = not yet; nil = never.
	Confirmed func(uuid string) time.Time
	// SensorHealth returns a node's last sensor health, or nil if there is none. A nil func means that sensors are not read.
	SensorHealth func(uuid string) *node.Health

	// Lookups answer the fields of package selector whose values only the conductor has. Those of mac, bmc, baseline and drift are built in.
	Lookups selector.Lookups

	Notifications Notifications // GET /v1/x/notifications; nil = 404
	Jobs          Jobs          // below /v1/x/bulk; nil = 404
	Compactor     Compactor     // POST /v1/x/compact; nil = 404
	Doubts        Doubts        // /v1/x/doubt; nil = 404
	Teardowns     TeardownLimit // /v1/x/teardown-limit; nil = 404
	Secrets       Secrets       // GET /v1/x/secrets, POST /v1/x/secrets/{rotate,drop}; nil = 404
	Joins         Joins         // /v1/x/cluster/{tokens,join}; nil = refused
	Cluster       Cluster       // below /v1/x/cluster; nil = 404

	RamdiskLogs RamdiskLogs // nil = none are kept, and their routes answer 404

	Consoles      Consoles              // nil = their routes answer 404
	HasSerialLine func(*node.Node) bool // needed with Consoles
	ConsoleAccess []string              // ROLE:RIGHT

	TypeThroughShell bool // all writers may type where SSH leads through a BMC's shell

	Discovery      Discovery // of machines that are not enrolled
	BIOSBootLoader bool      // agents are told that they may run an image's grub-install
	FailFlows      bool      // preflight_failure is fail
	ImageFormats   []string  // agents are told that they may write these; none = the setting's default
	AgentTLS       agent.TLS // agents are told to keep to it

	Children func(uuid string) []string // the UUIDs of the children of a node; nil = none has any

	Preflight *preflight.Checker // asks other servers about the files of a request; nil = none is asked

	Baselines  Baselines                         // below /v1/x/baselines; nil = 404
	Problems   Problems                          // below /v1/x/problems; nil = 404
	CacheState func(url, checksum string) string // of a named image on this conductor; needed to list them

	Dashboard Files    // below /ui; nil = 404
	Hosts     []string // further names by which browsers may reach a loopback API without users
	// Keys are the cluster keys, the current one first. They sign cookies and tokens; nil = a random key does.
	Keys func() [][]byte

	Place        []string             // the fields that hold a node's site, rack and unit; nil = not reported
	SyncInterval func() time.Duration // of the power sync; nil = not reported
	Planner      Planner              // below /v1/x/enroll; nil = 404
	// SetMemberState is Cluster.SetState for any member; nil = 404.
	SetMemberState func(ctx context.Context, name, state string) error

	VNC    VNC
	Screen func(*node.Node) bmc.Screen // needed if a driver is graphical

	VIFs bmc.VIFFinder // needed if a network driver passes VIFs on to Neutron

	Logger *slog.Logger // failures; nil = slog.Default()
	Audit  *slog.Logger // one line per change; nil = Logger
	// Observe receives each request's route ("GET /v1/nodes/{node}"), status and duration, without the wait of a
	// long poll. It may be nil.
	Observe func(route string, status int, took time.Duration)

	// Tokens authenticates callers by Keystone instead of http_basic; nil = it does not. Shutdown closes it.
	Tokens *keystone.Validator

	Lineage func() Lineage // of Store, for sessions and API tokens; nil = it never changes
	Company sso.Settings   // the company sign-in of http_basic

	// UserPeers lists the conductors whose users and roles are compared; nil = this one is alone.
	UserPeers func() []UserPeer

	// NameRequesters adds the caller's user and project to notifications.
	NameRequesters bool

	// PolicyFiles change the policy for callers from Keystone.
	PolicyFiles policy.Files
	// PolicyPeers lists the policies of the living conductors; nil = this one is alone.
	PolicyPeers func() []PolicyPeer

	TLS            *tls.Config   // nil = plain HTTP
	PublicEndpoint string        // base of all links, "http://host:6385"; "" = as the request has it
	Proxy          Proxy         // what a proxy in front of the API may report and ask
	HtpasswdFile   string        // http_basic with this file; "" = noauth
	RolesFile      string        // roles of its users; "" = all are admins
	NetworkTraits  string        // file of trait-based networking; "" = off
	ServiceProject string        // the role service in this project counts as system member; "" = in none
	ReadWait       time.Duration // how long a read index may take (R4); 0 = 2 s
	CommandWait    time.Duration // how long a change may take, BMC calls included; 0 = 90 s
	StaleAfter     time.Duration // reads are served stale once the leader has been silent this long (R4); 0 = 10 s
	Limits         Limits        // on the resources that clients can consume
	Guards         *Guards       // nil = the defaults of their settings

	// SharedBMC describes the other nodes behind a node's BMC to a caller, "" = there are none; it may be nil.
	SharedBMC func(n *node.Node, sees func(*node.Node) bool) string
	// Holders returns other nodes whose machines have a value of an identity; it may be nil.
	Holders func(n *node.Node, i node.Identity) []*node.Node
	// DiskUsers returns the nodes in use that may have or protect a disk (D4); it may be nil.
	DiskUsers func(*node.Node, *rootdevice.Device) []*node.Node
	// LacksRamdisk reports whether the settings of no conductor name a ramdisk; nil = that is not known.
	LacksRamdisk func() bool
	// AutoCleans reports whether the settings have a node cleaned automatically; nil = they do.
	AutoCleans func(*node.Node) bool

	FullDisks func() []string // names the conductors whose disks leave the log without a majority; may be nil
}

func (c Config) withDefaults() Config {
	if c.UserPeers == nil {
		c.UserPeers = func() []UserPeer { return nil }
	}
	if c.Lineage == nil {
		c.Lineage = func() Lineage { return Lineage{} }
	}
	if c.Keys == nil {
		keys := [][]byte{[]byte(rand.Text())}
		c.Keys = func() [][]byte { return keys }
	}
	c.Logger = cmp.Or(c.Logger, slog.Default())
	c.Audit = cmp.Or(c.Audit, c.Logger)
	if c.ReadWait <= 0 {
		c.ReadWait = 2 * time.Second
	}
	if c.CommandWait <= 0 {
		c.CommandWait = 90 * time.Second
	}
	if c.StaleAfter <= 0 {
		c.StaleAfter = 10 * time.Second
	}
	if c.Children == nil {
		c.Children = func(string) []string { return nil }
	}
	if c.Preflight == nil {
		c.Preflight = &preflight.Checker{Planner: c.Hardware}
	}
	if c.Guards == nil {
		c.Guards = new(config.Defaults(Guards{}))
	}
	return c
}
