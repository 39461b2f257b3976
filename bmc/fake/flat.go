// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"ferrite/bmc"
	"ferrite/node"
)

// FlatSkills is what Flat can do.
var FlatSkills = node.Skills{Kinds: []string{"network"}, VIFs: true}

// Flat is the driver of network interface "flat": machines stay in the network that they are in. VIF attachments are stored in the
// port records; Neutron is not called.
func Flat() *bmc.Driver { return &bmc.Driver{Skills: &FlatSkills} }
