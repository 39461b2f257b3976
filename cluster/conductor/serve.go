// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"strings"
	"time"

	"ferrite/actors"
	"ferrite/actors/monitor/drift"
	"ferrite/cluster"
	"ferrite/cluster/admin"
	"ferrite/cluster/conductor/internal/teardown"
	"ferrite/cluster/founding"
	"ferrite/cluster/internal/doubt"
	"ferrite/httpapi"
	"ferrite/httpapi/bulk"
	"ferrite/httpapi/web"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/enroll"
	"ferrite/node/flowplan"
	"ferrite/node/inventory/selector"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/erasures"
	"ferrite/persistence/raftstore"
)

// makeAPI makes the HTTP front, which reads the users' file. It serves once answer is called; waiting.go explains how its parts arrive.
func (c *core) makeAPI() error {
	self := member{Hostname: c.cfg.Name, Group: c.cfg.Group}
	hw := &hardware{policy: c.cfg.Policy, catalog: c.catalog, place: c.placement, serving: &c.serving}
	c.jobs = bulk.NewJobs(&c.lateStore, node.Owner{Name: c.cfg.Name, Incarnation: c.incarnation})
	c.jobs.PerProject = c.cfg.JobsPerProject
	c.baselines.Watcher = drift.New(&c.lateStore)
	c.board = c.newBoard()
	plan := func(n *node.Node, m node.SetProvision) flowplan.Plan { return c.acting.Load().fleet.Plan(n, m) }
	c.teardowns = teardown.NewLimiter(&c.lateStore, c.cfg.MaxTeardowns, plan, c.log)
	c.encoder.inner.Store(&notify.Encoder{Host: c.cfg.Name, Level: c.cfg.NotificationLevel, Format: c.cfg.NotificationFormat, Topics: c.cfg.Topics})
	answers := newAPIAnswers()
	api, err := newAPI(c.cfg, httpapi.Config{
		Commands: entry{c}, Store: &c.lateStore, Health: c, Waits: c.waits, StartWait: c.startWait(),
		Metrics: c.metricsHandler(answers), Observe: answers.observe,
		Dashboard: web.File, Hosts: c.cfg.APIHosts, Keys: c.signers.InUse, Place: c.cfg.UIPlace, Planner: enroll.Planner(c.catalog),
		SetMemberState: admin.API(c.parts).SetMemberState, SyncInterval: c.syncInterval, VNC: c.cfg.VNC, Screen: hw.screen, VIFs: hw,
		Members:  &members{self: self, all: c.registered, alive: c.living, place: c.placement, policy: &c.cfg.Policy},
		Hardware: hw, Resources: entry{c}, Discovery: c.cfg.Discovery, BIOSBootLoader: c.cfg.Direct.BIOSBootLoader, ImageFormats: c.cfg.Direct.Formats, Jobs: c.jobs,
		Logger: c.log, TLS: c.cfg.limitedAPITLS(), PublicEndpoint: c.cfg.PublicEndpoint, Proxy: c.cfg.Proxy, Limits: c.cfg.APILimits,
		Placement:   func() uint64 { return c.placement.View().Digest() },
		RamdiskLogs: c.ramdiskLogs, Consoles: c.consoles, HasSerialLine: hw.hasSerialLine, ConsoleAccess: c.cfg.ConsoleAccess,
		TypeThroughShell: c.cfg.TypeThroughShell, AgentTLS: c.cfg.Direct.AgentTLS,
		NameRequesters: c.cfg.Rabbit.Enabled(),
		CacheState:     c.cacheState, Baselines: c.baselines.Watcher, Problems: c.board,
		Lookups:   selector.Lookups{"machine_health": func(n *node.Node) []string { return []string{c.board.HealthOf(n)} }},
		Confirmed: c.confirmedAt, SensorHealth: c.sensorHealth,
		Notifications: storedNotifications{&c.lateStore, &c.encoder}, Compactor: &c.lateStore, Secrets: c.keys, Cluster: admin.API(c.parts),
		Doubts: doubts{&c.lateStore}, Teardowns: teardownLimit{c}, Joins: c.sponsor(), NetworkTraits: c.cfg.NetworkTraits, Guards: &c.cfg.Guards, FailFlows: c.cfg.PreflightFailure == "fail",
		SharedBMC: func(n *node.Node, sees func(*node.Node) bool) string {
			return c.acting.Load().sharedBMCs.Warning(n, sees)
		},
		AutoCleans: func(n *node.Node) bool { return c.acting.Load().fleet.AutoCleans(n) },
		Children:   func(uuid string) []string { return c.acting.Load().fleet.Family.Children(uuid) },
		Preflight:  c.preflight(hw),
		FullDisks:  c.fullDisks,
		UserPeers:  c.userPeers, PolicyPeers: c.policyPeers,
		Lineage: c.lineage, Versions: versions{c}, DiskUsers: c.cfg.Direct.DiskUsers, LacksRamdisk: c.lacksRamdisk,
		Holders: func(n *node.Node, i node.Identity) []*node.Node { return c.acting.Load().sharedBMCs.Holders(n, i) },
	})
	if err != nil {
		return err
	}
	c.front.Store(api)
	return nil
}

// CheckNetworkTraits reports the first mistake in a trait_based_networking_config_file.
func CheckNetworkTraits(file string) error {
	_, err := httpapi.ReadNetworkTraits(file)
	return err
}

// syncInterval follows reloads. It is 0 until the power sync runs.
func (c *core) syncInterval() time.Duration {
	if s := c.serving.Load(); s != nil {
		return s.fleet.Settings().SyncInterval
	}
	return 0
}

// answer starts serving the API, unless that has begun. Only the start calls it.
func (c *core) answer() {
	if c.answers {
		return
	}
	c.answers = true
	api := c.front.Load()
	for _, ln := range c.listeners {
		go func() {
			if err := api.Serve(ln); err != nil && !c.stopping.Load() {
				c.failed <- fmt.Errorf("API: %w", err)
			}
		}()
	}
}

// confirmedAt is when a node's BMC confirmed its power state last, zero = not yet.
func (c *core) confirmedAt(uuid string) time.Time {
	if s := c.serving.Load(); s != nil {
		return s.fleet.Sweep().ConfirmedAt(uuid)
	}
	return time.Time{}
}

// sensorHealth returns a node's latest sensor health, nil = none yet.
func (c *core) sensorHealth(uuid string) *node.Health {
	if s := c.serving.Load(); s != nil {
		return s.fleet.Sweep().Health(uuid)
	}
	return nil
}

// serve is the end of the start: all requests are served from here on.
func (c *Conductor) serve(ctx context.Context, keeper *doubt.Keeper) error {
	if err := c.register(ctx); err != nil {
		return err
	}
	c.resources = actors.Resources{Store: c.store, Encoder: c.eventEncoder(), Logger: c.log}
	allocator := &actors.Allocator{Store: c.store, Resources: &c.resources, Do: c.hop.Do, KeptOut: c.keptOut, GateFacts: c.fleet.GateFacts, Logger: c.log}
	c.spawn("teardown limit", c.teardowns.Run)
	c.spawn("allocations", c.leading(allocator.Run))
	c.trust = keeper.Trust
	c.serving.Store(c)
	c.spawn("API tokens", c.front.Load().KeepTokens)
	c.spawn("idempotency keys", c.leading(c.front.Load().ExpireReceipts))
	c.spawn("erasures", c.leading(erasures.Keeper{Store: c.store, Limits: c.cfg.Erasures, Logger: c.log}.Run))
	c.spawn("policy digest", c.announcePolicy)
	c.spawn("persons", c.front.Load().KeepPeople)
	c.spawn("user files", c.front.Load().ReportUserFiles)
	c.spawn("bulk jobs", (&bulk.Runner{
		Jobs: c.jobs, Sender: c.front.Load(), Alive: c.placement.Members, Retention: c.cfg.JobRetention, Logger: c.log, Trust: keeper.Trust, Protect: c.protect,
		Topic: func() (string, string) { return c.fleet.Settings().SubnetTopic, c.fleet.Settings().EventFormat },
	}).Run)
	c.warnOfDrivers()
	if c.membership == nil {
		c.answer()
		return nil
	}
	if err := c.membership.Update(func(m *cluster.Member) { m.Joining, m.Cluster = false, founding.Tag(c.identity) }); err != nil { // the others may send it requests
		c.log.Debug("gossip", "error", err)
	}
	return nil
}

// register puts this conductor on the list of conductors. Where the disk has no room for that it serves readers meanwhile (R4).
func (c *Conductor) register(ctx context.Context) error {
	now := time.Now().UTC()
	self := member{Hostname: c.cfg.Name, Group: c.cfg.Group, Drivers: c.cfg.Policy.HardwareTypes, CreatedAt: now, UpdatedAt: now, NotesRuns: true, MaxTeardowns: c.cfg.MaxTeardowns, Installers: c.cfg.Boot.Listen != ""}
	self.Consent, self.ChecksHealth = raftstore.ConsentOf(c.cfg.Bounds), c.cfg.Health.on()
	self.Announced = c.announcedDrivers()
	self.NoLocalUsers = c.cfg.AuthStrategy != "http_basic"
	self.PolicyDigest = c.policyFiles().Digest()
	put := func(ctx context.Context) error {
		return again(ctx, func() error { return register(ctx, c.store, self) })
	}
	switch err := put(ctx); {
	case errors.Is(err, persistence.ErrDiskLow):
		c.log.Error("the disk is nearly full: this conductor answers readers and takes only power commands until there is room", "dir", c.cfg.DataDir)
		later, stop := context.WithCancel(context.Background())
		done := make(chan struct{})
		go func() {
			defer close(done)
			for err := err; err != nil && later.Err() == nil; err = put(later) {
				ctxtime.Sleep(later, time.Second)
			}
		}()
		c.began("registration", func(context.Context) error { stop(); <-done; return nil })
	case err != nil:
		return fmt.Errorf("registering this conductor: %w", err)
	}
	return nil
}

// profile serves pprof on a loopback port when asked to.
func (c *core) profile() error {
	if c.cfg.PprofListen == "" {
		return nil
	}
	ln, err := net.Listen("tcp", c.cfg.PprofListen)
	if err != nil {
		return fmt.Errorf("pprof_listen %s: %w", c.cfg.PprofListen, err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", commandLine)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	c.serveHTTP("pprof", &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}, ln)
	return nil
}

// commandLine is pprof's, without the passwords that settings on it may hold (L3).
func commandLine(w http.ResponseWriter, _ *http.Request) {
	r := redact.New()
	r.Learn(os.Args)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, r.Text(strings.Join(os.Args, "\x00")))
}
