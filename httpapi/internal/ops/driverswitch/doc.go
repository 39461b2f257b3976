// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package driverswitch completes a PATCH that gives a node another driver for the same BMC, such as Redfish in place of IPMI.
//
// It adds the interfaces, the address and the login that the new driver needs. Clients cannot do that, because they never see a
// password. It only completes a patch that would otherwise be refused, and it does no IO.
package driverswitch
