// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"slices"

	"ferrite/node"
)

// family is an action of an object with its payload and the statuses that it knows (spec notifications.json, events).
type family struct {
	object, action string
	payload        *payload
	statuses       []node.Status
}

var (
	usual = []node.Status{node.Start, node.End, node.Failure}
	every = []node.Status{node.Start, node.End, node.Success, node.Failure}
	done  = []node.Status{node.Success}
)

// resources are the things that cause notifications when they are created, updated and deleted. A new one is a row here and a payload.
var resources = map[string]*payload{
	"port": portCRUD, "portgroup": portgroupCRUD, "volumeconnector": connectorCRUD, "volumetarget": targetCRUD,
	"chassis": chassisCRUD, "allocation": allocationCRUD, "deploytemplate": deployTemplateCRUD, "runbook": runbookCRUD,
	"inspectionrule": inspectionRuleCRUD,
}

// families lists every notification that we send of nodes.
var families = []family{
	{"node", "create", nodeCRUD, usual},
	{"node", "update", nodeCRUD, usual},
	{"node", "delete", nodeCRUD, usual},
	{"node", "maintenance_set", nodePlain, usual},
	{"node", "console_set", nodePlain, usual},
	{"node", "console_restore", nodePlain, usual},
	{"node", "console_stop", nodePlain, usual},
	{"node", "power_set", nodeSetPower, usual},
	{"node", "power_state_corrected", nodeCorrectedPower, done},
	{"node", "provision_set", nodeSetProvision, every},
}

// eventKey finds an event by the fields of a notice.
type eventKey struct {
	object, action string
	status         node.Status
}

type event struct {
	eventType string
	payload   *payload
}

var events = func() map[eventKey]event {
	m := make(map[eventKey]event)
	all := slices.Clone(families)
	for object, p := range resources {
		all = append(all, family{object, "create", p, usual}, family{object, "update", p, usual}, family{object, "delete", p, usual})
	}
	for _, f := range all {
		for _, s := range f.statuses {
			m[eventKey{f.object, f.action, s}] = event{"baremetal." + f.object + "." + f.action + "." + string(s), f.payload}
		}
	}
	return m
}()
