// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/actors"
	"ferrite/actors/monitor/problems"
	"ferrite/actors/monitor/sensors"
	"ferrite/actors/monitor/visits"
	"ferrite/bmc"
	"ferrite/cluster"
	"ferrite/cluster/clusterkey"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cluster/conductor/internal/rabbit"
	"ferrite/cluster/conductor/internal/teardown"
	"ferrite/cluster/founding"
	"ferrite/cluster/internal/paths"
	"ferrite/cluster/internal/reach"
	"ferrite/cluster/routing"
	"ferrite/console"
	imagecache "ferrite/deploy/image"
	"ferrite/deploy/ramdisklogs"
	"ferrite/httpapi/bulk"
	"ferrite/internal/host/gcburst"
	"ferrite/internal/openstack/glance"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/notify/nova"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/fact"
	"ferrite/persistence/raftstore"
)

// Conductor is one running process's worth of Ferrite. Its own fields are the parts that need the log, which the start fills in one by one.
// So only the start, what it has started, and its caller may have a Conductor. Everything else has the core, and asks core.serving.
type Conductor struct {
	core
	actorParts

	store       *raftstore.Store
	identity    string // id of this cluster's log, mixed into message ids (N2)
	trust       func() node.Trust
	resources   actors.Resources
	hop         *routing.Hop
	router      *cluster.Router   // nil in a lone conductor
	follower    *routing.Follower // likewise
	publisher   *notify.Publisher
	toRabbit    *notify.Publisher // nil = no notifications go to RabbitMQ
	sensorRelay *rabbit.Relay     // nil = no sensor data does
	nova        *nova.Caller      // nil = no callbacks to Nova

	once  sync.Once // of Shutdown
	ended error
}

// actorParts are the actors and what they need to reach machines.
type actorParts struct {
	drivers    map[string]*bmc.Driver // by interface name
	sharedBMCs *routing.SharedBMCs
	fleet      *actors.Fleet
}

// core is the part of a conductor that works without the log, so that it can answer while the start waits. waiting.go has the reasons.
type core struct {
	// The stages of the start, in their order. Each is set once, and stays so during the shutdown.
	opening   atomic.Bool                // the other members are gathered, and the data folder is being read
	lateStore lateStore                  // the log is open here, but may have no leader; see openLog
	acting    atomic.Pointer[actorParts] // the actors run; what only they and their drivers call need not check for nil
	serving   atomic.Pointer[Conductor]  // all parts run; what the API calls only after waits(false) need not check for nil

	cfg          Config
	incarnation  uint64 // random per process start (S1)
	log          *slog.Logger
	claim        *datadir.Claim
	descriptors  drivers.List
	catalog      node.Catalog
	hintPorts    map[string]string // bound addresses by setting
	relay        *routing.Relay    // of traps for the nodes of others; nil = there are no other conductors
	consoles     *console.Service
	ramdiskLogs  *ramdisklogs.Keeper
	peers        routing.Peers
	nats         natsServer // nil = none is embedded
	rejections   rabbit.Rejections
	encoder      liveEncoder
	glance       *glance.Client                    // nil = no image comes from there
	sensors      atomic.Pointer[sensors.Collector] // nil = they are not collected, or not yet
	board        *problems.Board
	healthChecks problems.Watcher
	visits       visits.Scheduler
	keys         *clusterkey.Keeper
	signers      clusterkey.Signers
	apiURL       string
	bootURL      string // "" = nothing is served to machines that boot
	front        front
	listeners    []net.Listener // of the API; its port comes first
	answers      bool           // the API is served
	placement    *routing.Placement
	teardowns    *teardown.Limiter
	repairing    atomic.Pointer[persistence.Trouble] // while the log opens; nil = nothing is damaged
	imageStats   lastKnown[imagecache.Stats]
	registered   *fact.Many[member]
	jobs         *bulk.Jobs
	baselines    baselines

	// Cluster only; nil in a lone conductor.
	gossipKeyring clusterkey.Ring
	secured       atomic.Pointer[func() *tls.Config] // TLS of the ports between conductors; nil = plaintext
	membership    *cluster.Membership
	transport     cluster.Transport
	starting      context.Context // ends with the start, or with the cause for which it is refused
	candidate     *founding.Candidate
	started       func() // marks startup as finished: peers can no longer refuse this conductor
	paths         atomic.Pointer[paths.Prober]
	bmcReach      reach.Watcher

	stopping atomic.Bool
	failed   chan error
	steps    []step // how to end what was started, in order of starting
}

// step is one thing that runs; end ends it.
type step struct {
	name string
	end  func(context.Context) error
}

// Start runs a conductor; it returns when the API answers. On an error nothing is left running.
func Start(ctx context.Context, cfg Config) (*Conductor, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	cfg.Group = strings.ToLower(cfg.Group)  // nodes store theirs in lower case
	cfg.Policy.Groups = []string{cfg.Group} // one conductor, one group
	cfg.Policy.Neutron = cfg.Neutron.Enabled()
	cfg.shareRefusals()
	cfg.SubnetTopic, cfg.EventFormat = cfg.subnetTopic(), cfg.NotificationFormat
	if err := readAccelerators(&cfg.Inspect); err != nil {
		return nil, fmt.Errorf("inspector.known_accelerators: %w", err)
	}
	if file := cfg.Inspect.RulesFile; file != "" {
		rules, flaws, err := BuiltInRules(file)
		if err != nil {
			return nil, fmt.Errorf("inspection_rules.built_in_rules: %w", err)
		}
		for _, flaw := range flaws {
			cfg.Logger.Warn(flaw)
		}
		cfg.Inspect.BuiltIn = rules
	}
	gcburst.Watch()
	c := &Conductor{core: core{cfg: cfg, log: cfg.Logger, failed: make(chan error, 4), incarnation: newIncarnation()}}
	c.registered = &fact.Many[member]{Store: &c.lateStore, Row: fact.Conductors}
	c.descriptors = c.cfg.Descriptors()
	c.catalog = c.descriptors.Catalog()
	c.placement = routing.Alone(cfg.Name, cfg.Group, c.incarnation, c.catalog.Drivers)
	if cfg.Cluster != nil && cfg.Cluster.TLS != nil {
		c.secured.Store(&cfg.Cluster.TLS)
	}
	if err := c.start(ctx); err != nil {
		down, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_ = c.unwind(down)
		return nil, err
	}
	return c, nil
}

func (c *core) began(name string, end func(context.Context) error) {
	c.steps = append(c.steps, step{name, end})
}

// APIURL is where the API answers, without /v1.
func (c *Conductor) APIURL() string { return c.apiURL }

// NATSURL is where notifications can be subscribed to; "" = nowhere.
func (c *Conductor) NATSURL() string {
	if c.nats != nil {
		return c.nats.ClientURL()
	}
	return c.cfg.NATSURL
}

// Failed reports a part that stopped by itself; the caller should shut down.
func (c *Conductor) Failed() <-chan error { return c.failed }

// Fleet gives benches and tests the actors.
func (c *Conductor) Fleet() *actors.Fleet { return c.fleet }

// Store gives benches and tests the log.
func (c *Conductor) Store() persistence.Store { return c.store }

// Ready says why requests should not come here, nil = they may.
func (c *core) Ready() error {
	if c.stopping.Load() {
		return errors.New("shutting down")
	}
	return c.notReady()
}

// fullDisk describes the restrictions of a conductor with a full disk.
const fullDisk = "the disk is nearly full: changes of this conductor's nodes are refused until there is room"

// Ails describes what is degraded while requests are still served: reads and requests for other conductors' nodes keep working.
func (c *core) Ails() string {
	if log := c.openLog(); log != nil && log.Stats().DiskLow {
		return fullDisk
	}
	return ""
}

// Shutdown ends the conductor as on SIGTERM: readyz turns red at once while requests are still served for ServeOn, then
// operations reach a safe point, BMC sessions close and the log is left in order. If the disk hangs it gives up, and the process must exit.
func (c *Conductor) Shutdown(ctx context.Context) error {
	c.once.Do(func() {
		c.stopping.Store(true)
		c.ended = c.unlessHung(c.cfg.ServeOn+hungGrace, func() error {
			c.warnOfLastWatch()
			c.handOver(ctx)
			if api := c.front.Load(); api != nil {
				api.Leave()
			}
			ctxtime.Sleep(ctx, c.cfg.ServeOn)
			return c.unwind(ctx)
		})
	})
	return c.ended
}

// unwind ends everything, last started first.
func (c *core) unwind(ctx context.Context) error {
	var all []error
	if api := c.front.Load(); api != nil { // first: it needs all the others
		if err := api.Shutdown(ctx); err != nil {
			all = append(all, fmt.Errorf("ending the API: %w", err))
		}
	}
	for i := len(c.steps) - 1; i >= 0; i-- {
		if err := c.steps[i].end(ctx); err != nil {
			all = append(all, fmt.Errorf("ending %s: %w", c.steps[i].name, err))
		}
	}
	c.steps = nil
	return errors.Join(all...)
}
