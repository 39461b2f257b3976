// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sim implements "ferrite sim", which runs simulated BMCs and agents.
package sim
