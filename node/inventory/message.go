// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"reflect"

	"ferrite/node"
)

// Requests about ports as conductors send them to the owner of the port's node: Create, Update and Delete under names that conductors of all
// versions know. Replies: *Port for create and update, nil for delete.
type (
	// CreatePort is a Create.
	CreatePort struct{ Port *Port }
	// UpdatePort is an Update.
	UpdatePort struct {
		Want    *Port
		Changed []string
	}
	// DeletePort is a Delete.
	DeletePort struct{ UUID string }
)

// MsgName names the message.
func (CreatePort) MsgName() string { return "CreatePort" }

// MsgName names the message.
func (UpdatePort) MsgName() string { return "UpdatePort" }

// MsgName names the message.
func (DeletePort) MsgName() string { return "DeletePort" }

// Belongs is a request about a resource that belongs to a node: the node's owner carries it out (S2).
type Belongs interface {
	node.Msg
	// Change returns the type-erased request. Its target may depend on at.
	Change(at Around) (Change, error)
}

// Change returns the type-erased request.
func (m CreatePort) Change(Around) (Change, error) {
	return PortRules.Change(Create[Port]{m.Port}), nil
}

// Change returns the type-erased request.
func (m UpdatePort) Change(Around) (Change, error) { return PortRules.Change(Update[Port](m)), nil }

// Change returns the type-erased request.
func (m DeletePort) Change(Around) (Change, error) { return PortRules.Change(Delete[Port](m)), nil }

// Change returns the type-erased request.
func (m Create[T]) Change(Around) (Change, error) { return rulesOf[T]().Change(m), nil }

// Change returns the type-erased request.
func (m Update[T]) Change(Around) (Change, error) { return rulesOf[T]().Change(m), nil }

// Change returns the type-erased request.
func (m Delete[T]) Change(Around) (Change, error) { return rulesOf[T]().Change(m), nil }

func rulesOf[T any]() *Resource[T] { return rules[reflect.TypeFor[T]()].(*Resource[T]) }

// Handling says how the request is handled: no running operation can depend on a new port.
func (m CreatePort) Handling() node.Handling { return Create[Port]{}.Handling() }

// Handling says how the request is handled: no running operation can depend on a new resource.
func (m Create[T]) Handling() node.Handling {
	return node.Handling{Free: true, Told: []any{"action", m.MsgName()}}
}

// ToOwner is a Create, Update or Delete as conductors send it.
func ToOwner(m node.Msg) node.Msg {
	switch m := m.(type) {
	case Create[Port]:
		return CreatePort{m.New}
	case Update[Port]:
		return UpdatePort(m)
	case Delete[Port]:
		return DeletePort(m)
	default:
		return m
	}
}

// Travelling returns the request and reply types that conductors exchange about nodes' resources. Each kind that belongs to a node has a
// row here.
func Travelling() (requests []node.Msg, things []any) {
	return []node.Msg{
		CreateMachine{},
		CreatePort{},
		UpdatePort{},
		DeletePort{},
		Create[Portgroup]{},
		Update[Portgroup]{},
		Delete[Portgroup]{},
		Create[VolumeConnector]{},
		Update[VolumeConnector]{},
		Delete[VolumeConnector]{},
		Create[VolumeTarget]{},
		Update[VolumeTarget]{},
		Delete[VolumeTarget]{},
		AttachVIF{},
		DetachVIF{},
		AttachNeutronVIF{},
		DetachNeutronVIF{},
	}, []any{Port{}, Portgroup{}, VolumeConnector{}, VolumeTarget{}, TooBig{}}
}
