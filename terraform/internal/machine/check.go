// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"ferrite/client"
	"ferrite/internal/errcode"
)

// sampleSize bounds the machines of each kind that are asked about one instance.
const sampleSize = 8

// ErrUnread is the refusal of an image that only the machines may be able to reach.
var ErrUnread = errcode.Mark(errcode.InvalidRequest,
	errors.New("the conductor cannot read the image: check its URL and its server"))

// ErrUnknown is the refusal of a replacement that cannot be checked, because OpenTofu computes its values only after the erasure.
var ErrUnknown = errcode.Mark(errcode.InvalidRequest, errors.New("some arguments become known only after the old machine is erased: "+
	"apply their sources first with -target, or set rebuild = true"))

// InconclusiveError is a check that says nothing about the arguments, for example for lack of a right.
type InconclusiveError struct{ Cause error }

func (e InconclusiveError) Error() string { return e.Cause.Error() }
func (e InconclusiveError) Unwrap() error { return e.Cause }

// Successor is an instance that is yet to be created.
type Successor struct {
	Name       string // "" = not known yet
	Selector   string
	Deployment client.Deployment
	NewImage   *client.Image // its named image, if the same apply creates that; otherwise nil
	Incomplete bool          // the plan does not know all of its arguments
}

// Check returns an error if no machine would accept an instance. old is released first; it has no node if none is.
func (a *API) Check(ctx context.Context, next Successor, old *Instance) error {
	replaces := old.Node.UUID != ""
	if replaces && next.Name != "" {
		if err := a.checkName(ctx, next.Name, old); err != nil {
			return err
		}
	}

	selector := next.Selector
	kinds := []string{free, ""} // the same apply may release any machine
	if replaces {
		selector = onceReleased(selector)
		kinds = []string{usable + " instance_uuid=" + old.ID, soonFree, free}
	}

	var refusal error
	for _, kind := range kinds {
		nodes, err := a.someNodes(ctx, selector+kind, sampleSize)
		if err != nil {
			return err
		}

		for _, uuid := range nodes {
			err := a.checkOn(ctx, uuid, next.Deployment, old)
			if !isRefusal(err) {
				return err
			}
			refusal = cmp.Or(refusal, err)
		}

		mayTryOthers := len(nodes) == sampleSize && !replaces // no machine is erased on that chance
		if mayTryOthers && a.checkOn(ctx, nodes[0], forAnyHardware(next.Deployment), old) == nil {
			return InconclusiveError{fmt.Errorf("it fits none of the %d machines that were asked: %w", sampleSize, refusal)}
		}
	}

	if refusal == nil && replaces {
		return errcode.Mark(errcode.NoFreeMachine, fmt.Errorf("no machine of %q can take the place of %s: "+
			"free one, or widen the selector", next.Selector, old.NodeName()))
	}
	return verdict(refusal)
}

// forAnyHardware leaves out the arguments that depend on a machine's disks and network cards.
func forAnyHardware(d client.Deployment) client.Deployment {
	d.RootDisk = ""
	if d.MAC != "" || d.Bond != "" {
		d.IP, d.Gateway, d.DNS = "", "", ""
		d.MAC, d.Bond, d.BondMode, d.VLAN = "", "", "", 0
	}
	return d
}

// PrepareReplacement repeats a plan's check just before an erasure: the plan may be old, or a reader may have made it.
func (a *API) PrepareReplacement(ctx context.Context, next Successor, id string) error {
	old, err := a.Find(ctx, id)
	if err != nil || old.Node.UUID == "" {
		return err
	}

	err = ErrUnknown
	if !next.Incomplete {
		err = a.Check(ctx, next, old)
	}
	hasNewName := next.Name != "" && next.Name != old.Name && !a.Journal.HasLeft(next.Name)
	if err == nil && hasNewName {
		err = a.tryName(ctx, old, next.Name)
	}

	// Images have no dry run, and Terraform may create this one only after the erasure. Its resource takes it over.
	if err == nil && next.NewImage != nil {
		err = a.Retry(ctx, func() error { return a.Client.AddImage(ctx, *next.NewImage, false) })
	}

	if err != nil {
		return fmt.Errorf("node %s was left alone, because its replacement would fail: %w", old.NodeName(), err)
	}
	return nil
}

// tryName stands in for the dry run that allocations lack. The instance gets its name back, because its release may fail.
func (a *API) tryName(ctx context.Context, i *Instance, name string) error {
	if err := a.Rename(ctx, i, name); err != nil || i.Name == "" {
		return err
	}
	return a.Rename(ctx, i, i.Name)
}

func (a *API) checkName(ctx context.Context, name string, old *Instance) error {
	namesake, err := a.Allocation(ctx, name)
	switch {
	case IsGone(err):
		return nil
	case err == nil && namesake.UUID != old.ID && !a.Journal.HasLeft(name):
		return nameTaken(name)
	default:
		return err
	}
}

// checkOn asks the conductor about one machine. An image that only machines can reach passes if nothing is at stake.
func (a *API) checkOn(ctx context.Context, uuid string, d client.Deployment, old *Instance) error {
	c := a.Client.PartOf(a.requestID)
	answer, err := ask(ctx, a, func() (*client.Deployed, error) { return c.CheckDeployment(ctx, uuid, old.Node.UUID, d) })
	erases := old.Node.UUID != ""
	if err == nil && answer.ImageUnread && erases {
		return ErrUnread
	}
	return err
}

func blamesArguments(err error) bool {
	return slices.Contains([]string{errcode.InvalidRequest, errcode.UnknownImage, errcode.TooLarge}, client.CodeOf(err))
}

// verdict sets the refusals apart that are not about the arguments.
func verdict(err error) error {
	if isRefusal(err) && !blamesArguments(err) {
		return InconclusiveError{err}
	}
	return err
}
