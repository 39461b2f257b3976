// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"time"

	"ferrite/node"
)

// BriefStep is how long a network driver tries a request about a VIF, or a clean-up, apart from the time that the switch takes. It is
// short, because a caller may wait and the node is locked.
const BriefStep = 30 * time.Second

// VIFFinder is the StepRunner of a network driver that passes VIFs on to Neutron.
type VIFFinder interface {
	// FindVIF reads a Neutron port that is to be attached to a node. It refuses, with a *node.Error, one that the caller may not use.
	FindVIF(ctx context.Context, n *node.Node, id string, by VIFCaller) (VIF, error)
}

// VIFCaller is who asks for a Neutron port.
type VIFCaller struct {
	Operator   bool   // its roles apply to the whole system, so it may use the ports of all projects
	Project    string // of any other caller
	Token      string // from Keystone; "" = it has none
	Privileged bool   // it has the role admin or service, as Nova does, and may use every port that Neutron shows to its token
}

// VIF says which of a node's ports can carry a Neutron port.
type VIF struct {
	ID       string
	Networks []string // physical networks; none = any
	Cabled   bool     // Neutron configures the switch, so it must be able to locate the node's port
}
