// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// rebindFor is how long a failed binding is asked for again. Neutron binds nothing until its agent has reported a new node.
const rebindFor = 2 * time.Minute

// firstLook is the pause before a new binding is read again. A switch takes seconds, so earlier reads would only load Neutron.
const firstLook = 500 * time.Millisecond

// errNotBound marks a binding that no mechanism driver accepts.
var errNotBound = errors.New("check the port's physical_network and local_link_connection, and that ironic-neutron-agent has reported the node; " +
	"fail_on_binding_failure = false in driver_info goes on without a binding")

// requestBinding writes what a VIF lacks to be bound. A port that is bound with another address or switch port is unbound first.
func (j *job) requestBinding(ctx context.Context, to plug, boot []option) (*port, error) {
	for {
		unbinds := false
		p, err := j.update(ctx, to.vif, func(p *port) (attrs, error) {
			if p.boundElsewhere(j.node.UUID) {
				return nil, fmt.Errorf("the answer of Neutron to GET /%s shows that the port is bound to host %.100q: detach it from this node, or unbind it there", portPath(p.ID), p.Host)
			}
			rewires := j.isolates && !p.wiredAs(to)
			if unbinds = p.bound() && (!p.hasAddress(to) || p.VNIC != baremetal || rewires && p.Profile[keyLinks] != nil); unbinds {
				return unbound(), nil
			}
			difference := attrs{}
			if p.Host != j.node.UUID || !p.hasAddress(to) || p.VNIC != baremetal || rewires {
				difference = j.binding(to, j.isolates)
			}
			if options := p.optionChanges(boot, to.clientID); len(options) > 0 {
				difference[keyOptions] = options
			}
			return difference, nil
		})
		if err != nil || !unbinds {
			return p, err
		}
		if err := j.checkUnbound(p); err != nil {
			return nil, err
		}
	}
}

// binding returns what binds a port to a plug.
func (j *job) binding(to plug, withProfile bool) attrs {
	a := attrs{keyHost: j.node.UUID, keyVNIC: baremetal}
	if to.address != "" {
		a[keyMAC] = to.address
	}
	if withProfile {
		a[keyProfile] = to.profile
	}
	return a
}

func unbound() attrs { return attrs{keyHost: "", keyProfile: attrs{}} }

// confirm waits until a port is bound and its switch is configured. A binding that has failed is asked for again until rebindFor has
// passed since began.
//
// A flat network works without a binding, and a cloud without networking-baremetal never makes one. So unless its driver_info asks for
// more, a node with interface flat does not wait for the switch, and goes on when the retries end.
func (j *job) confirm(ctx context.Context, p *port, began time.Time) error {
	if wanted, err := j.cfg.confirms(j.node); !wanted || err != nil {
		return err
	}
	optional, patience := !j.isolates && j.node.DriverInfo[keyConfirm] == nil, rebindFor
	if end, ok := ctx.Deadline(); ok && optional {
		patience = min(patience, end.Sub(began)/2) // the rest of the step needs time too
	}
	for pause, path := firstLook, portPath(p.ID); ; pause = min(2*pause, longestPause) {
		disabled := p.AdminUp != nil && !*p.AdminUp // it never becomes ACTIVE
		var late error
		switch {
		case p.Host != j.node.UUID:
			return fmt.Errorf("the answer of Neutron to GET /%s shows host %.100q: somebody else has changed the binding", path, p.Host)
		case optional && (p.bound() || time.Since(began) >= patience):
			return nil
		case !p.bound():
			pause = max(pause, time.Second)
			if late = fmt.Errorf("the answer of Neutron to PUT /%s has binding:vif_type %s: %w", path, p.VIFType, errNotBound); time.Since(began) >= rebindFor {
				return late
			}
		case p.Status == "ACTIVE" || disabled:
			return nil
		default:
			late = fmt.Errorf("the answer of Neutron to GET /%s still has status %.20q: wanted ACTIVE within neutron.retry_timeout; check the log of its mechanism driver", path, p.Status)
		}
		if !ctxtime.Sleep(ctx, pause) {
			return late
		}
		var err error
		p, err = j.update(ctx, p.ID, func(now *port) (attrs, error) {
			if now.bound() || now.Host != j.node.UUID {
				return attrs{}, nil
			}
			return attrs{keyHost: now.Host, keyVNIC: baremetal, keyProfile: now.Profile}, nil
		})
		if err != nil {
			return err
		}
	}
}

// holds reports whether a port's binding is this machine's. Ironic binds the port of a Smart NIC to the card's own host name.
func (j *job) holds(p *port, at plug) bool {
	return p.Host == j.node.UUID || p.Host != "" && p.VNIC == "smart-nic" && at.address != "" && p.hasAddress(at)
}

// unbind takes the machine out of a VIF's network for a while. The port keeps the machine's address, unless one of our own ports needs it
// next in the same network.
func (j *job) unbind(ctx context.Context, at plug, next *stay) error {
	same := false
	err := j.takeAway(ctx, at, func(p *port) attrs {
		if same = next != nil && p.NetworkID == next.found.ID; j.holds(p, at) {
			return unbound()
		}
		return attrs{}
	})
	if err != nil || !same {
		return err
	}
	return j.release(ctx, at)
}

// release unbinds a VIF for good: it gets a random address and loses the boot options. That takes two requests, because Neutron changes
// no address of a bound port. A port that another machine uses is left alone.
func (j *job) release(ctx context.Context, at plug) error {
	held, stale := false, false
	forGood := func(p *port) attrs {
		difference := attrs{}
		if p.Host != "" {
			return difference
		}
		if at.address != "" && (stale || p.hasAddress(at)) {
			difference[keyMAC] = nil
		}
		if options := p.bootOptionsRemoved(); len(options) > 0 {
			difference[keyOptions] = options
		}
		return difference
	}
	err := j.takeAway(ctx, at, func(p *port) attrs {
		if !j.holds(p, at) {
			return forGood(p)
		}
		held, stale = true, !p.hasAddress(at) // it has an address that the card had before
		return unbound()
	})
	if err != nil || !held {
		return err
	}
	return j.takeAway(ctx, at, forGood)
}

// takeAway writes a change that must leave a VIF unbound. A port that does not exist is.
func (j *job) takeAway(ctx context.Context, at plug, change func(*port) attrs) error {
	p, err := j.update(ctx, at.vif, func(p *port) (attrs, error) { return change(p), nil })
	switch {
	case isGone(err):
		if hidden := j.seesAll(ctx); hidden != nil {
			return fmt.Errorf("%w, which does not show that the port is gone: %w", err, hidden)
		}
		return nil
	case err != nil:
		return err
	}
	return j.checkUnbound(p)
}

func (j *job) checkUnbound(p *port) error {
	if p.Host == j.node.UUID {
		return fmt.Errorf("the answer of Neutron to PUT /%s shows that the port is still bound to the node: wanted it unbound", portPath(p.ID))
	}
	return nil
}
