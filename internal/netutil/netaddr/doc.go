// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package netaddr finds the host and the subnet of an address. It resolves no names, and its functions are pure.
package netaddr
