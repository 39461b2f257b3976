// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package raid reads a machine's RAID controllers, places logical disks on their drives, and says whether a change has taken effect.
//
// It changes nothing: the driver turns a plan into steps.
package raid
