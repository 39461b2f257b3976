// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package operation carries out effects on a BMC: every command under a permit (S9, S10), every operation within one deadline, and
// nothing twice that must happen once (S12). It knows no actor. Its methods block, and return an outcome for the rules; finished false
// means that a shutdown or another owner came first, so that there is nothing to report.
package operation
