// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"fmt"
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

// Startup stages. A field that is set between two stages is written before the later stage is stored, and read only after that.
const (
	gathering int32 = iota // looking for the other members; there is no log yet
	opening                // the data folder is being read
	joining                // the log is open here, and has no leader yet
	serving                // all parts run
)

// shelf is the store as the API reads it: it is there before the store is.
type shelf struct {
	persistence.Store           // from joining on
	written           time.Time // when the copy was written last before this process, or made
}

var _ persistence.PortSearcher = (*shelf)(nil)

// FindPorts implements persistence.PortSearcher.
func (s *shelf) FindPorts(q persistence.PortSearch, fn func(*inventory.Port) bool) {
	persistence.FindPorts(s.Store, q, fn)
}

// PortAddresses implements persistence.PortSearcher.
func (s *shelf) PortAddresses(node string) []string { return persistence.PortAddresses(s.Store, node) }

// LeaderContact returns the time of the last contact with the leader or, before the first, of the replica's last write.
func (s *shelf) LeaderContact() time.Time {
	if heard := s.Store.LeaderContact(); !heard.IsZero() {
		return heard
	}
	return s.written
}

// parts returns the parts that have started so far.
func (c *Conductor) parts() admin.Conductor {
	p := admin.Conductor{
		Name: c.cfg.Name, Version: c.cfg.Version, API: c.apiURL, Stopping: c.stopping.Load(), Policy: &c.cfg.Policy, Log: c.log,
		Placement: c.placement, Membership: c.membership, WaitsFor: c.missing, Trouble: c.trouble(),
	}
	stage := c.stage.Load()
	if stage >= joining {
		p.Store, p.ID = c.store, knownIdentity(c.store)
	}
	if stage == serving {
		p.Fleet, p.Router = c.fleet, c.router
	}
	return p
}

// waits returns why a request cannot be served yet; nil = it can. Reads are served once a previously filled replica is open.
func (c *Conductor) waits(reads bool) error {
	if b := c.pathToUnseenLeader(); b != nil && !reads { // its View would take nodes from their owners
		return &node.Error{Op: "gossip", Kind: node.Unavailable, Text: "Conductor " + b.String() + ". Ask another one."}
	}

	switch at := c.stage.Load(); {
	case at == serving && !reads && c.trouble().Kind == persistence.DiskHung:
		return &node.Error{Op: "disk", Kind: node.Unavailable, Text: "Conductor " + c.cfg.Name + " cannot serve this request now: its disk hangs. Try again, or ask another one."}
	case at == serving, at == joining && reads && c.copied:
		return nil
	}
	return &node.Error{Op: "start", Kind: node.Unavailable, Text: "Conductor " + c.cfg.Name + " waits for " + c.missing() + "."}
}

// rejoinWait is how long a member that starts again holds a request. After that its caller is better served by another member.
const rejoinWait = 1800 * time.Millisecond

// startWait is httpapi's StartWait. A lone conductor and a founder have nobody to send their callers to.
func (c *Conductor) startWait() time.Duration {
	if fresh, err := datadir.Fresh(c.cfg.DataDir); c.cfg.Cluster == nil || fresh || err != nil {
		return 0
	}
	return rejoinWait
}

// ownFolder is what a start waits for while it reads a large log or a slow disk.
const ownFolder = "its data folder to be read"

// missing describes what startup waits for. The text follows the words "waits for".
func (c *Conductor) missing() string {
	stage := c.stage.Load()
	if c.trouble().Kind == persistence.DataDamaged && (stage == opening || c.membership == nil) {
		return "the repair of its damaged data"
	}
	if stage == opening {
		return ownFolder
	}
	if stage >= joining {
		if log, ok := c.store.(*raftstore.Store); ok && c.membership != nil {
			return log.Members.WaitsFor()
		}
		return "the log to have a leader"
	}
	return c.candidate.WaitsFor()
}

// living are the members that the gossip knows now.
func (c *Conductor) living() *cluster.View {
	if c.membership != nil && c.stage.Load() < serving {
		return c.membership.View()
	}
	return c.placement.Newest()
}

// longWait is how long a start may wait for others before that is reported.
const longWait = 5 * time.Second

// tellWaiting tells the operator who runs this conductor what it waits for, until it serves.
func (c *Conductor) tellWaiting(ctx context.Context) error {
	if c.cfg.Waiting == nil {
		return nil
	}
	for ctxtime.Sleep(ctx, longWait) && c.stage.Load() < serving {
		c.cfg.Waiting(c, c.missing())
	}
	return nil
}

// entry is the gate for the API's changes: none passes before startup is complete.
type entry struct{ c *Conductor }

// Do implements httpapi.Commands.
func (e entry) Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
	if err := e.c.waits(false); err != nil {
		return nil, err
	}
	return e.c.teardowns.Guard(e.c.hop).Do(ctx, uuid, meta, m)
}

// notReady is why no request should come here, nil = one may.
func (c *Conductor) notReady() error {
	if c.stage.Load() < serving {
		return errors.New("waits for " + c.missing())
	}
	if t := c.trouble(); t.Disables() {
		return errors.New(t.Kind.Summary()) // the cause may name files, and /readyz needs no login
	}
	if b := c.pathToUnseenLeader(); b != nil {
		return errors.New(b.String())
	}
	log, replicated := c.store.(*raftstore.Store)
	replicated = replicated && c.membership != nil
	quiet := time.Since(c.store.LeaderContact())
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
