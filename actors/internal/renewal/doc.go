// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package renewal gives nodes their turns to renew their DHCP options, at a rate that Neutron can bear.
//
// # Usage
//
//	renewal.Run(ctx, due, renew)
//
// # Concurrency
//
// Run calls renew for at most four nodes at once, and for five in a second on average.
//
// # Failure
//
// A node that is still due after its turn gets another, after a pause that grows to five minutes. Nothing is stored.
package renewal
