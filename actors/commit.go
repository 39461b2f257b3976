// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/failpoint"
	"ferrite/actors/internal/permit"
	"ferrite/internal/sched/fair"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Retry pauses of an outcome that the store did not accept.
const (
	retryFirst = 100 * time.Millisecond
	retryMost  = 5 * time.Second
)

// submit hands a decision to the store; the answer comes back as *committed.
func (a *nodeActor) submit(c actor.Context, p *pending) {
	d := p.d
	if d.Evidence != "" { // L6: it holds whatever becomes of this commit
		a.f.cfg.Doubts.Contradicted(d.Node, d.Evidence)
	}
	if p.bare() {
		d.History, d.Notices = nil, nil
	}
	tx := a.tx(d)
	addParts(&tx, p.parts)
	a.recordLearned(&tx, p.o)
	a.recordHardware(&tx, p)
	a.recordTimeline(&tx, p)
	a.recordErasure(&tx, p)
	if p.c != nil && p.refusal == nil {
		redeem(&tx, p.c)
		persistence.AddReceipt(&tx, p.c.meta.Receipt)
	}
	tx.Reserve = !p.bringsData()
	tx.OnLowDisk = a.switchesPower(p)
	a.propose(c, p, tx)
}

func (a *nodeActor) propose(c actor.Context, p *pending, tx persistence.Tx) {
	p.stamp = permit.Now() // S9: read before proposing
	if opens(a.n, p.d.Node) {
		failpoint.Reach("before-intent", a.uuid)
	}
	if p.c != nil {
		addPrecondition(&tx, p.c.meta.If)
	}
	tx.Line = a.lineOf(p)
	tx.Unhurried = tx.Line.Class == fair.Job && a.switchesOrVerifies(p)
	a.commit, p.tx = p, tx
	self, root := c.Self(), a.f.system.Root
	a.f.cfg.Store.Submit(tx, func(rev node.Rev, err error) { root.Send(self, &committed{rev, err}) })
}

// opens reports whether a node has an operation under way that it did not have before.
func opens(before, after *node.Node) bool {
	return before != nil && after != nil && before.Intent == nil && after.Intent != nil
}

// tx is the one log entry of a decision: node, history, notices, and with a deletion the node's dependent records.
func (a *nodeActor) tx(d node.Decision) persistence.Tx {
	key := persistence.Key{Kind: persistence.KindNode, ID: a.uuid}
	tx := persistence.Tx{Events: a.events(d.Notices)}
	if d.Create {
		former, unchanged := persistence.FormerEpoch(a.f.cfg.Store, a.uuid)
		tx.If = append([]persistence.Cond{{Key: key}}, unchanged...)
		d.Node.Outer = firstVersion()
		d.Node.Owner.Epoch += former // S15: epochs continue across a deletion
	} else {
		tx.If = []persistence.Cond{{Key: key, Rev: a.n.Rev}}
	}
	for _, h := range d.History {
		tx.Put = append(tx.Put, persistence.Put{Key: persistence.HistoryKey(&h), Value: &h})
	}
	if d.Delete {
		tx.Put = nil
		tx.Del = append(tx.Del, key)
		for _, k := range persistence.OfNodes() {
			for _, r := range slices.Backward(a.f.cfg.Store.Owned(k, a.uuid)) { // if this takes several entries, the oldest stay longest
				tx.Del = append(tx.Del, r.Key)
			}
		}
		tx.DelPrefix = []persistence.Key{{Kind: persistence.KindHistory, ID: a.uuid + "/"}, {Kind: persistence.KindBIOS, ID: a.uuid}}
		tx.Put = append(tx.Put, persistence.Put{
			Key:   persistence.Key{Kind: persistence.KindTombstone, ID: a.uuid},
			Value: &persistence.Tombstone{Epoch: d.Node.Owner.Epoch, Deleted: a.f.cfg.Clock().UTC()},
		})
		tx.DelPrefix = append(tx.DelPrefix, persistence.Key{Kind: persistence.KindInventory, ID: a.uuid})
		tx.DelPrefix = append(tx.DelPrefix, persistence.Key{Kind: persistence.KindFirmware, ID: a.uuid})
		a.allocation(&tx, nil)
		return tx
	}
	tx.Put = append(tx.Put, persistence.Put{Key: key, Value: d.Node, Uniq: uniq(d.Node)})
	a.allocation(&tx, d.Node)
	a.vifs(&tx, d.Node)
	a.editVIF(&tx, d)
	withFindings(&tx, d.Findings)
	return tx
}

// uniq are the keys that no other node may hold.
func uniq(n *node.Node) []string {
	var u []string
	if n.Name != "" {
		u = append(u, "name/"+n.Name)
	}
	if n.InstanceUUID != "" {
		u = append(u, "instance/"+n.InstanceUUID)
	}
	return u
}

func (a *nodeActor) events(notices []node.Notice) []persistence.Event {
	return encoded(a.f.cfg.Encoder, a.f.cfg.Logger, notices)
}

// encoded encodes notices for the outbox. A notice that cannot be encoded is logged and skipped: it must not stop the work.
func encoded(enc Encoder, log *slog.Logger, notices []node.Notice) []persistence.Event {
	var out []persistence.Event
	for _, x := range notices {
		ms, err := enc.Encode(x)
		if err != nil {
			about := ""
			if x.Node != nil {
				about = x.Node.UUID
			}
			log.Error("a notification could not be written", "node", about, "object", x.Object, "action", x.Action, "error", err)
			continue
		}
		for _, m := range ms {
			out = append(out, persistence.Event{Subject: m.Subject, Node: m.Node, Body: m.Body})
		}
	}
	return out
}

// committed handles the result of a commit.
func (a *nodeActor) committed(c actor.Context, m *committed) {
	p := a.commit
	a.commit, a.now = nil, p
	proposed, err := a.proposeNext(c, p, m.err)
	if proposed {
		return
	}
	if p.c != nil {
		a.f.flows.Release(p.c.msg, a.uuid)
	}
	if err == nil {
		a.accepted(p, m.rev)
	} else {
		a.rejected(c, p, err)
	}
	a.resume(c)
	a.unpark(c)
}

// accepted makes the decision the actor's state and runs its effects (R3: from the decision, not from the replica).
func (a *nodeActor) accepted(p *pending, rev node.Rev) {
	a.f.stats.commits.Add(1)
	if p.thing != nil && p.d.Node == nil {
		value := p.d.Reply
		if value != nil {
			value = p.thing.Stored(value, rev)
		}
		p.c.answer(value, nil)
		return
	}
	if p.d.Delete {
		a.logLeftPorts(p)
		a.lost(p.c)
		return
	}
	n := p.d.Node.Clone()
	n.Rev = rev
	if n.Created == 0 {
		n.Created = rev
	}
	a.f.dropInlineDrive(n)
	if opens(a.n, n) {
		failpoint.Reach("after-intent", a.uuid)
	}
	if opens(n, a.n) {
		failpoint.Reach("after-result", a.uuid)
	}
	if a.n != nil && n.Owner.Epoch != a.n.Owner.Epoch {
		a.f.stats.claims.Add(1)
	}
	a.logRelease(a.n, n)
	a.logFault(a.n, n)
	a.logPowerSync(p.d.Synced, n)
	a.logSelfOff(a.n, n)
	a.logSharing(a.n, n)
	a.logMachine(a.n, n)
	a.logGuard(a.n, n, p.c)
	a.logSkippedWork(a.n, n)
	a.collectLogs(n, p)
	a.keepLine(p)
	a.take(n)
	if n.Intent != nil {
		a.f.permits.Grant(n, p.stamp)
	}
	for _, e := range p.d.Effects {
		a.effect = under(n)
		if node.Commands(e) {
			e.Hold = max(e.Hold, a.fence.left()) // S11: also when the answer to the claim itself was lost, or it was not ours
		}
		a.f.run(a.seat, a.line, n, e)
	}
	a.settle(p)
	a.f.settled(p.o)
}

// settle answers the requester, now or when the operation's outcome is committed.
func (a *nodeActor) settle(p *pending) {
	if p.c != nil && p.d.Wait && a.n.Intent != nil {
		a.requests.await(a.n.Intent.ID, p.c)
		a.tell(a.cutShort()) // a release replaced the operation that callers wait for
		return
	}
	if p.c != nil {
		value := p.d.Reply
		if v, ok := value.(*node.Node); ok && v.UUID == a.uuid {
			value = a.n
		}
		p.c.answer(value, p.refusal)
	}
	result := any(a.cutShort())
	if p.o != nil {
		if _, ok := p.o.msg.(node.Done); ok {
			result = p.d.Reply
		}
	}
	a.tell(result)
}

// rejected settles a commit that did not happen (S5, S13).
func (a *nodeActor) rejected(c actor.Context, p *pending, err error) {
	var conflict *persistence.Conflict
	var taken *persistence.NotUnique
	switch {
	case errors.As(err, &conflict) && conflict.Cur.Kind == persistence.KindJobItem:
		p.c.answer(nil, a.ticketUsed(p.c.msg))
	case errors.As(err, &conflict):
		a.f.stats.conflicts.Add(1)
		a.reload()
		a.stepAgain(c, p)
	case (p.d.Findings != nil || p.d.VIF != nil) && errors.As(err, &taken): // another writer was quicker; the next step sees its keys
		a.stepAgain(c, p)
	case p.d.Findings != nil && errors.Is(err, persistence.ErrTooBig):
		a.findingsRefused(c, p, err)
	case p.parts != nil && errors.Is(err, persistence.ErrTooBig):
		p.c.answer(inventory.TooBig{}, nil)
	case errors.As(err, &taken):
		e := notUnique(a.uuid, p, taken)
		if p.c == nil { // outcomes take no unique keys: nothing that a later try could change
			a.f.cfg.Logger.Error("an outcome met a taken key", "node", a.uuid, "error", err)
			a.f.settled(p.o)
			return
		}
		a.refused(p.c, node.Decision{Notices: node.Unstored(p.d.Notices)})
		p.c.answer(nil, e)
	default:
		a.retry(c, p, err)
	}
}

// longHeldUp is the age after which a request is not retried: a conductor that stalled for so long may have lost the node (S7), and
// the client may have retried at the new owner.
const longHeldUp = 5 * time.Second

// stepAgain reloads and steps again after a conflict, three times (S5).
func (a *nodeActor) stepAgain(c actor.Context, p *pending) {
	switch {
	case p.c != nil && !p.stamp.Within(longHeldUp):
		p.c.answer(nil, &node.Error{Op: p.c.msg.MsgName(), Node: a.uuid, Kind: node.Unavailable, Text: "the request was held up, and the node has changed meanwhile: check the node, then try again"})
	case p.c != nil:
		p.c.steps++
		if p.c.steps > maySteps(p.c.msg) {
			p.c.answer(nil, &node.Error{Op: p.c.msg.MsgName(), Node: a.uuid, Kind: node.Unavailable, Text: "the node kept changing while the request was made: try again"})
			return
		}
		a.request(c, p.c)
	case p.o.sample:
		a.f.settled(p.o)
	default:
		a.outcome(c, p.o)
	}
}

// retry keeps an outcome alive until the store accepts it; a request is refused with the reason.
func (a *nodeActor) retry(c actor.Context, p *pending, err error) {
	closed, big := errors.Is(err, persistence.ErrClosed), errors.Is(err, persistence.ErrTooBig)
	switch {
	case big && a.shrink(c, p, err):
	case p.c != nil:
		kind, text := node.Unavailable, err.Error()
		if big {
			kind = node.Invalid
		}
		if errors.Is(err, persistence.ErrDiskLow) { // the caller may be remote
			text = "conductor " + a.f.cfg.Self.Name + ": " + text
		}
		p.c.answer(nil, &node.Error{Op: p.c.msg.MsgName(), Node: a.uuid, Kind: kind, Text: text, Outcome: persistence.OutcomeOf(err)})
		if !closed && !big {
			a.later(retryFirst, nil)
		}
	case closed:
		a.f.settled(p.o)
	case p.o.sample:
		a.f.settled(p.o)
		a.later(retryFirst, nil)
	default:
		pause := min(retryFirst<<min(p.o.tries, 6), retryMost)
		p.o.tries++
		if p.o.tries == 1 {
			a.f.cfg.Logger.Warn("an outcome could not be stored, trying again", "node", a.uuid, "op", p.o.msg.MsgName(), "error", err)
		}
		a.later(pause, p.o)
	}
}

// later makes the actor look at the store again after a pause, and step o once more if there is one. A fleet that drains
// does not wait for that: the intent is still there after the restart.
func (a *nodeActor) later(pause time.Duration, o *outcome) {
	self, uuid, f := a.seat, a.uuid, a.f
	time.AfterFunc(pause, func() {
		if f.ctx.Err() != nil {
			f.settled(o)
			return
		}
		f.report(uuid, self, &again{o}, o)
	})
}

// notUnique builds Ironic's error for a duplicate key.
func notUnique(uuid string, p *pending, t *persistence.NotUnique) *node.Error {
	op := "commit"
	if p.c != nil {
		op = p.c.msg.MsgName()
	}
	if change := p.claimant(t.Uniq); change != nil {
		e := change.Refusal(op, t.Uniq)
		e.Node = uuid
		return e
	}
	what, value, _ := strings.Cut(t.Uniq, "/")
	text := map[string]string{"name": "A node with name %s already exists.", "instance": "Instance %s is already associated with another node."}[what]
	return &node.Error{Op: op, Node: uuid, Kind: node.Exists, Text: fmt.Sprintf(text, value)}
}
