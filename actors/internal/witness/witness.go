// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package witness

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"ferrite/bmc"
	"ferrite/internal/errcode"
	"ferrite/node"
)

const (
	learnRate = 100 // machines a second, so that 50,000 take less than ten minutes and leave the log to others
	atOnce    = 128 // questions of each kind
	patience  = time.Minute
)

// Config is what a Witness needs.
type Config struct {
	Context context.Context // ends the work in the background
	Node    func(uuid string) (*node.Node, bool)
	Driver  func(n *node.Node, kind string) *bmc.Driver
	Skills  node.Drivers
	Logger  *slog.Logger
	// NeedsMAC reports whether a node's BMC is asked for its MAC address too; nil = none is.
	NeedsMAC func(n *node.Node) bool
	// Report hands an answer to a node's actor, which calls done when it has finished with it. It returns false if there is no actor.
	Report func(uuid string, m node.Msg, done func()) bool
}

// Witness implements bmc.Witness.
type Witness struct {
	cfg      Config
	learning *rate.Limiter

	mu      sync.Mutex // guards below
	open    map[string]bool
	running map[node.Question]int
}

// New returns a Witness.
func New(cfg Config) *Witness {
	return &Witness{cfg: cfg, learning: rate.NewLimiter(learnRate, learnRate), open: map[string]bool{}, running: map[node.Question]int{}}
}

// Expected implements bmc.Witness.
func (w *Witness) Expected(n *node.Node) node.Identity {
	now, _ := w.cfg.Node(n.UUID)
	return n.ExpectedMachine(now)
}

// Host implements bmc.Witness.
func (w *Witness) Host(n *node.Node) string {
	host, _ := w.cfg.Skills.WhereIs(n)
	return host
}

// unreadError keeps a request back like bmc.ErrOtherMachine, but is not sure of another machine: the node's own may have drawn a new GUID.
// It does not wrap its cause, because a retry within the operation would not help.
type unreadError struct{ cause error }

func (e unreadError) Error() string {
	return "nothing is sent to this BMC, because it may have another machine than the node, and its identity could not be read: " + e.cause.Error()
}

func (unreadError) Is(target error) bool { return target == bmc.ErrOtherMachine }

// Reconsider implements bmc.Witness.
func (w *Witness) Reconsider(ctx context.Context, n *node.Node) error {
	seen, err := w.Identify(ctx, n)
	if err != nil {
		return unreadError{err}
	}
	if w.Expected(n).Admits(seen) {
		return nil
	}
	if now, ok := w.cfg.Node(n.UUID); ok && now.OtherMachine() != nil {
		return &node.Error{
			Node: n.UUID, Kind: node.Conflict, Code: errcode.WrongMachine,
			Text: now.OtherMachine().Note, Err: bmc.ErrOtherMachine,
		}
	}
	return bmc.ErrOtherMachine
}

// Identify asks a node's BMC, and returns when the rules have judged its answer.
func (w *Witness) Identify(ctx context.Context, n *node.Node) (node.Identity, error) {
	d := w.cfg.Driver(n, "power")
	if d == nil || d.Identifier == nil {
		return node.Identity{}, nil
	}
	seen, err := d.Identifier.ReadIdentity(ctx, n)
	if err != nil {
		return seen, err
	}
	if w.cfg.NeedsMAC != nil && w.cfg.NeedsMAC(n) {
		seen.MAC = cmp.Or(d.Identifier.ReadMAC(ctx, n), node.NoMAC)
	}

	m := node.MachineSeen{Identity: seen, At: w.cfg.Skills.PlaceOf(n)}
	if n.NeedsSigns(seen) {
		m.Signs = d.Identifier.ReadSigns(ctx, n, seen)
	}
	return seen, w.report(ctx, n, m)
}

// SeeSSH is a bmc.SSHWitness.
func (w *Witness) SeeSSH(ctx context.Context, n *node.Node, seen node.SSHSeen) (node.SSHConsole, error) {
	if err := w.report(ctx, n, seen); err != nil {
		return node.SSHConsole{}, err
	}

	now, ok := w.cfg.Node(n.UUID)
	if !ok || now.SSH == nil {
		return node.SSHConsole{}, errors.New("the BMC's SSH host key could not be stored: try again")
	}
	return *now.SSH, nil
}

func (w *Witness) report(ctx context.Context, n *node.Node, m node.Msg) error {
	judged := make(chan struct{})
	if !w.cfg.Report(n.UUID, m, func() { close(judged) }) {
		return nil
	}
	select {
	case <-judged:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Ask has a question of the power sync answered, if there is room for it. It does not block.
func (w *Witness) Ask(uuid string, q node.Question) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.open[uuid] || w.running[q] == atOnce {
		return
	}
	if q == node.LearnMachine && !w.learning.Allow() {
		return
	}
	w.open[uuid] = true
	w.running[q]++
	go func() {
		w.answer(uuid, q)
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.open, uuid)
		w.running[q]--
	}()
}

func (w *Witness) answer(uuid string, q node.Question) {
	defer func() {
		if p := recover(); p != nil { // the answers of one BMC must not end the conductor
			w.cfg.Logger.Error("the identification of a machine failed in our own code", "node", uuid, "panic", p, "stack", string(debug.Stack()))
		}
	}()
	n, ok := w.cfg.Node(uuid)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(w.cfg.Context, patience)
	defer cancel()
	var err error
	if other := n.OtherMachine(); q == node.ReviewMachine && other != nil {
		err = w.report(ctx, n, node.MachineSeen{Identity: other.Identity, At: w.cfg.Skills.PlaceOf(n)})
	} else {
		_, err = w.Identify(ctx, n)
	}
	if count := bmc.RefusalIn(err); count != nil { // the record then keeps us from locking the account
		_ = w.report(ctx, n, node.LoginRefused{Rev: n.Rev, Refused: count}) // if that is lost, the next question reports it
	}
	if err != nil && q == node.CompareMachine && w.cfg.Context.Err() == nil {
		w.cfg.Logger.Warn("a BMC shows another machine, which could not be identified: its readings are ignored", "node", uuid, "error", err)
	}
}
