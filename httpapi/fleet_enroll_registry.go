// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"strings"

	"github.com/google/uuid"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/router"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// registry is a request as an ops.Registry.
type registry struct{ r *request }

// part is a resource that a machine brings with it.
type part interface {
	checkNew(r *request, body map[string]any) error
	add(r *request, body map[string]any) error
	include(r *request, m *inventory.CreateMachine, body map[string]any) error
	remove(r *request, ident string) error
}

var partKinds = map[intake.Collection]part{
	intake.Ports: ports, intake.Portgroups: groups, intake.Allocations: allocations,
	intake.Connectors: volumeConnectors, intake.Targets: volumeTargets,
}

func (g registry) Rule(q intake.Request) *policy.Rule {
	found, _ := g.r.s.router.Find(router.Segments(strings.TrimPrefix(q.Path, "/v1")), nil)
	return found.Route(q.Method).rule
}

func (g registry) Check(to intake.Collection, body map[string]any) error {
	return partKinds[to].checkNew(g.r, body)
}

func (g registry) Add(to intake.Collection, body map[string]any) error {
	return partKinds[to].add(g.r, body)
}

func (g registry) Remove(from intake.Collection, id string) error {
	return partKinds[from].remove(g.r, id)
}

func (g registry) Include(m *inventory.CreateMachine, to intake.Collection, body map[string]any) error {
	return partKinds[to].include(g.r, m, body)
}

func (g registry) GuardVolume(n *node.Node, t *inventory.VolumeTarget) error {
	if !g.r.attachesVolumes() {
		return nil
	}
	return g.r.nameVolume(n, t)
}

func (g registry) TakeTold() []any {
	told, _ := g.r.ctx.UserValue(auditKey{}).([]any)
	g.r.ctx.RemoveUserValue(auditKey{})
	return told
}

func (g registry) Audit(l ops.Line) {
	if l.Err != nil {
		l.Status, _ = g.r.statusOf(l.Err)
	}
	g.r.auditChange(l)
}

// checkNew makes those checks of a new resource that do not need its node.
func (k *resource[T]) checkNew(r *request, body map[string]any) error {
	x, err := k.decode(r, body)
	port, isPort := any(x).(*inventory.Port)
	if err != nil || !isPort {
		return err
	}

	m := inventory.Create[inventory.Port]{New: port}
	if err := cmp.Or(wire.CheckNewPort(body, port), wire.CheckLink(port, r.minor()), r.guardMAC(port, m), r.guardSwitchPort(port, m)); err != nil {
		return err
	}
	if _, taken := r.s.cfg.Store.Holder("mac/" + port.Address); taken {
		return refuse(node.Exists, "A port with MAC address %s already exists.", port.Address)
	}
	return nil
}

func (k *resource[T]) include(r *request, m *inventory.CreateMachine, body map[string]any) error {
	x, err := k.decode(r, body)
	if err != nil {
		return err
	}
	if id := k.rules.Head(x).UUID; *id == "" {
		*id = uuid.NewString()
	}

	switch x := any(x).(type) {
	case *inventory.Portgroup:
		m.Groups = append(m.Groups, x)
	case *inventory.Port:
		x.PortgroupUUID = strings.ToLower(x.PortgroupUUID)
		m.Ports = append(m.Ports, x)
	case *inventory.VolumeConnector:
		m.Connectors = append(m.Connectors, x)
	case *inventory.VolumeTarget:
		m.Targets = append(m.Targets, x)
	default:
		return refuse(node.Internal, "A node cannot be created together with its %s.", k.path)
	}
	return nil
}

func (k *resource[T]) add(r *request, body map[string]any) error {
	_, err := k.insert(r, body)
	return err
}
