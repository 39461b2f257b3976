// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package hostaddr converts between the addresses, bond and VLAN of an installed machine and OpenStack's network_data.
//
// # Usage
//
// [Parse] checks what a user wrote, and [Config.NetworkData] makes the document that cloud-init reads from a config drive. [Addresses]
// lists the static addresses of any such document, and [Read] recovers the Config of one that this package made. [Cards.Parse] also
// checks a bond against the machine's ports, port groups and inventory.
//
// # Concurrency
//
// All functions are pure.
//
// # Failure
//
// Parse names the value that it refuses. The readers skip what they do not understand.
package hostaddr
