// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package lockout decides when a login that a BMC has refused may be tried again, so that Ferrite never locks an account.
//
// It has no clock and no state. Each driver's engine keeps the refusals of its logins, and decides which of them count against one
// another (A6).
package lockout
