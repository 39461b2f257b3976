// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
)

// notesKey is the key of the notes in driver_internal_info.
const notesKey = "cinder_attachments"

// notes record what may exist in Cinder for a node. They are committed before the first write, and outlive changes to the node's
// instance_uuid, connectors and targets, so that everything can be detached as it was attached.
type notes struct {
	Server     string          `json:"server"`     // to which the volumes are attached
	Connectors []connector     `json:"connectors"` // for which they were connected, the current one last
	Volumes    map[string]note `json:"volumes"`    // by ID
}

type note struct {
	Project   string `json:"project"`            // that the volume belonged to at first
	Connected bool   `json:"connected,omitzero"` // we may have reserved it, and opened connections
	Pending   bool   `json:"pending,omitzero"`   // it has yet to be connected and attached
}

// connector tells Cinder how a machine reaches storage.
type connector struct {
	Host      string   `json:"host"`
	Initiator string   `json:"initiator,omitempty"`
	IP        string   `json:"ip,omitempty"`
	WWPNs     []string `json:"wwpns,omitempty"`
	WWNNs     []string `json:"wwnns,omitempty"`
	Multipath bool     `json:"multipath,omitzero"`
}

// connectorOf builds the same connector as Ironic, which may have made the attachment.
func connectorOf(n *node.Node, all []*inventory.VolumeConnector) connector {
	c := connector{Host: n.UUID, Multipath: len(all) > 1}
	for _, x := range all {
		switch {
		case x.Type == "iqn" && c.Initiator == "":
			c.Initiator = x.ConnectorID
		case x.Type == "ip" && c.IP == "":
			c.IP = x.ConnectorID
		case x.Type == "wwpn":
			c.WWPNs = append(c.WWPNs, x.ConnectorID)
		case x.Type == "wwnn":
			c.WWNNs = append(c.WWNNs, x.ConnectorID)
		}
	}
	return c
}

func (c connector) usable() bool { return c.Initiator != "" || len(c.WWPNs) > 0 }

func (c connector) equal(other connector) bool { return reflect.DeepEqual(c, other) }

func notesOf(n *node.Node) notes {
	x := notes{Volumes: map[string]note{}}
	if text, err := json.Marshal(n.DriverInternalInfo[notesKey]); err == nil {
		_ = json.Unmarshal(text, &x) // only stored writes them
	}
	return x
}

// stored returns the notes as a JSON value; nil = there is nothing to remember.
func (x notes) stored() (value any) {
	if text, err := json.Marshal(x); err == nil && len(x.Volumes) > 0 {
		_ = json.Unmarshal(text, &value) // it was just written
	}
	return value
}

// current reports whether the volumes were last connected for this connector.
func (x notes) current(c connector) bool {
	return len(x.Connectors) > 0 && x.Connectors[len(x.Connectors)-1].equal(c)
}

// settled reports whether all targets were attached as they are recorded now.
func (x notes) settled(n *node.Node, r inventory.Records) bool {
	return len(r.Targets) == 0 || x.current(connectorOf(n, r.Connectors)) && !slices.ContainsFunc(r.Targets, func(t *inventory.VolumeTarget) bool {
		v, known := x.Volumes[volumeID(t)]
		return !known || v.Pending || lacksData(t)
	})
}

func (x notes) ids() []string { return slices.Sorted(maps.Keys(x.Volumes)) }

func volumeID(t *inventory.VolumeTarget) string { return strings.ToLower(t.VolumeID) }

// instances returns the IDs under which volumes have been attached to the node.
func (w *work) instances() []string {
	former, _ := w.n.DriverInternalInfo[node.VolumesInstance].(string)
	return []string{w.notes.Server, w.n.InstanceUUID, former, w.n.UUID}
}

// servers returns those whose attachments are still this machine's.
func (w *work) servers() []string { return slices.DeleteFunc(w.instances(), w.elsewhere) }

// elsewhere reports whether another node has an instance now. After a failed undeploy, Nova may build the same server there.
func (w *work) elsewhere(instance string) bool {
	at := w.nodeOf(instance)
	return at != "" && at != w.n.UUID
}

// describeVolumes answers the rules. As in Ironic, an instance with an image does not boot from a volume.
func describeVolumes(n *node.Node, r inventory.Records) node.Volumes {
	x := notesOf(n)
	v := node.Volumes{Used: len(r.Targets)+len(x.Volumes) > 0, Settled: x.settled(n, r)}
	if source := n.InstanceInfo["image_source"]; source == nil || source == "" {
		for _, t := range r.Targets {
			if t.BootIndex == 0 && (t.VolumeType == node.VolumeISCSI || t.VolumeType == node.VolumeFibreChannel) {
				v.Root = t.VolumeType
			}
		}
	}
	return v
}
