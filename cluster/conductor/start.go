// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"path/filepath"
	"time"

	"ferrite/actors"
	"ferrite/cluster"
	"ferrite/cluster/admin"
	"ferrite/cluster/certs"
	"ferrite/cluster/clusterkey"
	"ferrite/cluster/internal/doubt"
	"ferrite/cluster/routing"
	"ferrite/deploy/inspect/webhook"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/notify/embedded"
	"ferrite/persistence/datadir"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/seal"
)

// start starts all parts, one after the other.
func (c *Conductor) start(ctx context.Context) error {
	if err := c.prepare(ctx); err != nil {
		return err
	}
	firstSeen, err := c.open(ctx)
	if err != nil {
		return err
	}
	if err := c.settle(ctx); err != nil {
		return err
	}
	keeper, err := c.judgeLog(ctx, firstSeen)
	if err != nil {
		return err
	}
	act := func(context.Context) error { return c.act(keeper) }
	for _, next := range []func(context.Context) error{c.messaging, c.callback, c.sendToRabbit, act, c.collect, c.watchBaselines, c.watchHealth} {
		if err := next(ctx); err != nil {
			return err
		}
	}
	return c.serve(ctx, keeper)
}

// prepare binds all ports and reads all files before any other conductor learns of this one: a later failure would leave peers waiting
// for it.
func (c *core) prepare(ctx context.Context) error {
	if err := c.cfg.vacant(); err != nil {
		return err
	}
	if err := c.listen(); err != nil {
		return err
	}
	if err := c.profile(); err != nil {
		return err
	}
	c.makeRoom(ctx)
	claim, err := datadir.Take(datadir.Disk{Dir: c.cfg.DataDir, MinFree: c.cfg.MinFree})
	if err != nil {
		return err
	}
	c.claim = claim
	c.began("folder", func(context.Context) error { return claim.Release() })
	if err := c.readKeys(); err != nil {
		return err
	}
	if err := c.startNATS(); err != nil {
		return err
	}
	if err := c.listenHints(); err != nil {
		return err
	}
	if err := c.makeConsoles(); err != nil {
		return err
	}
	if err := c.listenBoot(); err != nil {
		return err
	}
	c.spawn("certificates", func(ctx context.Context) error { certs.Watch(ctx, c.log, c.expiries); return nil })
	c.makeRamdiskLogs()
	return c.makeAPI()
}

// settle finds out whose log this is, and whether this conductor may take part in it.
func (c *Conductor) settle(ctx context.Context) error {
	if err := again(ctx, func() error { _, err := c.store.ReadIndex(ctx); return err }); err != nil {
		return fmt.Errorf("the log did not come up: %w", err)
	}
	if c.membership != nil {
		c.candidate.MeetVoters(ctx, c.store.Members.Voters)
	}
	if err := again(ctx, func() (err error) { c.identity, err = identity(ctx, c.store); return err }); err != nil {
		return fmt.Errorf("the cluster's id: %w", err)
	}
	if c.membership != nil {
		if err := c.candidate.CheckCluster(ctx, c.identity, c.cfg.DataDir); err != nil {
			return err
		}
		c.placement.Set(c.own(c.membership.View()))
		c.started()
	}
	if err := again(ctx, func() error { return c.agree(ctx, c.store) }); err != nil {
		return err
	}
	if err := again(ctx, func() error { return c.store.Versions.ReachFloor(ctx) }); err != nil {
		return fmt.Errorf("the cluster version could not be raised to the lowest that this release needs: %w", err)
	}
	c.store.Versions.Watch()
	return nil
}

// readKeys reads the cluster keys, or makes the first one.
func (c *core) readKeys() (err error) {
	file := c.cfg.KeyFile
	all := append([][]byte{c.cfg.Key}, c.cfg.Keys...)
	if c.cfg.Key == nil {
		file = filepath.Join(c.cfg.DataDir, "cluster.key")
		if all, err = clusterkey.OfFolder(c.cfg.DataDir); err != nil {
			return err
		}
	}
	c.keys = clusterkey.NewKeeper(file, c.log)
	c.cfg.Key, c.cfg.Keys = all[0], all[1:]
	c.signers.Use(all) // until the store says which of them are in use, before it serves anything
	if c.cfg.Cluster == nil {
		return nil
	}
	now, err := seal.KeysFor(c.cfg.DataDir, all)
	c.gossipKeyring.Set(now)
	return err
}

// open opens the log. In a cluster it waits for enough members; reads are served as soon as there is a replica. It returns the
// function that ends watchPeers; nil = there is no cluster.
func (c *Conductor) open(ctx context.Context) (firstSeen func() *cluster.View, err error) {
	if c.cfg.Cluster == nil {
		return nil, c.joinLog(ctx, nil)
	}
	members, err := c.gossip(ctx, c.gossipKeyring.Get())
	if err != nil {
		return nil, err
	}
	return c.watchPeers(), c.joinLog(ctx, members)
}

// joinLog opens the data folder and joins the other members, if there are any.
func (c *Conductor) joinLog(ctx context.Context, members *raftstore.Net) error {
	refused := func(err error) error {
		if c.starting != nil && c.starting.Err() != nil && ctx.Err() == nil {
			return context.Cause(c.starting)
		}
		return err
	}
	c.opening.Store(true)
	store, err := raftstore.Begin(raftstore.Config{
		Net: members, Dir: c.cfg.DataDir, Claim: c.claim, Name: c.cfg.Name, Incarnation: c.incarnation, Key: c.cfg.Key, Keys: c.cfg.Keys, Logger: c.log,
		KeepKey: c.keys.Keep, KeysChanged: c.newKeys, KeysInUse: c.signers.Use, DropKey: c.keys.Drop, Bounds: c.cfg.Bounds,
		Repairing: c.noteRepair, Restart: c.cfg.Restart, Exit: c.cfg.Exit, RenewKeys: c.keys.RenewIn(c.cfg.DataDir), Stop: c.stopStart(ctx),
	})
	if err != nil {
		return refused(err)
	}
	c.began("store", func(context.Context) error { return store.Close() })
	c.store = store
	c.keys.Attach(store)
	c.lateStore.open(store)
	if err := store.Join(); err != nil {
		return refused(err)
	}
	if c.membership != nil {
		if err := c.membership.Update(func(m *cluster.Member) { m.Fresh = false }); err != nil {
			c.log.Debug("gossip", "error", err)
		}
	}
	return nil
}

// startNATS starts the embedded NATS server, if one is configured.
func (c *core) startNATS() error {
	if c.cfg.NATSURL != "" || c.cfg.NATSListen == "" {
		return nil
	}
	cfg, err := c.natsConfig()
	if err != nil {
		return err
	}
	s, err := embedded.Start(cfg)
	if err != nil {
		return err
	}
	c.nats = s
	c.began("nats", func(context.Context) error { s.Shutdown(); return nil })
	return nil
}

// messaging starts the publisher. A NATS that cannot be reached stops nothing.
func (c *Conductor) messaging(ctx context.Context) error {
	link := notify.Link{URL: c.cfg.NATSURL, Name: "ferrite-" + c.cfg.Name, JetStream: c.cfg.NATSJetStream, Cluster: c.identity}
	if c.nats != nil {
		c.gossipKeyring.Poke() // the keys may have changed since it began
		if err := c.joinBus(); err != nil {
			return err
		}
		if c.speaksTLS() {
			c.spawn("certificate of NATS", c.renewRoutes)
		}
		link.InProcess = c.nats
	}
	if c.nats == nil && c.cfg.NATSURL == "" {
		return nil
	}
	bus, err := notify.Connect(link)
	if err != nil {
		return fmt.Errorf("nats_url: %w", err)
	}
	if err := again(ctx, func() error { return enter(ctx, c.store, natsCursor, 0) }); err != nil {
		return err
	}
	c.publisher = notify.New(notify.Config{Feed: feed{c.store, natsCursor}, Bus: bus, Logger: c.log, Cluster: c.identity})
	c.spawn("publisher", func(ctx context.Context) error {
		ctxtime.Sleep(ctx, c.waitForListeners())
		return c.leading(c.publisher.Run)(ctx)
	})
	return nil
}

// act starts drivers and actors.
func (c *Conductor) act(keeper *doubt.Keeper) (err error) {
	if c.drivers, err = c.descriptors.Start(c.host()); err != nil {
		return err
	}
	c.ration(c.placement.View())
	c.sharedBMCs = routing.NewSharedBMCs(c.store, c.catalog.Drivers) // before any machine is switched
	c.sharedBMCs.ListsOutlets = c.listsOutlets
	routed := make(chan struct{}) // closed once requests can be routed to other owners
	defer close(routed)
	f := actors.New(actors.Config{
		Settings: c.cfg.Settings, History: c.cfg.History, Doubts: keeper,
		Machines: c.sharedBMCs, Store: c.store, Drivers: c.drivers, Self: node.Owner{Name: c.cfg.Name, Incarnation: c.incarnation},
		Logger: c.log, Encoder: c.eventEncoder(), Lines: c.consoles, Logs: c.ramdiskLogs,
		Inspector: c.cfg.Inspect, Webhook: webhook.Call, PartsDiffer: c.placement.PartsDiffer, PolicyFor: c.placement.PolicyFor, Glance: c.cfg.servesGlance(),
		NoInstallers: c.noInstallers, ProblemsSeen: c.healthChecks.Seen, OnEffect: c.cfg.OnEffect, Owner: c.placement.Owner,
		Wanted: c.placement.Mine, Groups: c.placement.Groups, Members: c.placement.Members, SubnetSettle: c.cfg.subnetSettle, Hints: c.takesHints(),
		Excused: c.bmcReach.Excused, ClusterVersion: versions{&c.core}.current,
		Do: func(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
			<-routed
			return c.hop.Do(ctx, uuid, meta, m)
		},
	})
	c.fleet = f
	c.acting.Store(&c.actorParts)
	c.sharedBMCs.OnChange, c.sharedBMCs.SweepTime = f.Retell, func() time.Duration { return f.Settings().SyncInterval }
	c.spawn("consoles", c.consoles.Run)
	c.spawn("ramdisk logs", c.ramdiskLogs.Run)
	c.began("actors", func(context.Context) error { f.Close(); return nil })
	c.spawn("fleet", f.Run)
	c.spawn("shared BMCs", c.sharedBMCs.Run)
	c.began("operations", f.Drain)
	c.hop = &routing.Hop{Fleet: c.teardowns.Guard(f), Place: c.placement, Store: c.store} // for requests from conductors without the limit
	if c.membership != nil {
		c.spawn("keys", c.tellKeys)
		serve := c.consoles.Serve(c.ramdiskLogs.Serve(admin.API(c.parts).Serve(c.cfg.Name, c.hop.Serve)))
		serve = c.bmcReach.Serve(c.bmcReader(), serve)
		c.router = cluster.NewRouter(c.transport, serve)
		c.peers.Router.Store(c.router)
		c.hop.Router = c.router
		c.began("hop", func(context.Context) error { return c.router.Close() })
		c.watchPaths(serve)
		c.watchReach()
		if c.relay != nil {
			c.relay.Hop = c.hop
			c.spawn("relayed traps", c.relay.Run)
		}
		c.follower = &routing.Follower{
			Name: c.cfg.Name, Place: c.placement, Membership: c.membership, Ours: c.own, Store: c.store, Calls: c.router, Fleet: f, Logger: c.log,
			Active: f.Sweep().Len, Moved: func(v *cluster.View) { c.routes(v); c.ration(v) },
		}
		c.spawn("gossip", c.follower.Run)
	}
	return nil
}

// newIncarnation is random per process start (S1).
func newIncarnation() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails (crypto/rand)
	return binary.BigEndian.Uint64(b[:])
}
