// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package readonly is the filter below the drivers that lets only reading requests reach a BMC, with their login and logout (B1).
//
// It judges the request itself, and trusts neither the driver's description of it nor the BMC's links. Its functions fit the field
// Intercept of the two engines, and may be called from any goroutine. A request that it stops is not sent, and ends with an error.
//
// # Design
//
// An owner will try Ferrite only if the first step cannot harm a machine. Permits would rest on each caller marking its request correctly,
// and a proxy would have its own sessions, so that the check would not try ours. A new reading IPMI command needs a line in this filter.
package readonly
