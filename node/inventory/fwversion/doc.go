// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fwversion compares the versions of firmware, which follow no standard: "2.10.1", "3.4a", "U30 v2.54 (04/2022)", "U8E122J".
// Libraries for semantic versions refuse most of them. Where an order would be a guess, the result is [Incomparable].
//
// Nothing here allocates, because a selector compares every node of a fleet.
package fwversion
