// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bmc is the command "ferrite bmc", which talks to one BMC without a conductor.
package bmc
