// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"net/http"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// volumeConnectors and volumeTargets belong to nodes, whose owners change them.
var (
	volumeConnectors = volume("connectors", wire.VolumeConnectors, inventory.VolumeConnectorRules, func(x *inventory.VolumeConnector) string { return x.NodeUUID })
	volumeTargets    = guardVolumes(volume("targets", wire.VolumeTargets, inventory.VolumeTargetRules, func(x *inventory.VolumeTarget) string { return x.NodeUUID }))
)

func volume[T any](name string, table *wire.Table[T], rules *inventory.Resource[T], owner func(*T) string) *resource[T] {
	return &resource[T]{
		path: "volume/" + name, envelope: name, param: "{uuid}", rulePrefix: "volume", since: 32, old: gonePlain, oldReads: gonePlain, detailSince: 32,
		table: table, rules: rules, send: belonging(owner),
		args: []string{"node"},
		keep: func(r *request, l *listing[T]) error {
			ident, ok := r.arg("node")
			if !ok {
				return nil
			}
			_, err := placed(r, l, owner, "node", ident)
			return err
		},
	}
}

// guardVolumes checks the volume that a target names, once the caller has passed the policy.
func guardVolumes(k *resource[inventory.VolumeTarget]) *resource[inventory.VolumeTarget] {
	send := k.send
	k.send = func(r *request, old *inventory.VolumeTarget, m node.Msg) (_ *inventory.VolumeTarget, err error) {
		if !r.attachesVolumes() {
			return send(r, old, m)
		}
		switch change := m.(type) {
		case inventory.Create[inventory.VolumeTarget]:
			err = r.nameVolume(r.lookupNode(change.New.NodeUUID), change.New)
		case inventory.Update[inventory.VolumeTarget]:
			if want := change.Want; want.VolumeID != old.VolumeID || want.NodeUUID != old.NodeUUID {
				change.Changed = append(change.Changed, "project")
				m, err = change, r.nameVolume(r.lookupNode(want.NodeUUID), want)
			}
		}
		if err != nil {
			return nil, err
		}
		return send(r, old, m)
	}
	return k
}

// attachesVolumes reports whether any storage driver attaches volumes with the conductors' own account.
func (r *request) attachesVolumes() bool {
	for _, k := range r.s.cfg.Hardware.Drivers() {
		if k.Volumes {
			return true
		}
	}
	return false
}

// nameVolume lets a project name only its own volumes. The target records the project, because the volume may change hands, or the node
// its storage interface, before it is attached. Nova has checked its user's access, and is known by the role "service".
// n is the target's node; nil = it is gone.
func (r *request) nameVolume(n *node.Node, t *inventory.VolumeTarget) error {
	if t.Project = ""; r.who.System || r.who.Service {
		return nil
	}
	t.Project = r.who.Project
	if n == nil {
		return refuse(node.NotFound, "Node %s could not be found.", t.NodeUUID)
	}
	ctx, cancel := context.WithTimeout(context.Background(), r.s.cfg.CommandWait)
	defer cancel()
	return r.s.cfg.Hardware.CheckVolume(ctx, n, t.VolumeID, t.Project)
}

func volumeRoutes() []route {
	links := openapi.OK("Link to volume connectors and targets", openapi.Object("links!", "array[2]", "connectors!", "array[2]", "targets!", "array[2]"))
	return slices.Concat([]route{{
		method: get, path: "/volume", since: 32, old: gonePlain, rule: policy.Must("volume:get"), handle: showVolumes, local: true,
		doc: links,
	}, {
		method: get, path: "/nodes/{node}/volume", since: 32, rule: policy.Must("volume:get"), handle: withNode(showNodeVolumes),
		doc: links,
	}}, volumeConnectors.routes(), volumeTargets.routes(), ofNode(volumeConnectors, 32), ofNode(volumeTargets, 32))
}

func showVolumes(r *request) error { return r.volumes("volume") }

func showNodeVolumes(r *request, n *node.Node) error {
	return r.volumes("nodes/" + n.UUID + "/volume")
}

// volumes returns links to the connectors and targets below a path.
func (r *request) volumes(path string) error {
	if err := r.allow(); err != nil {
		return err
	}
	b := append(r.buffer(), '{')
	for i, x := range []struct{ key, below string }{{"links", "/"}, {"connectors", "/connectors"}, {"targets", "/targets"}} {
		if i > 0 {
			b = append(b, ',')
		}
		b = wire.AppendString(append(append(append(b, '"'), x.key...), `":[{"href":`...), r.base+"/v1/"+path+x.below)
		b = wire.AppendString(append(b, `,"rel":"self"},{"href":`...), r.base+"/"+path+x.below)
		b = append(b, `,"rel":"bookmark"}]`...)
	}
	r.json(http.StatusOK, append(b, '}'))
	return nil
}
