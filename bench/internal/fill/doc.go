// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fill gives a conductor's seeded nodes what real nodes have, for the benches.
//
// # Usage
//
//	err := fill.Nodes(ctx, c, fill.Order{Names: names, First: 0, Drive: 200_000, Deploy: true})
//
// Ports, inventory and BIOS settings are one commit to the store, as an inspection writes them. The instance and the config drive go
// through the API. [InUse] is many times faster, because it writes a finished fleet to the store.
//
// # Concurrency
//
// Several nodes are filled at a time. Nothing else may change them meanwhile.
//
// # Failure
//
// The first error ends the work and names its node. A deployment that fails or takes over five minutes is an error.
package fill
