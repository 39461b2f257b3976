// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// vifSteps are the steps of requests about one VIF. The node's records hold the VIF during all of them.
var vifSteps = map[string]func(j *job, ctx context.Context, at plug, args map[string]any) error{
	node.StepAttachVIF: (*job).attachVIF,
	node.StepDetachVIF: (*job).detachVIF,
	node.StepUpdateVIF: (*job).updateVIF,
}

// runVIFStep runs one of vifSteps.
func (j *job) runVIFStep(ctx context.Context, st node.StepSpec) error {
	i := slices.IndexFunc(j.vifs, func(p plug) bool { return p.vif == st.Args[node.VIFID] })
	if i < 0 {
		return errors.New("no port or port group of the node holds the VIF")
	}
	err := vifSteps[st.Step](j, ctx, j.vifs[i], st.Args)
	if err == nil || errors.Is(err, bmc.ErrPermit) {
		return err
	}
	kind := kindOf(ctx, err)
	if kind == node.Invalid && st.Step == node.StepDetachVIF { // Nova takes a 400 for a VIF that is not attached
		kind = node.Internal
	}
	return &node.Error{Op: st.Step, Node: j.node.UUID, Kind: kind, Err: err}
}

// flatStates are the other states in which a flow of interface flat has bound the VIFs.
var flatStates = []node.State{
	node.WaitCallBack, node.DeployHold, node.RescueWait, node.RescueFailed, node.UnrescueFailed, node.ServiceWait, node.ServiceHold, node.ServiceFailed,
}

// attachVIF gives a VIF the machine's address, and binds it if the machine serves its tenant.
func (j *job) attachVIF(ctx context.Context, to plug, _ map[string]any) error {
	if err := j.checkNode(j.node, j.records); err != nil {
		return unusable("%v", err)
	}
	return j.connect(ctx, to, j.node.ServesTenant())
}

// connect gives a VIF the plug's address, and with bind a confirmed binding. It leaves a working binding alone: the machine is in use.
func (j *job) connect(ctx context.Context, to plug, bind bool) error {
	if !bind {
		return j.setAddress(ctx, to)
	}
	p, err := j.port(ctx, to.vif)
	if err != nil {
		return err
	}
	if err := p.checkFree(j.node); err != nil {
		return err
	}
	if !p.bound() || !p.hasAddress(to) || j.isolates && p.Profile[keyLinks] == nil {
		if err := j.clearCard(ctx, to); err != nil {
			return err
		}
		wired := *j // outside flows, Ironic sends the profile for flat too
		wired.driver = &driver{client: j.client, isolates: true}
		if p, err = wired.requestBinding(ctx, to, nil); err != nil {
			return err
		}
	}
	return j.confirm(ctx, p, time.Now())
}

// clearCard makes sure that nothing else is bound to the node at a plug's switch ports (H4). The records of a node that was restored, or
// deleted and enrolled again, may lack such a port. One of ours is removed. A tenant's may be in use, so a person must decide.
func (j *job) clearCard(ctx context.Context, to plug) error {
	if !j.isolates {
		return nil
	}
	ports, err := j.portsOfNode(ctx)
	if err != nil {
		return err
	}
	ports = slices.DeleteFunc(ports, func(p *port) bool { return !p.sharesLink(to) })
	for _, p := range ports {
		if j.isStray(p) && p.bound() {
			return &node.Error{Op: node.StepAttachVIF, Node: j.node.UUID, Kind: node.Conflict, Text: fmt.Sprintf(
				"Neutron port %s is bound at the same switch port, although the node does not list it. If the machine uses it, attach that port instead; otherwise unbind it in Neutron", p.ID)}
		}
	}
	for _, p := range ports {
		if j.owns(p) {
			if err := j.remove(ctx, p); err != nil {
				return err
			}
		}
	}
	return nil
}

// setAddress gives a VIF the plug's address, and leaves it bound as it was. A port in a routed network gets its IP address only with
// a host, and Nova needs that for the config drive. Without a profile, no switch is configured.
func (j *job) setAddress(ctx context.Context, to plug) error {
	var was *port
	for {
		unbinds := false
		p, err := j.update(ctx, to.vif, func(p *port) (attrs, error) {
			if err := p.checkFree(j.node); err != nil {
				return nil, err
			}
			if unbinds = p.bound() && !p.hasAddress(to); unbinds {
				was = p
				return unbound(), nil
			}
			difference := attrs{}
			if !p.hasAddress(to) {
				difference[keyMAC] = to.address
			}
			switch {
			case p.Host != "":
			case was != nil:
				difference[keyHost], difference[keyProfile] = was.Host, was.Profile
			case p.Allocation == "deferred" && len(p.FixedIPs) == 0:
				difference[keyHost], difference[keyProfile], difference[keyVNIC] = j.node.UUID, attrs{}, baremetal
			}
			return difference, nil
		})
		if err != nil || !unbinds {
			return err
		}
		if err := j.checkUnbound(p); err != nil {
			return err
		}
	}
}

// detachVIF releases a VIF in any state, so that it keeps neither the machine's address nor its network.
func (j *job) detachVIF(ctx context.Context, at plug, args map[string]any) error {
	if err := j.fence(ctx, at, args); err != nil {
		return err
	}
	return j.release(ctx, at)
}

// updateVIF passes a changed address or client-id on, or the former one after a failure.
func (j *job) updateVIF(ctx context.Context, to plug, args map[string]any) error {
	err := j.fence(ctx, to, args)
	if err == nil && args[node.VIFAddress] != nil {
		// The state decides, because a former owner may have died between the unbinding and the binding.
		err = j.connect(ctx, to, j.node.ServesTenant() || !j.isolates && slices.Contains(flatStates, j.node.ProvisionState))
	}
	if err == nil && args[node.VIFClientID] != nil {
		_, err = j.update(ctx, to.vif, func(p *port) (attrs, error) { return p.clientIDChange(to), p.checkFree(j.node) })
	}
	_, foreign := errors.AsType[*node.Error](err)
	switch {
	case args[node.VIFFailure] != nil && (isGone(err) || foreign): // there is nothing to undo
		return nil
	case isGone(err):
		return fmt.Errorf("%w: detach the VIF first", err)
	default:
		return err
	}
}

// clientIDChange returns what gives a port the plug's client-id, or none.
func (p *port) clientIDChange(to plug) attrs {
	options := p.optionChanges(nil, to.clientID)
	for _, o := range p.Options {
		if o.Name == optClientID && to.clientID == "" {
			options = append(options, option{o.Name, nil, o.Version})
		}
	}
	if len(options) == 0 {
		return nil
	}
	return attrs{keyOptions: options}
}

// fence raises a port's revision before a step undoes a write that got no answer. That write may still be on its way, and the step may
// find nothing to change: the write would then bind a VIF that the node has forgotten.
func (j *job) fence(ctx context.Context, at plug, args map[string]any) error {
	if args[node.VIFCause] != string(node.Unavailable) {
		return nil
	}
	_, err := j.update(ctx, at.vif, func(p *port) (attrs, error) {
		if p.boundElsewhere(j.node.UUID) {
			return attrs{}, nil
		}
		return attrs{"name": p.Name}, nil // Neutron counts a write that changes nothing, too
	})
	if isGone(err) {
		return nil
	}
	return err
}
