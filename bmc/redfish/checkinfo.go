// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"ferrite/bmc/redfish/engine"
	"ferrite/node"
)

// checkInfo applies the rules of driver_info that hold on every conductor. A CA file is looked for only where it is used.
func checkInfo(n *node.Node) error {
	anywhere := *n
	anywhere.DriverInfo = node.With(n.DriverInfo, "redfish_verify_ca", true)
	_, err := (&Client{cfg: Config{AuthType: engine.AuthAuto}}).target(&anywhere)
	return err
}
