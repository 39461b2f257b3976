// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"io"

	"ferrite/node"
)

// Screen is a machine's graphical console.
type Screen interface {
	// ServeScreen speaks RFB (RFC 6143) to one authenticated viewer until the connection ends, and closes it. current returns the
	// node's latest record. With readOnly, the viewer's input is dropped.
	ServeScreen(viewer io.ReadWriteCloser, current func() *node.Node, readOnly bool) error
}
