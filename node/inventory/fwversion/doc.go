// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fwversion compares the versions of firmware, which follow no standard: "2.10.1", "3.4a", "U30 v2.54 (04/2022)", "U8E122J".
// Libraries for semantic versions refuse most of them. Where an order would be a guess, the result is [Incomparable].
//
// Nothing here allocates, because a selector compares every node of a fleet.
//
// # Examples
//
// The name and the date in "U30 v2.60 (08/11/2022)" count only if the other version has them too. Dell's 24.40.10.00 equals 24.40.1000.
// U8E122J is below U8E124A, because both have the same form. 2.14.0-dev cannot be compared with 2.14.0, nor C240M5.4.2.2b with 4.2,
// because its number begins within the name of a board.
package fwversion
