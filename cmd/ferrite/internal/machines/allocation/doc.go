// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package allocation is "ferrite allocation": it reserves nodes by resource class and traits, and frees them.
package allocation
