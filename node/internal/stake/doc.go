// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package stake decides whose machine or data an act would reach. It compares what a BMC or an agent shows with the records of all
// nodes, and not only with that of the node which acts.
//
// # Concurrency
//
// All functions are pure.
//
// # Failure
//
// Nothing fails here. A fact that is missing proves nothing, and leads to the row Unconfirmed.
package stake
