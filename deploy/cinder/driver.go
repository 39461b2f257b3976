// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"context"
	"fmt"
	"net/http"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Config holds the settings of section [cinder].
type Config struct {
	Account openstack.Account `section:"cinder"`
}

// The driver's parts. Plans store these names.
const (
	partNote    = "note the volumes"
	partConnect = "connect the volumes"
	partAttach  = "attach the volumes"
	partTargets = "note the targets"
	partRelease = "detach the volumes"
	partCleanUp = "detach after the failure"
)

var skills = func() *node.Skills {
	k := &node.Skills{Kinds: []string{"storage"}, Volumes: true}
	for _, at := range []string{node.BeforeRamdisk, node.BeforeInstance, node.BeforePowerOn} {
		for _, step := range []string{partNote, partConnect, partAttach} {
			k.Parts = append(k.Parts, node.HookPart{At: at, Interface: "storage", Step: step})
		}
	}
	k.Parts = append(k.Parts, node.HookPart{At: node.TearDown, Interface: "storage", Step: partTargets},
		node.HookPart{At: node.TearDown, Interface: "storage", Step: partRelease},
		node.HookPart{At: node.AfterFailure, Interface: "storage", Step: partCleanUp})
	return k
}()

// Describe declares the interface. Without an account no driver serves it. servesBoot reports whether the conductors answer iPXE.
func Describe(cfg *Config, servesBoot func() bool) bmc.Descriptor {
	if !cfg.Account.Enabled() {
		return bmc.Descriptor{Interfaces: []bmc.Interface{{Name: "cinder"}}}
	}
	d := &driver{}
	return bmc.Descriptor{
		Interfaces: []bmc.Interface{{Name: "cinder", Skills: skills, New: d.contract}},
		Validate:   func() error { return cfg.Account.Validate(openstack.Volume) },
		Start: func(h bmc.Host) (err error) {
			d.servesBoot = servesBoot()
			if d.service, err = openstack.New(openstack.Volume, cfg.Account); err == nil {
				h.OnStop("Cinder", func(context.Context) error { d.service.Close(); return nil })
			}
			return err
		},
	}
}

type driver struct {
	service    *openstack.Service
	servesBoot bool
}

func (d *driver) contract() *bmc.Driver {
	return &bmc.Driver{Steps: d, CheckFlow: d.checkFlow, Volumes: describeVolumes, CheckVolume: d.checkAccess}
}

// work is one run of a part.
type work struct {
	api
	n       *node.Node
	records inventory.Records
	notes   notes
	edits   inventory.Edits
	nodeOf  func(instance string) string

	flow    context.Context // it outlives the part's deadline, for taking unfinished work back
	undoing bool            // that is under way
}

// RunStep runs one of the driver's parts.
func (d *driver) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	w := &work{api: api{d.service, c.Permit}, n: c.Node, records: c.Records, notes: notesOf(c.Node), nodeOf: c.NodeOf, flow: ctx}
	part := map[string]func(context.Context) error{
		partNote: w.note, partConnect: w.connect, partAttach: w.attach,
		partTargets: w.noteTargets, partRelease: w.tearDown, partCleanUp: w.cleanUp,
	}[c.Step.Step]
	ctx, cancel := d.service.Deadline(ctx)
	defer cancel()
	erases := c.Node.ProvisionState == node.Cleaning || c.Node.InstallerMayRun()
	switch {
	case part == nil:
		return bmc.StepResult{}, &node.Error{Op: "RunStep", Node: c.Node.UUID, Kind: node.Unsupported, Text: "node does not support this step: storage." + c.Step.Step}
	case erases && c.Step.Step == partNote:
		return bmc.StepResult{}, w.checkDetached(ctx)
	case erases || c.Node.ProvisionState == node.Inspecting: // these agents and installers would erase or list the volumes of an instance
		return bmc.StepResult{}, nil
	}
	if err := part(ctx); err != nil {
		return bmc.StepResult{}, err
	}
	internal := map[string]any{notesKey: w.notes.stored()}
	switch {
	case c.Step.Step == partRelease:
		internal[node.VolumesDeployed], internal[node.VolumesInstance] = nil, nil
	case c.Node.ProvisionState == node.Deploying && len(w.notes.Volumes) > 0:
		internal[node.VolumesDeployed] = true
	}
	return bmc.StepResult{Learned: &node.Learned{Internal: internal}, Edits: &w.edits}, nil
}

// checkAccess refuses a volume that is not a project's own. It answers alike for a foreign and a missing one (A2).
func (d *driver) checkAccess(ctx context.Context, id, project string) error {
	var v volume
	var err error
	if isVolumeID(id) {
		v, err = api{service: d.service}.get(ctx, id)
	}
	switch {
	case err != nil && openstack.Status(err) != http.StatusNotFound:
		return &node.Error{Op: "CheckVolume", Kind: node.Unavailable, Text: fmt.Sprintf("Access to the volume could not be checked: %v. Try again.", err)}
	case v.Project == "" || v.Project != project:
		return &node.Error{Op: "CheckVolume", Kind: node.Invalid, Text: fmt.Sprintf("Project %s has no volume %.100q: wanted an ID from openstack volume list.", project, id)}
	}
	return nil
}
