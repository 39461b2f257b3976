// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package leases finds the IPv4 address of a network card in the lease file of dnsmasq or Kea.
//
// # Usage
//
// [Read] returns a [Table], whose [Table.Address] takes MAC addresses as [ParseMAC] spells them.
//
// # Concurrency
//
// A table is only read. The DHCP server may write its files meanwhile.
//
// # Failure
//
// A line that is no lease refuses a file of dnsmasq, unless the server may still be writing it. In a file of Kea it is skipped, as Kea
// does, but a second header refuses the file. No error quotes a file, which may be a sheet of passwords.
//
//racelist:sequential
package leases
