// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package export writes nodes as a CSV file that package enroll reads back, or as an inventory for Ansible.
//
// # Usage
//
// Add each node to a [Sheet] or an [Inventory], as the API shows it and with numbers as json.Number, then call Write. [Omitted] removes
// the secrets of a node before it is added, and [NewPort] those of a port.
//
// # Concurrency
//
// Nothing is shared.
//
// # Failure
//
// Nothing is written before all nodes are there, so an interrupted list does not look complete. Users' text never becomes a formula, a
// template or a terminal's escape sequence.
//
//racelist:sequential
package export
