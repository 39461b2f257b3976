// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/internal/diskimage"
	"ferrite/internal/errcode"
	"ferrite/internal/openstack"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/persistence"
)

// Wait bounds the questions of access of one request, its look at an image, its wait for a checksum, and all checks of a validate.
const Wait = 20 * time.Second

// Planner makes plans and verdicts from the local replica.
type Planner interface {
	// Plan returns what a provision request would do to a node. It does no IO.
	Plan(n *node.Node, m node.SetProvision) flowplan.Plan
	// Validate reports by interface kind whether the node has what the driver needs.
	Validate(n *node.Node) map[string]node.Validity
}

// Caller is who sends a request.
type Caller struct {
	Token   string // "" = there is none, as in a bulk job
	Project string // "" = the caller's roles apply to the whole system
	Admin   bool   // has the role admin there
	Request string // its ID, which the requests of one job or command share
	// Rehearses says that the caller may end an instance on the strength of this check. The refusal of an image then has its own code,
	// because the caller may yet supply that.
	Rehearses bool
	// Waits is called before the first question to another server; it may be nil.
	Waits func()
}

// Source is a kind of server that decides who may use its files.
type Source interface {
	// Names reports whether a value stands for one of its files.
	Names(value string) bool
	// Admit checks that the caller may use a file. An error that is no Denial says that the server could not be asked.
	// request is the provision request that needs the file, to which Admit may add what the flow must keep. It is nil if the caller
	// only writes the value into a node.
	Admit(ctx context.Context, who Caller, f node.File, request *node.SetProvision) error
}

// Denial is the answer of a Source that a file does not exist for a caller, or cannot be used.
type Denial struct{ Err error }

func (d Denial) Error() string { return d.Err.Error() }
func (d Denial) Unwrap() error { return d.Err }

// Checker makes the checks. Only Planner is required.
type Checker struct {
	Planner Planner
	Sources []Source
	// Find reports a file that its server is known to lack.
	Find func(context.Context, node.File) error
	// Drivers returns the driver with an interface name, or nil.
	Drivers func(name string) *bmc.Driver
	Logger  *slog.Logger // needed with Drivers
}

// Check returns a provision request with what the servers have said about its files. An error of type node.DriveError concerns its config
// drive, persistence.ErrDamaged the local copy of that drive, and any other is a *node.Error.
func (c *Checker) Check(ctx context.Context, who Caller, n *node.Node, m node.SetProvision) (node.SetProvision, error) {
	r := c.begin(who, n, m)
	if failed := r.admit(ctx); failed != nil {
		if err := r.judge(failed); err != nil {
			return r.m, err
		}
	}
	if err := r.resolve(ctx); err != nil {
		return r.m, flowplan.FileRefusal(n, err.Error())
	}
	r.replan()
	if failed := r.find(ctx); failed != nil {
		return r.m, r.judge(failed)
	}
	if err := r.verify(ctx); err != nil {
		return r.m, r.judge(&failure{err: fmt.Errorf("%w%s", err, untouched), use: node.UseImage})
	}
	return r.m, nil
}

// Content returns what the image of a node holds, as far as the driver that would install it can read that without a download.
func (c *Checker) Content(ctx context.Context, n *node.Node) diskimage.Content {
	r := c.begin(Caller{}, n, node.SetProvision{Verb: node.TargetActive})
	if d := r.driver(r.plan.Node.Interfaces["deploy"]); d != nil && d.ExamineImage != nil {
		return d.ExamineImage(ctx, n)
	}
	return diskimage.Content{}
}

// judge turns a failed check into the refusal of the request, or into the failure of the cleaning that follows its tear down.
func (r *run) judge(f *failure) error {
	_, isDrive := errors.AsType[node.DriveError](f.err)
	switch {
	case errors.Is(f.err, persistence.ErrDamaged): // the drive is fine on the others, and here after the repair
		return persistence.ErrDamaged
	case f.deferred && !f.unanswered && openstack.Temporary(f.err): // the cleaning waits for Glance with an image that was checked before
		return nil
	case f.deferred:
		r.m.CleaningFailure = fmt.Sprintf("%.2000s", strings.TrimSuffix(f.err.Error(), untouched))
		return nil
	case isDrive:
		return f.err
	case f.unavailable():
		return unavailable(f.err)
	case f.use == node.UseImage && r.who.Rehearses:
		return errcode.Mark(errcode.UnknownImage, flowplan.FileRefusal(r.n, f.err.Error()))
	default:
		return flowplan.FileRefusal(r.n, f.err.Error())
	}
}

// untouched ends the drivers' reasons for a refusal. It does not hold after a tear down.
const untouched = "; nothing was done to the machine"

func unavailable(err error) error {
	text := fmt.Sprintf("The node's images could not be checked, and nothing was done: %s. Try again later.", strings.TrimSuffix(err.Error(), "."))
	return &node.Error{Kind: node.Unavailable, Outcome: node.NotDone, Text: text}
}

// source returns the Source that a value belongs to, or nil.
func (c *Checker) source(value string) Source {
	for _, s := range c.Sources {
		if s.Names(value) {
			return s
		}
	}
	return nil
}

// Guards reports whether a value stands for a file whose server decides who may use it.
func (c *Checker) Guards(value string) bool { return c.source(value) != nil }

// MayName refuses a value that a project writes into a node and may not use (A6). The check of the provision request is not enough,
// because that request may be an admin's or Nova's. The error is a *node.Error.
func (c *Checker) MayName(ctx context.Context, who Caller, key, value string) error {
	s := c.source(value)
	if s == nil {
		return nil
	}
	who.wait()
	ctx, cancel := context.WithTimeout(ctx, Wait)
	defer cancel()
	switch err := s.Admit(ctx, who, node.File{Key: key, Value: value, OfNode: true}, nil); {
	case errors.As(err, new(Denial)):
		return &node.Error{Kind: node.Invalid, Text: fmt.Sprintf("Invalid %s: %s", key, err)}
	case err != nil:
		return unavailable(err)
	}
	return nil
}

func (who Caller) wait() {
	if who.Waits != nil {
		who.Waits()
	}
}
