// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bmccheck finds out what Ferrite can do with one BMC. It runs the real drivers without a conductor, behind package readonly.
//
// Run asks over Redfish and IPMI at the same time, one request at a time each. A failure is a finding and no error. Each file in
// testdata/recordings is a test: its replay must give the report that it holds.
package bmccheck
