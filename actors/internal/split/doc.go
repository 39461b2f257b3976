// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package split spreads the writes of a node's ports, port groups and volume records over several log entries, when they do not fit into the
// entry of the node.
//
// Its function is pure. The caller commits the entries in order and stops at the first that fails. The node is then unchanged, and some of
// its resources are changed: repeating the request does the rest.
package split
