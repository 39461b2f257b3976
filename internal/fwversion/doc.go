// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fwversion orders the versions of firmware, which follow no standard: "2.10.1", "3.4a", "U30 v2.54 (04/2022)", "IVE164L-2.80".
// Libraries for semantic versions refuse most of them. Nothing here allocates, because a selector compares every node of a fleet.
package fwversion
