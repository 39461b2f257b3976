// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"time"

	"ferrite/actors/internal/failpoint"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// Limits of one login, with the driver's own repeats. That of another protocol is shorter, because the BMC may have it switched off.
const (
	passwordTime = time.Minute
	twinTime     = 25 * time.Second
)

// password carries out an effect of a change of the password (S26). ReadErr says that the BMC has neither accepted nor declined anything.
func (o *Op) password(e node.Effect) (node.Done, bool) {
	d, password := o.r.Driver(o.n, "power"), node.Text(e.Step.Args["password"])
	switch {
	case d == nil || d.Password == nil:
		return node.Done{ReadErr: NotBuilt(o.n, "power").Err, Lasting: true}, true
	case e.Kind == node.TryPassword:
		return o.tryPassword(password, e.Twins), o.r.Commands.Err() == nil
	default:
		return o.sendPassword(d.Password, password)
	}
}

// tryPassword changes nothing, so it needs no permit. Before a change, it learns whose machine answers.
func (o *Op) tryPassword(password string, twins []string) (done node.Done) {
	failpoint.Reach("before-send", o.n.UUID)
	n, err := o.logIn(o.n, password, passwordTime)
	if err == nil && !o.n.Intent.Change.Sent && !n.Machine.AskedBMC() {
		ctx, cancel := o.clock.WithTimeout(o.r.Commands, passwordTime, ErrSilent)
		defer cancel()
		_, err = o.r.Identify(ctx, n)
	}
	switch {
	case bmc.ContactOf(err) == health.DemandsPassword:
		return node.Done{Demanded: true}
	case err != nil:
		return loginFailure(err)
	}

	for _, name := range twins {
		if twin, err := o.logIn(o.n.WithPower(name), password, twinTime); err == nil {
			done.Twins = append(done.Twins, o.passwordField(twin))
		}
	}
	return done
}

// logIn returns the node with that password. The rules have allowed this one try.
func (o *Op) logIn(n *node.Node, password string, limit time.Duration) (*node.Node, error) {
	d := o.r.Driver(n, "power")
	if d == nil || d.Password == nil {
		return n, errors.ErrUnsupported
	}
	n = n.Clone()
	n.DriverInfo = node.With(n.DriverInfo, o.passwordField(n), password)

	ctx, cancel := o.clock.WithTimeout(bmc.Insist(o.r.Commands), limit, ErrSilent)
	defer cancel()
	return n, d.Password.LogIn(ctx, n)
}

func (o *Op) passwordField(n *node.Node) string {
	return o.r.Skills.Of(n, "power").Reach.Key("password")
}

func (o *Op) sendPassword(d bmc.Password, password string) (node.Done, bool) {
	var err error
	done, finished := o.Request(func(ctx context.Context, p bmc.Permit) error {
		ctx, cancel := o.clock.WithTimeout(bmc.Insist(ctx), passwordTime, ErrSilent)
		defer cancel()
		err = d.SetPassword(ctx, o.n, password, p)
		return err
	})

	unsent := !done.Unknown && isSilence(err)
	if bmc.JustRefused(err) || unsent {
		return loginFailure(err), finished
	}
	return node.Done{Err: done.Err, Unknown: done.Unknown}, finished
}

func loginFailure(err error) node.Done {
	return node.Done{ReadErr: err.Error(), LoginRefused: bmc.JustRefused(err), Lasting: !isSilence(err)}
}

// isSilence reports whether a BMC has not answered, or only that it cannot now.
func isSilence(err error) bool {
	_, ofBMC := errors.AsType[*bmc.Error](err)
	cause := bmc.ContactOf(err)
	unheard := ofBMC && cause == health.Silent && errors.Is(err, ErrSilent)
	return Transient(err) || unheard || cause == health.NoSession
}
