// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import "ferrite/node"

// firmwareVersions shows the versions in a node's summary by component. It is no field of a node, because its ETag does not cover it (P7).
var firmwareVersions = &Field[node.Node]{Name: "firmware_versions", Append: appendVersions}

func appendVersions(b []byte, _ *View, n *node.Node) []byte {
	s := n.Summary()
	if len(s.Firmware) == 0 {
		return append(b, "null"...)
	}
	separator := byte('{')
	for _, f := range s.Firmware {
		b = AppendString(append(AppendString(append(b, separator), f.Component), ':'), f.Version)
		separator = ','
	}
	return append(b, '}')
}
