// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"log/slog"
	"net/http"
	"time"

	"ferrite/bmc"
	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// Commands hands a change to the node's owner. The reply is the one named beside the message; errors are *node.Error.
type Commands interface {
	Do(ctx context.Context, nodeUUID string, meta node.Meta, m node.Msg) (any, error)
}

// Reader is what the API reads of persistence.Store.
type Reader interface {
	persistence.Reader
	Node(uuid string) (*node.Node, bool)
	Holder(uniq string) (persistence.Key, bool)
	Nodes(after *node.Node, fn func(*node.Node) bool)
	Scan(k persistence.Kind, prefix string, fn func(persistence.Record) bool)
	ReadIndex(ctx context.Context) (node.Rev, error)
	LeaderContact() time.Time
}

// Resources changes the things that belong to no node.
type Resources interface {
	// Change steps a request and commits it; the reply is the thing as it is then, nil when it was deleted. Errors are *node.Error or those
	// of persistence.
	Change(ctx context.Context, meta node.Meta, m inventory.Change) (any, error)
}

// Hardware is what drivers say without asking a BMC.
type Hardware interface {
	// Types are the enabled hardware types.
	Types() []node.HardwareType
	// Enabled are the enabled interfaces by kind.
	Enabled() map[string][]string
	// Default is the interface of a kind that a new node of a hardware type gets when it names none.
	Default(t node.HardwareType, kind string) string
	// Validate tells by interface kind whether the node has what the driver needs.
	Validate(n *node.Node) map[string]node.Validity
	// Missing says what a provision verb needs from other servers that they do not have, nil = nothing that is known of.
	Missing(ctx context.Context, n *node.Node, verb string) error
	// BootDevices are the boot devices that the node's driver can set.
	BootDevices(n *node.Node) ([]string, error)
	// Properties describe the driver_info keys of a hardware type.
	Properties(driver string) (map[string]string, bool)
	// Drivers are the skills of all drivers.
	Drivers() node.Drivers
	// Console is what a node's console that has been started can be reached by.
	Console(n *node.Node) map[string]any
}

// Conductor is a member of the cluster as the API shows it.
type Conductor = wire.Conductor

// Members tells who serves.
type Members interface {
	Conductors() []Conductor
	// OwnerOf is the conductor that looks after a node, "" = nobody.
	OwnerOf(n *node.Node) string
	// Served is the refusal of what a node's conductor would be asked where no living one serves its group; nil = one does.
	Served(n *node.Node) error
	// Self is this conductor's name.
	Self() string
}

// Health says whether this conductor may be sent requests.
type Health interface {
	// Ready is why not, nil = it may.
	Ready() error
	// Ails is what does not go on although requests are served, "" = all does.
	Ails() string
}

// Config is what a Server is made of. Commands, Reader, Hardware and Members are needed; the rest may be zero.
type Config struct {
	Commands  Commands
	Reader    Reader
	Hardware  Hardware
	Members   Members
	Resources Resources // nil = there are only nodes and their ports
	Health    Health    // nil = always ready
	// Waits is why a request cannot be served yet by a conductor that still starts; reads are those that its copy of the log can
	// answer. Until it is nil, the parts that such a request needs are not touched. nil = all are there.
	Waits   func(reads bool) error
	Metrics http.Handler // GET /metrics; nil = 404

	// Changes are those of Reader's store; nil = no watch, no long polling and no indexes.
	Changes persistence.ChangeLog
	// Placement changes whenever Members.OwnerOf may answer differently for an unchanged node; nil = encoded nodes are not cached.
	Placement func() uint64

	// Confirmed tells when a node's BMC last confirmed its power state, zero = not yet; nil = never.
	Confirmed func(uuid string) time.Time
	// SensorHealth tells what a node's sensors said when they were read last, nil = they were not; nil = they are not read.
	SensorHealth func(uuid string) *node.Health

	Notifications Notifications // GET /v1/x/notifications; nil = 404
	Jobs          Jobs          // below /v1/x/bulk; nil = 404
	Backups       Backups       // GET /v1/x/backup; nil = 404
	Secrets       Secrets       // GET /v1/x/secrets, POST /v1/x/secrets/{rotate,drop}; nil = 404
	Joins         Joins         // /v1/x/cluster/{tokens,join}; nil = refused
	Cluster       Cluster       // below /v1/x/cluster; nil = 404

	Consoles      Consoles              // nil = their routes answer 404
	HasSerialLine func(*node.Node) bool // needed with Consoles
	ConsoleAccess []string              // ROLE:RIGHT

	Discovery Discovery // of machines that no node stands for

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

	Logger *slog.Logger // failures; nil = slog.Default()
	Audit  *slog.Logger // one line a change; nil = Logger
	// Observe is told each request's route ("GET /nodes/{node}"), status and time taken; nil = nobody.
	Observe func(route string, status int, took time.Duration)

	TLS            *tls.Config   // nil = plain HTTP
	PublicEndpoint string        // base of all links, "http://host:6385"; "" = as the request has it
	HtpasswdFile   string        // http_basic with this file; "" = noauth
	RolesFile      string        // roles of its users; "" = all are admins
	Tokens         Tokens        // Keystone tokens instead of http_basic; nil = none
	ServiceProject string        // the role service in this project counts as system member; "" = in none
	ReadWait       time.Duration // how long a read index may take (R4); 0 = 2 s
	CommandWait    time.Duration // how long a change may take, BMC calls included; 0 = 90 s
	StaleAfter     time.Duration // after a silence of the log's leader for so long, reads are served stale (R4); 0 = 10 s
	Limits         Limits        // of what clients can make the API hold
}

func (c Config) withDefaults() Config {
	if c.Keys == nil {
		keys := [][]byte{[]byte(rand.Text())}
		c.Keys = func() [][]byte { return keys }
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Audit == nil {
		c.Audit = c.Logger
	}
	if c.ReadWait <= 0 {
		c.ReadWait = 2 * time.Second
	}
	if c.CommandWait <= 0 {
		c.CommandWait = 90 * time.Second
	}
	if c.StaleAfter <= 0 {
		c.StaleAfter = 10 * time.Second
	}
	c.Limits = c.Limits.withDefaults()
	return c
}
