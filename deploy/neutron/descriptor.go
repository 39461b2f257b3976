// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/gate"
)

// driver serves one of the two interfaces.
type driver struct {
	*client
	isolates bool // interface neutron: switches are configured, and ramdisks never run in the tenant's network
}

// Describe declares both interfaces. cfg must have its account by now, because that decides whether they add parts to flows.
func Describe(cfg *Config) bmc.Descriptor {
	skills := node.Skills{Kinds: []string{"network"}, VIFs: true}
	flat, isolated := bmc.Interface{Name: "flat", Skills: &skills}, bmc.Interface{Name: "neutron", OptIn: true}
	if !cfg.Enabled() {
		return bmc.Descriptor{Interfaces: []bmc.Interface{flat, isolated}}
	}
	skills.Parts, skills.OperatorKeys = parts, []string{keyConfirm}
	for _, p := range cfg.purposes() {
		skills.OperatorKeys = append(skills.OperatorKeys, p.key())
	}
	skills.Addresses = true
	var c *client
	memory := &origins{names: cfg.networkNames()}
	flat.New = func() *bmc.Driver { return (&driver{client: c}).serve() }
	isolating := skills
	isolating.Isolates, isolating.OutOfBand = true, true
	isolating.Steps = []node.StepRow{{Interface: "network", Step: node.StepReattach, Acts: gate.Binds, Ramdisk: node.RamdiskNever}}
	isolated.Skills, isolated.New = &isolating, func() *bmc.Driver { return (&driver{client: c, isolates: true}).serve() }
	return bmc.Descriptor{
		Interfaces: []bmc.Interface{flat, isolated},
		Validate:   cfg.Validate,
		Metrics:    memory.metrics,
		Start: func(h bmc.Host) (err error) {
			if c, err = newClient(cfg); err != nil {
				return err
			}
			h.OnStop("Neutron", func(context.Context) error { c.service.Close(); return nil })
			memory.start(h, c)
			return nil
		},
	}
}

func (d *driver) serve() *bmc.Driver {
	return &bmc.Driver{Steps: d, CheckFlow: d.checkFlow, BootServers: d.bootServers}
}
