// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/node"
)

// VolumeConnector is an address by which a node reaches storage: an initiator's name, a MAC address, a port of a fibre channel adapter
// (spec api-endpoints.md, volume). The node's owner writes it (S2).
type VolumeConnector struct {
	UUID        string
	NodeUUID    string         `patch:"node_uuid"`
	Type        string         `patch:"type"`         // iqn, ip, mac, wwnn, wwpn, portid or what a storage interface knows
	ConnectorID string         `patch:"connector_id"` // unique within its type
	Extra       map[string]any `patch:"extra"`
	CreatedAt   time.Time
	UpdatedAt   time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// VolumeTarget is a volume that a node is given, and boots from if its index is 0. The node's owner writes it (S2).
type VolumeTarget struct {
	UUID       string
	NodeUUID   string         `patch:"node_uuid"`
	VolumeType string         `patch:"volume_type"` // "iscsi", "fibre_channel"
	VolumeID   string         `patch:"volume_id"`
	BootIndex  int            `patch:"boot_index"` // unique on its node
	Properties map[string]any `patch:"properties"` // how it is reached and logged in to
	Extra      map[string]any `patch:"extra"`
	// Project has named the volume, and must own it when it is attached; "" = the caller may use any volume. The API does not show it.
	Project   string `json:",omitzero" patch:"project"`
	CreatedAt time.Time
	UpdatedAt time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// VolumeConnectorRules are the rules for volume connectors.
var VolumeConnectorRules = resource(Resource[VolumeConnector]{
	Object: "volumeconnector", Title: "Volume connector",
	Head: func(x *VolumeConnector) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Unique: func(x *VolumeConnector) []string {
		return []string{"connector/" + slashless.Replace(x.Type) + "/" + x.ConnectorID}
	},
	Taken: map[string]string{"connector": "A volume connector with type %s and connector ID %s already exists."},
	Allow: func(at Around, old, next *VolumeConnector) error {
		return unplugged(at.Node, "volume connector", old == nil, next == nil)
	},
})

// VolumeTargetRules are the rules for volume targets.
var VolumeTargetRules = resource(Resource[VolumeTarget]{
	Object: "volumetarget", Title: "Volume target",
	Head: func(x *VolumeTarget) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Unique: func(x *VolumeTarget) []string {
		return []string{"bootindex/" + strconv.Itoa(x.BootIndex) + "/" + x.NodeUUID}
	},
	Taken: map[string]string{"bootindex": "A volume target with boot index %s for the same node (%s) already exists."},
	Allow: func(at Around, old, next *VolumeTarget) error {
		return unplugged(at.Node, "volume target", old == nil, next == nil)
	},
})

// slashless escapes slashes, so that the two parts of a key stay distinct.
var slashless = strings.NewReplacer("%", "%25", "/", "%2F")

// gone are the states in which a node's volumes may be deleted in any power state.
var gone = []node.State{node.Enroll, node.Manageable, node.AdoptFailed}

// unplugged refuses to change or delete a volume record that a running machine may be using. Creating one is always allowed.
func unplugged(n *node.Node, what string, made, deleted bool) error {
	if made {
		return nil
	}
	if err := locked(n); err != nil {
		return err
	}
	if n.PowerState == node.PowerOff || deleted && slices.Contains(gone, n.ProvisionState) {
		return nil
	}
	action := what + " update"
	if deleted {
		action = what + " deletion"
	}
	state := cmp.Or(string(n.PowerState), "unknown power")
	return no(node.Invalid, "The requested action %q can not be performed on node %q while it is in state %q: wanted %q.", action, n.UUID, state, node.PowerOff)
}
