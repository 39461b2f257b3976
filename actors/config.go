// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"log/slog"
	"time"

	"ferrite/bmc"
	"ferrite/internal/config"
	"ferrite/internal/host/wallclock"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
)

// Encoder turns a notice into what the outbox keeps; none when the notification level leaves it out.
type Encoder interface {
	Encode(node.Notice) ([]notify.Message, error)
}

// Config is what a Fleet needs. Zero durations take the defaults of Defaults.
type Config struct {
	Settings
	Store   persistence.Store
	Drivers map[string]*bmc.Driver // by interface name: "ipmitool", "fake"
	Self    node.Owner             // Name and Incarnation of this process
	Encoder Encoder
	Wanted  func(*node.Node) bool   // S3: Owner(node, View) is me; nil = all
	Owner   func(*node.Node) string // names that owner, "" = none; nil = there are no other conductors
	Groups  func() []string         // conductor groups that are served now; nil = those of Policy
	Logger  *slog.Logger
	// PolicyFor returns own with the hardware types and interfaces of a node's owner; nil = all conductors have the same.
	PolicyFor func(n *node.Node, own *node.Policy) *node.Policy
	// PartsDiffer refuses a flow with parts that drivers declare, while another conductor declares others; nil = none does.
	PartsDiffer func(*node.Node) error
	// NoInstallers names a conductor that may take a node over and cannot continue an installation; nil or "" = there is none.
	NoInstallers func(*node.Node) string
	// ClusterVersion returns the version that all members understand (L1); nil = the newest.
	ClusterVersion func() clusterversion.Version
	// ProblemsSeen returns when the problems of this conductor's nodes were last seen, as in node.Confirmed; nil = nobody watches them.
	ProblemsSeen func(uuids []string) map[string]map[string]time.Time
	// Glance says that this conductor serves images from Glance.
	Glance bool
	// Lines holds the serial lines; nil = consoles carry no bytes.
	Lines Lines
	// Logs fetches the logs of ramdisks; nil = none are kept.
	Logs RamdiskLogs
	// Machines reports which nodes share a machine; nil = none do.
	Machines Machines
	// Doubts says whether the log may be older than the machines; nil = it is current.
	Doubts Doubts
	// Inspector processes inventories; nil = none is stored. Webhook runs the api-call actions of its rules.
	Inspector Inspector
	Webhook   func(ctx context.Context, args map[string]any) error
	// SubnetSettle is how long a subnet must be healthy before its recovery is announced, if there are other conductors; 20 s.
	SubnetSettle time.Duration
	// Members are the conductors that are alive and follow the log, this one included; nil = it is alone.
	Members func() []node.Owner
	// Do asks the owner of any node; nil = all nodes are ours.
	Do    func(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error)
	Clock func() time.Time // wall clock for humans; nil = wallclock.Now
	// OnEffect sees each effect before it is performed; nil = nobody does.
	OnEffect func(*node.Node, node.Effect)

	// Excused is that of sweep.Config.
	Excused func(uuid, subnet string, last bool) bool

	Hints         bool          // Sweep.Hint will be called: keep an index of addresses
	FirstRead     time.Duration // pause before the first read after a power command; 1 s
	IdleTime      time.Duration // an idle actor stops after this long without a message; 1 s
	History       HistoryLimit  // what is kept of a node's history; zero = all
	MaxOperations int           // effects that may run at once; more wait
}

// Defaults fills unset fields with Ironic's defaults.
func (c Config) Defaults() Config {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Clock == nil {
		c.Clock = wallclock.Now
	}
	if c.Wanted == nil {
		c.Wanted = func(*node.Node) bool { return true }
	}
	if c.Machines == nil {
		c.Machines = noSharing{}
	}
	if c.Doubts == nil {
		c.Doubts = noDoubts{}
	}
	if c.Members == nil {
		self := []node.Owner{{Name: c.Self.Name, Incarnation: c.Self.Incarnation}}
		c.Members = func() []node.Owner { return self }
	}
	if c.SubnetSettle == 0 {
		c.SubnetSettle = 20 * time.Second // covers the timeout of a reading that began before the network came back
	}
	if c.FirstRead == 0 {
		c.FirstRead = time.Second
	}
	if c.IdleTime == 0 {
		c.IdleTime = time.Second
	}
	if c.MaxOperations == 0 {
		c.MaxOperations = 20_000 // a third of the largest cluster can shut down at once
	}
	c.Settings = config.Complete(c.Settings)
	if c.Policy.Valid == 0 {
		c.Policy.Valid = 10 * time.Second
	}
	return c
}
