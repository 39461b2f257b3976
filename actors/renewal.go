// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/operation"
	"ferrite/node"
	"ferrite/node/gate"
)

// renewal asks the actor for one more commit under an operation.
type renewal struct {
	op    string
	owner node.Owner // the owner when the effect began; a later claim voids the renewal
	c     *call
}

// MsgName names the message.
func (renewal) MsgName() string { return "RenewPermit" }

// operate returns the means to carry out an effect of a node's open operation. The actor self renews the permits.
func (f *Fleet) operate(self *actor.PID, n *node.Node, e node.Effect) *operation.Op {
	admit := func(ctx context.Context) (gate.Pass, error) { return f.admitCommand(ctx, n, e) }
	renew := func(ctx context.Context) error { return f.askRenewal(ctx, self, n) }
	return f.runner.On(n, admit, renew)
}

// askRenewal asks the actor for one more commit and waits for it, but not for ever: the actor of a deleted node has stopped.
func (f *Fleet) askRenewal(ctx context.Context, self *actor.PID, n *node.Node) error {
	q := &call{ctx: ctx, msg: node.RenewPermit{Op: n.Intent.ID}, reply: make(chan reply, 1)}
	f.system.Root.Send(self, &outcome{msg: renewal{op: n.Intent.ID, owner: n.Owner, c: q}})
	select {
	case r := <-q.reply:
		return r.err
	case <-time.After(f.cfg.Policy.Valid):
		return fmt.Errorf("it was not renewed within %s", f.cfg.Policy.Valid)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// renew commits the operation once more; the answer goes to the effect that waits.
func (a *nodeActor) renew(c actor.Context, r renewal) {
	if a.n == nil {
		r.c.answer(nil, errNotFound(r, a.uuid))
		return
	}
	if a.n.Owner != r.owner { // S13: the operation was taken away and given back
		r.c.answer(nil, &node.Error{Op: r.MsgName(), Node: a.uuid, Kind: node.Conflict, Text: "operation " + r.op + " is another owner's now"})
		return
	}
	d, err := a.step(node.Meta{}, r.c.msg)
	if err != nil {
		r.c.answer(nil, err)
		return
	}
	a.submit(c, &pending{d: d, c: r.c})
}
