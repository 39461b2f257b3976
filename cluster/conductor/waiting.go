// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/admin"
	"ferrite/cluster/routing"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/raftstore"
)

// A cluster member may have to wait for the others for as long as they are down: to found a cluster, or for a quorum of its log.
// Meanwhile it serves what it can, so that an operator can see what is missing: health, metrics, the member list, and stale reads from
// its replica (R4). It changes nothing and owns no node.

// lateStore is the store for the parts that are made before it opens. They must not call it until then.
type lateStore struct {
	*raftstore.Store
	copied  bool        // there was a copy of the log before this process
	written time.Time   // when that copy was written last, or this one was made
	isOpen  atomic.Bool // the other fields may be read
}

func (s *lateStore) open(store *raftstore.Store) {
	s.Store = store
	s.written, s.copied = store.Held()
	if !s.copied {
		s.written = time.Now()
	}
	s.isOpen.Store(true)
}

// LeaderContact returns the time of the last contact with the leader or, before the first, of the replica's last write.
func (s *lateStore) LeaderContact() time.Time {
	if heard := s.Store.LeaderContact(); !heard.IsZero() {
		return heard
	}
	return s.written
}

// openLog returns the store once it is open; nil before.
func (c *core) openLog() *raftstore.Store {
	if !c.lateStore.isOpen.Load() {
		return nil
	}
	return c.lateStore.Store
}

// parts returns the parts that have started so far.
func (c *core) parts() admin.Conductor {
	p := admin.Conductor{
		Name: c.cfg.Name, Version: c.cfg.Version, API: c.apiURL, Stopping: c.stopping.Load(), Policy: &c.cfg.Policy, Log: c.log,
		Placement: c.placement, Membership: c.membership, WaitsFor: c.missing, Trouble: c.trouble(),
	}
	if s := c.serving.Load(); s != nil {
		p.Fleet, p.Router = s.fleet, s.router
	}
	if log := c.openLog(); log != nil {
		p.Store, p.ID = log, knownIdentity(log)
	}
	return p
}

// waits returns why a request cannot be served yet; nil = it can. Reads are served once a previously filled replica is open.
func (c *core) waits(reads bool) error {
	if b := c.pathToUnseenLeader(); b != nil && !reads { // its View would take nodes from their owners
		return &node.Error{Op: "gossip", Kind: node.Unavailable, Text: "Conductor " + b.String() + ". Ask another one."}
	}

	switch serves := c.serving.Load() != nil; {
	case serves && !reads && c.trouble().Kind == persistence.DiskHung:
		return &node.Error{Op: "disk", Kind: node.Unavailable, Text: "Conductor " + c.cfg.Name + " cannot serve this request now: its disk hangs. Try again, or ask another one."}
	case serves, reads && c.openLog() != nil && c.lateStore.copied:
		return nil
	}
	return &node.Error{Op: "start", Kind: node.Unavailable, Text: "Conductor " + c.cfg.Name + " waits for " + c.missing() + "."}
}

// rejoinWait is how long a member that starts again holds a request. After that its caller is better served by another member.
const rejoinWait = 1800 * time.Millisecond

// startWait is httpapi's StartWait. A lone conductor and a founder have nobody to send their callers to.
func (c *core) startWait() time.Duration {
	if fresh, err := datadir.Fresh(c.cfg.DataDir); c.cfg.Cluster == nil || fresh || err != nil {
		return 0
	}
	return rejoinWait
}

// ownFolder is what a start waits for while it reads a large log or a slow disk.
const ownFolder = "its data folder to be read"

// missing describes what startup waits for. The text follows the words "waits for".
func (c *core) missing() string {
	log := c.openLog()
	opening := log == nil && c.opening.Load()
	switch damaged := c.trouble().Kind == persistence.DataDamaged; {
	case damaged && (opening || c.membership == nil):
		return "the repair of its damaged data"
	case opening:
		return ownFolder
	case log == nil:
		return c.candidate.WaitsFor()
	case c.membership != nil:
		return log.Members.WaitsFor()
	default:
		return "the log to have a leader"
	}
}

// living are the members that the gossip knows now.
func (c *core) living() *cluster.View {
	if c.membership != nil && c.serving.Load() == nil {
		return c.membership.View()
	}
	return c.placement.Newest()
}

// longWait is how long a start may wait for others before that is reported.
const longWait = 5 * time.Second

// tellWaiting tells the operator who runs this conductor what it waits for, until it serves.
func (c *core) tellWaiting(ctx context.Context) error {
	if c.cfg.Waiting == nil {
		return nil
	}
	for ctxtime.Sleep(ctx, longWait) && c.serving.Load() == nil {
		c.cfg.Waiting(c, c.missing())
	}
	return nil
}

// entry is the gate for the API's changes: none passes before startup is complete.
type entry struct{ c *core }

// Do implements httpapi.Commands.
func (e entry) Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
	if err := e.c.waits(false); err != nil {
		return nil, err
	}
	return e.c.teardowns.Guard(e.c.serving.Load().hop).Do(ctx, uuid, meta, m)
}

// Change implements httpapi.Resources.
func (e entry) Change(ctx context.Context, meta node.Meta, m inventory.Change) (any, error) {
	return e.c.serving.Load().resources.Change(ctx, meta, m)
}

// notReady is why no request should come here, nil = one may.
func (c *core) notReady() error {
	if c.serving.Load() == nil {
		return errors.New("waits for " + c.missing())
	}
	if t := c.trouble(); t.Disables() {
		return errors.New(t.Kind.Summary()) // the cause may name files, and /readyz needs no login
	}
	if b := c.pathToUnseenLeader(); b != nil {
		return errors.New(b.String())
	}
	log, replicated := c.openLog(), c.membership != nil
	quiet := time.Since(log.LeaderContact())
	if quiet <= routing.FreezeAfter { // S7
		if replicated && log.Unproven() > 0 {
			return fmt.Errorf("the leader of the log is heard, but no commit has been confirmed here for %s", log.Unproven().Round(time.Second))
		}
		return nil
	}
	text := fmt.Sprintf("no contact to the leader of the log for %s", quiet.Round(time.Second))
	if replicated {
		text += ": waits for " + log.Members.WaitsFor()
	}
	return errors.New(text)
}
