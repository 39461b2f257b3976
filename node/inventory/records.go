// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"reflect"
	"time"

	"ferrite/node"
)

// Records are a node's resources that network and storage drivers work on, each kind in order of creation. They are read-only.
type Records struct {
	Ports      []*Port
	Groups     []*Portgroup
	Connectors []*VolumeConnector
	Targets    []*VolumeTarget
}

// Edits are a step's changes to its node's Records, by UUID. An edit of a record that is gone, or is another node's, is dropped.
type Edits struct {
	Internal      map[string]map[string]any // of ports and port groups: keys of internal_info to set; a nil value deletes its key
	Properties    map[string]map[string]any // of volume targets: they replace the old ones
	DeleteTargets []string
}

// SetInternal sets a key in the internal_info of a port or port group; nil deletes it.
func (e *Edits) SetInternal(uuid, key string, value any) {
	if e.Internal == nil {
		e.Internal = map[string]map[string]any{}
	}
	if e.Internal[uuid] == nil {
		e.Internal[uuid] = map[string]any{}
	}
	e.Internal[uuid][key] = value
}

// Apply returns an edited copy of a *Port, *Portgroup or *VolumeTarget with its unique keys; nil = the edits leave it as it is.
func (e *Edits) Apply(record any, now time.Time) (next any, unique []string) {
	switch old := record.(type) {
	case *Port:
		x := *old
		if x.InternalInfo = merged(x.InternalInfo, e.Internal[x.UUID]); !sameObject(x.InternalInfo, old.InternalInfo) {
			x.UpdatedAt = now
			return &x, PortRules.Unique(&x)
		}
	case *Portgroup:
		x := *old
		if x.InternalInfo = merged(x.InternalInfo, e.Internal[x.UUID]); !sameObject(x.InternalInfo, old.InternalInfo) {
			x.UpdatedAt = now
			return &x, PortgroupRules.Unique(&x)
		}
	case *VolumeTarget:
		if properties, given := e.Properties[old.UUID]; given && !reflect.DeepEqual(properties, old.Properties) {
			x := *old
			x.Properties, x.UpdatedAt = properties, now
			return &x, VolumeTargetRules.Unique(&x)
		}
	}
	return nil, nil
}

func merged(info, changes map[string]any) map[string]any {
	for key, value := range changes {
		if value == nil {
			info = node.Without(info, key)
		} else {
			info = node.With(info, key, value)
		}
	}
	return info
}
