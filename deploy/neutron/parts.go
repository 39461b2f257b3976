// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Names of the parts. Plans store them, so they never change.
const (
	partFind    = "find_network"
	partRamdisk = "enter_ramdisk_network"
	partLeave   = "leave_ramdisk_network"
	partTenant  = "enter_tenant_networks"
	partStay    = "hand_over_ramdisk"
	partRelease = "leave_all_networks"
	partOptions = "take_over_boot_options"
)

var parts = []node.HookPart{
	{At: node.PrepareBoot, Interface: "network", Step: partFind},
	{At: node.BeforeRamdisk, Interface: "network", Step: partRamdisk},
	{At: node.AfterRamdisk, Interface: "network", Step: partLeave},
	{At: node.BeforeInstance, Interface: "network", Step: partTenant},
	{At: node.RamdiskStays, Interface: "network", Step: partStay},
	{At: node.TearDown, Interface: "network", Step: partRelease},
	{At: node.AfterFailure, Interface: "network", Step: partLeave},
	{At: node.BeforePowerOn, Interface: "network", Step: partOptions},
}

var steps = map[string]func(*job, context.Context) error{
	partFind:    (*job).findNetwork,
	partRamdisk: (*job).enterRamdiskNetwork,
	partLeave:   (*job).leaveRamdiskNetwork,
	partTenant:  (*job).enterTenantNetworks,
	partStay:    (*job).handOverRamdisk,
	partRelease: (*job).leaveAllNetworks,
	partOptions: (*job).takeOverBootOptions,

	node.PartRenewOptions: (*job).renewBootOptions,
	node.StepReattach:     (*job).reattach,
}

// flows names the flow that boots a ramdisk in a state.
var flows = map[node.State]string{
	node.Deploying: "deploy", node.Cleaning: "clean", node.Rescuing: "rescue", node.Inspecting: "inspect", node.Servicing: "service",
}

// job is one run of a step.
type job struct {
	*driver
	node    *node.Node
	records inventory.Records
	permit  bmc.Permit
	edits   *inventory.Edits
	learned *node.Learned

	switches *switchWriter

	vifs  []plug            // those of the records that have one
	noted map[string][]note // our own Neutron ports that the records name
	pause time.Duration     // after the step, for the DHCP server
}

// RunStep runs a part of a flow within neutron.retry_timeout.
func (d *driver) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	step := steps[c.Step.Step]
	if vifSteps[c.Step.Step] != nil {
		step = func(j *job, ctx context.Context) error { return j.runVIFStep(ctx, c.Step) }
	}
	if step == nil {
		text := fmt.Sprintf("node does not support this step: %s.%s", c.Step.Interface, c.Step.Step)
		return bmc.StepResult{}, &node.Error{Op: "RunStep", Node: c.Node.UUID, Kind: node.Unsupported, Text: text}
	}
	step = afterComparing(c.Step.Step, step)
	j := &job{
		driver: d, node: c.Node, records: c.Records, permit: c.Permit, edits: &inventory.Edits{},
		vifs: attached(c.Records), noted: d.cfg.notes(c.Records.Ports),
	}
	calls, cancel := d.service.Deadline(ctx)
	defer cancel()
	cleansUp := c.Node.Intent != nil && c.Node.Intent.Cleanup // the node's owner repeats that
	renews := c.Step.Step == node.PartRenewOptions            // and this
	j.switches = &switchWriter{service: d.service, timeout: d.cfg.SwitchTimeout, step: calls, waits: !cleansUp && !renews}
	var err error
	if cleansUp || vifSteps[c.Step.Step] != nil {
		err = j.switches.briefly(func(round context.Context) error { return step(j, round) })
	} else {
		err = step(j, calls)
	}
	if err == nil {
		err = j.noteCDNetwork(calls, c.Step.Step)
	}
	if err == nil && j.pause > 0 && !ctxtime.Sleep(ctx, j.pause) {
		err = ctx.Err()
	}
	return bmc.StepResult{Edits: j.edits, Learned: j.learned, Unsettled: j.switches.unsettled()}, err
}

func (j *job) isVIF(id string) bool {
	return slices.ContainsFunc(j.vifs, func(p plug) bool { return strings.EqualFold(p.vif, id) })
}

// findNetwork fails a flow that Neutron cannot serve while the machine still runs its instance.
func (j *job) findNetwork(ctx context.Context) error {
	if j.node.PowerState == node.PowerOff {
		return nil
	}
	if !j.bootsInstance() {
		if _, err := j.findStay(ctx); err != nil || !hasTenant(flows[j.node.ProvisionState]) {
			return err
		}
	}
	for _, at := range j.vifs {
		if _, err := j.port(ctx, at.vif); err != nil {
			return err
		}
	}
	return nil
}

// bootsInstance reports whether the running step boots the instance from the network, and no agent.
func (j *job) bootsInstance() bool {
	return slices.Contains(j.node.Intent.Plan.Parts, "network."+partTenant)
}

// findStay looks up the network in which the flow's ramdisk runs; nil = it is none of ours.
func (j *job) findStay(ctx context.Context) (*stay, error) {
	s, err := j.plan(j.node, flows[j.node.ProvisionState], j.records)
	if s == nil || err != nil {
		return nil, err
	}
	if s.found, err = j.network(ctx, s.network); err != nil {
		return nil, fmt.Errorf("%s: %w", s.key(), err)
	}
	physnets := s.found.physnets()
	s.cards = slices.DeleteFunc(s.cards, func(p *inventory.Port) bool {
		return p.PhysicalNetwork != "" && len(physnets) > 0 && !slices.Contains(physnets, p.PhysicalNetwork)
	})
	if len(s.cards) == 0 {
		return nil, fmt.Errorf("%s %s lies on the physical networks %s, and no port that the node boots from does: correct their physical_network", s.key(), s.found.ID, prose.And(prose.Quoted(physnets)))
	}
	s.subnets, err = list[subnet](ctx, j.client, "subnets", url.Values{"network_id": {s.found.ID}})
	return s, err
}

// enterRamdiskNetwork puts a machine that is off where its agent is to run.
func (j *job) enterRamdiskNetwork(ctx context.Context) error {
	s, err := j.findStay(ctx)
	switch {
	case err != nil:
		return err
	case j.usesVIFs(flows[j.node.ProvisionState]):
		return j.bindVIFs(ctx, true)
	}
	has := map[string]*port{}
	for _, at := range j.vifs {
		if err := j.unbind(ctx, at, s); err != nil {
			return err
		}
	}
	err = j.sweep(ctx, true, func(p *port) bool {
		if s != nil && slices.ContainsFunc(s.cards, func(card *inventory.Port) bool { return j.fits(p, s, card) }) {
			has[strings.ToLower(p.MAC)] = p
			return true
		}
		return false
	})
	if s == nil || err != nil {
		return err
	}
	ids, err := j.enter(ctx, s, has)
	if err != nil {
		return err
	}
	if s.boot != nil {
		j.pause = j.cfg.SetupDelay
		j.noteBootOptions()
	}
	return j.sweep(ctx, true, func(p *port) bool { return slices.Contains(ids, p.ID) }) // for a former owner's late request
}

// leaveRamdiskNetwork removes our own ports. It leaves the tenant's alone, because the instance may still run.
func (j *job) leaveRamdiskNetwork(ctx context.Context) error { return j.sweep(ctx, false, nil) }

func (j *job) enterTenantNetworks(ctx context.Context) error {
	j.hideVolumes()
	return j.bindVIFs(ctx, j.node.Intent.Netboot)
}

// handOverRamdisk gives a rescued machine back to its tenant, whose networks are the only way to it.
func (j *job) handOverRamdisk(ctx context.Context) error {
	if j.node.Rescues() {
		return j.bindVIFs(ctx, false)
	}
	return j.leaveRamdiskNetwork(ctx)
}

func (j *job) leaveAllNetworks(ctx context.Context) error {
	j.forgetSecret()
	for _, at := range j.vifs {
		if err := j.release(ctx, at); err != nil {
			return err
		}
	}
	return j.sweep(ctx, true, nil)
}

// takeOverBootOptions points an adopted instance that boots from a volume at our boot server instead of Ironic's. It changes no binding,
// because the machine may be running. An instance that we have deployed starts without Neutron.
func (j *job) takeOverBootOptions(ctx context.Context) error {
	if !j.node.Intent.Netboot || j.node.DriverInternalInfo[node.VolumesDeployed] == true {
		return nil
	}
	boot, err := j.cfg.DHCP.options(j.node)
	if boot == nil {
		return err
	}
	for _, at := range j.vifs {
		_, err := j.update(ctx, at.vif, func(p *port) (attrs, error) {
			if options := p.optionChanges(boot, at.clientID); len(options) > 0 && p.Host == j.node.UUID {
				j.pause = j.cfg.SetupDelay
				return attrs{keyOptions: options}, nil
			}
			return attrs{}, nil
		})
		if err != nil && !isGone(err) {
			return err
		}
	}
	return nil
}

// bindVIFs puts the machine into its tenant's networks and no others. netboot says that it boots from one of them next.
func (j *job) bindVIFs(ctx context.Context, netboot bool) (err error) {
	var boot []option
	if netboot {
		if boot, err = j.cfg.DHCP.options(j.node); err != nil {
			return err
		}
	}
	if err := j.sweep(ctx, true, nil); err != nil {
		return err
	}
	ports := make([]*port, len(j.vifs))
	for i, to := range j.vifs {
		if ports[i], err = j.requestBinding(ctx, to, boot); err == nil && len(ports[i].optionChanges(boot, to.clientID)) > 0 {
			ports[i], err = j.requestBinding(ctx, to, boot) // it has got its addresses only now
		}
		if err != nil {
			return err
		}
	}
	began := time.Now()
	for _, p := range ports {
		if err := j.confirm(ctx, p, began); err != nil {
			return err
		}
	}
	if boot != nil {
		j.pause = j.cfg.SetupDelay
		j.noteBootOptions()
	}
	return j.sweep(ctx, true, nil) // for a former owner's late request
}

// sweep removes our own ports, except those that keep accepts. With strays it also unbinds the other ports that are bound to the node
// and are no VIFs of it, such as the VIF of a port that was deleted in maintenance.
func (j *job) sweep(ctx context.Context, strays bool, keep func(*port) bool) error {
	ports, err := j.portsOfNode(ctx)
	if err != nil {
		return err
	}
	for _, p := range ports {
		switch {
		case j.owns(p):
			if keep == nil || !keep(p) {
				err = j.remove(ctx, p)
			}
		case strays && j.isStray(p):
			err = j.release(ctx, plug{vif: p.ID, address: p.MAC})
			j.forget(p.ID)
		default:
			j.forget(p.ID)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// isStray reports whether a port that is neither ours nor a VIF is bound to the node. Subports follow their parent.
func (j *job) isStray(p *port) bool {
	known := j.owns(p) || j.isVIF(p.ID) || p.DeviceOwner == "trunk:subport"
	return p.Host == j.node.UUID && p.VNIC == baremetal && !known
}

// portsOfNode returns the Neutron ports that are bound to the node, and those that its records name as our own.
func (j *job) portsOfNode(ctx context.Context) ([]*port, error) {
	ports, err := list[port](ctx, j.client, "ports", url.Values{keyHost: {j.node.UUID}})
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(j.noted)) {
		if slices.ContainsFunc(ports, func(p *port) bool { return p.ID == id }) {
			continue
		}
		switch p, err := j.port(ctx, id); {
		case isGone(err):
			j.forget(id)
		case err != nil:
			return nil, err
		default:
			ports = append(ports, p)
		}
	}
	return ports, nil
}
