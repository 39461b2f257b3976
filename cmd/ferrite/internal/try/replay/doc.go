// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package replay serves a recorded machine over Redfish and IPMI.
//
// A request gets its recorded answers in turn, and then the same from the start, so each repetition of a check meets the same machine.
// What was not recorded does not exist, and nothing can be changed. The IPMI sessions are those of package sim. Redfish accepts any login.
package replay
