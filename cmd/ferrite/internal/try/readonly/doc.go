// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package readonly is the filter below the drivers that lets only reading requests reach a BMC, with their login and logout (B1).
//
// It judges the request itself, and trusts neither the driver's description of it nor the BMC's links. Its functions fit the field
// Intercept of the two engines, and may be called from any goroutine. A request that it stops is not sent, and ends with an error.
package readonly
