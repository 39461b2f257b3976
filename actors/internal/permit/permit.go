// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package permit

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/gate"
)

// Stamp is one moment on both clocks of a permit (S9).
type Stamp struct {
	Mono time.Time
	Boot time.Duration
}

// Now reads both clocks.
func Now() Stamp { return Stamp{time.Now(), boot()} }

// Within reports whether less than d has passed since the stamp, on both clocks.
func (s Stamp) Within(d time.Duration) bool {
	return !s.Mono.IsZero() && time.Since(s.Mono) < d && boot()-s.Boot < d
}

// Log is the local replica of the log.
type Log interface {
	ReadIndex(ctx context.Context) (node.Rev, error)
	Node(uuid string) (*node.Node, bool)
}

// Issuer holds the grants of one conductor.
type Issuer struct {
	Log   Log
	Valid time.Duration // how long a permit lasts

	Fenced, Expired, Renewed atomic.Uint64 // count the checks that found another owner, came too late, or renewed the permit

	grants sync.Map // *grant by node UUID
}

// holder is one operation under one owner.
type holder struct {
	open  bool
	op    string
	owner node.Owner
}

// holderOf returns the zero value if there is no node or no operation.
func holderOf(n *node.Node) holder {
	if n == nil || n.Intent == nil {
		return holder{}
	}
	return holder{true, n.Intent.ID, n.Owner}
}

// grant is the source of a holder's permits.
type grant struct {
	holder
	at      Stamp        // before the newest commit or renewal under the operation began
	revoked *atomic.Bool // shared by all permits of the holder
}

func (i *Issuer) grantOf(uuid string) *grant {
	v, _ := i.grants.Load(uuid)
	g, _ := v.(*grant)
	return g
}

// Grant notes that a commit under a node's open operation, proposed after at, has succeeded.
func (i *Issuer) Grant(n *node.Node, at Stamp) {
	fresh := &grant{holder: holderOf(n), at: at, revoked: &atomic.Bool{}}
	if g := i.grantOf(n.UUID); g != nil && g.holder == fresh.holder {
		fresh.revoked = g.revoked
	}
	i.grants.Store(n.UUID, fresh)
}

// Revoke ends a node's permits, unless its record n (nil = it is gone) still has their operation and owner.
func (i *Issuer) Revoke(uuid string, n *node.Node) {
	if g := i.grantOf(uuid); g != nil && g.holder != holderOf(n) {
		g.revoked.Store(true)
		i.grants.Delete(uuid)
	}
}

// Granted reports whether a node has a grant.
func (i *Issuer) Granted(uuid string) bool { return i.grantOf(uuid) != nil }

// Current reports whether the operation of n is still open under the same owner, as far as the replica knows.
func (i *Issuer) Current(n *node.Node) bool {
	cur, ok := i.Log.Node(n.UUID)
	return ok && cur.Intent != nil && holderOf(cur) == holderOf(n)
}

// Renew waits for the log if the grant of the open operation of n is older than half of Valid. It commits nothing, so that operations
// which have waited add no load to a log that is behind (S9). An error wraps bmc.ErrPermit.
func (i *Issuer) Renew(ctx context.Context, n *node.Node) error {
	_, err := i.recentGrant(ctx, n)
	return err
}

func (i *Issuer) recentGrant(ctx context.Context, n *node.Node) (*grant, error) {
	g := i.grantOf(n.UUID)
	if g == nil || g.holder != holderOf(n) {
		return nil, errNotOurs(n)
	}
	if g.at.Within(i.Valid / 2) {
		return g, nil
	}
	at, err := i.confirm(ctx, n, g.at)
	if err != nil {
		return nil, err
	}
	renewed := &grant{holder: g.holder, at: at, revoked: g.revoked}
	i.grants.CompareAndSwap(n.UUID, g, renewed) // unless it was revoked or granted anew meanwhile
	return renewed, nil
}

// confirm is check (1) of S10, and returns from when a permit counts that has counted from since. The read index shows that no claim was
// committed before it began. A later claimer begins its wait (S11) after that moment, so a permit may count from there.
func (i *Issuer) confirm(ctx context.Context, n *node.Node, since Stamp) (Stamp, error) {
	began, aged := Now(), !since.Within(i.Valid/2)
	if _, err := i.Log.ReadIndex(ctx); err != nil {
		return since, fmt.Errorf("%w: %w", bmc.ErrPermit, err)
	}
	cur, _ := i.Log.Node(n.UUID)
	if now := holderOf(cur); !now.open || now != holderOf(n) {
		i.Fenced.Add(1)
		return since, errNotOurs(n)
	}
	if cur.Quarantined != "" { // S13: its permits run out
		return since, nil
	}
	if aged {
		i.Renewed.Add(1)
	}
	return began, nil
}

func errNotOurs(n *node.Node) error {
	return fmt.Errorf("%w: node %s is no longer this conductor's under operation %s", bmc.ErrPermit, n.UUID, holderOf(n).op)
}

// ErrNoPass is a defect of the caller, which has not asked the gate.
var ErrNoPass = errors.New("the gate has not passed this command")

// Take returns a permit for the open operation of n, after Renew. There is no permit without the gate's pass for this node
// and these acts (G1). Any other error wraps bmc.ErrPermit.
func (i *Issuer) Take(ctx context.Context, n *node.Node, acts gate.Acts, pass gate.Pass) (*Permit, error) {
	if !pass.Covers(n.UUID, acts) {
		return nil, ErrNoPass
	}
	g, err := i.recentGrant(ctx, n)
	if err != nil {
		return nil, err
	}
	p := &Permit{issuer: i, n: n, revoked: g.revoked}
	p.from.Store(&g.at)
	return p, nil
}

// Permit is the right to command one node's BMC under one operation. It implements bmc.Permit.
type Permit struct {
	issuer          *Issuer
	n               *node.Node // the record with the operation
	revoked         *atomic.Bool
	from            atomic.Pointer[Stamp] // the clocks before the newest commit or read index that has confirmed it
	stalled, waited atomic.Int64
}

// OK is check (1) of S10: a read index that began after the call, and the record still has this owner and operation. It is called when
// the BMC's turn has come, and renews the permit (S9). Otherwise an operation of several commands could lose its permit between two of
// them, restart, and never end.
func (p *Permit) OK(ctx context.Context) error {
	began := time.Now()
	if err := p.check(ctx); err != nil {
		p.stalled.Add(int64(time.Since(began)))
		return err
	}
	p.waited.Add(int64(time.Since(began)))
	return nil
}

func (p *Permit) check(ctx context.Context) error {
	from, err := p.issuer.confirm(ctx, p.n, *p.from.Load())
	if err != nil {
		return err
	}
	p.from.Store(&from)
	if !p.Live() {
		p.issuer.Expired.Add(1)
		return fmt.Errorf("%w: its time is over", bmc.ErrPermit)
	}
	return nil
}

// Live is check (2) of S10: the deadline holds on both clocks. The permit ends early once this process sees that the operation is over
// or has another owner, so a late command cannot follow one of the next operation.
func (p *Permit) Live() bool { return !p.revoked.Load() && p.from.Load().Within(p.issuer.Valid) }

// Left returns how much longer the permit lasts, for a driver that hands it to another process (S24).
func (p *Permit) Left() time.Duration {
	from := p.from.Load()
	return p.issuer.Valid - max(time.Since(from.Mono), boot()-from.Boot)
}

// Stalled returns how long failed checks have waited for the log.
func (p *Permit) Stalled() time.Duration { return time.Duration(p.stalled.Load()) }

// Waited returns how long successful checks have waited for the log.
func (p *Permit) Waited() time.Duration { return time.Duration(p.waited.Load()) }
