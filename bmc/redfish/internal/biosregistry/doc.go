// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package biosregistry describes BIOS settings, and checks and converts new values, by the BMC's attribute registry.
//
// A registry that is missing or cannot be read is no error: the current values then give the types, and the BMC checks the rest.
package biosregistry
