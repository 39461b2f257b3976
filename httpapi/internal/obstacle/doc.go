// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package obstacle tells one caller of the API what stands in the way of a node's requests.
//
// Package gate decides what is an obstacle, and package node has the words. A Viewer leaves out what its caller may not learn (A2, A6).
// Stopping finds the protections that stop one request, and List gives all obstacles of a node with the requests that each one stops.
//
// The package does no IO and does not fail. A Viewer is for one request.
package obstacle
