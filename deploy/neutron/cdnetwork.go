// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"context"

	"ferrite/node"
)

// noteCDNetwork keeps the node's record of the addresses for its agent's CD up to date, after a part that has succeeded.
func (j *job) noteCDNetwork(ctx context.Context, part string) error {
	var value any
	switch part {
	case partRamdisk:
		doc, err := j.cdNetwork(ctx)
		if err != nil {
			return err
		}
		value = j.node.NewCDNetwork(doc)
	case partLeave, partStay, partRelease:
	default:
		return nil
	}
	if value != nil || j.node.DriverInternalInfo[node.CDNetworkKey] != nil {
		j.learned = cmp.Or(j.learned, &node.Learned{})
		j.learned.Internal = node.With(j.learned.Internal, node.CDNetworkKey, value)
	}
	return nil
}

// cdNetwork describes the ports in which the agent is about to run; nil = its CD gets nothing from Neutron. As in Ironic, an agent gets no
// bond, which its ramdisk may be unable to make.
func (j *job) cdNetwork(ctx context.Context) (map[string]any, error) {
	if !j.node.NeedsCDNetwork() {
		return nil, nil
	}
	own := map[string]string{}
	for id, places := range j.noted {
		own[places[0].port] = id
	}
	var all []connection
	for _, card := range j.records.Ports {
		id := own[card.UUID]
		if j.usesVIFs(flows[j.node.ProvisionState]) {
			id = tenantVIF(card.InternalInfo)
		}
		if id != "" {
			all = append(all, connection{port: id, address: card.Address})
		}
	}
	return j.describe(ctx, all)
}
