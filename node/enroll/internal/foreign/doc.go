// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package foreign translates the inventories of NetBox, Bifrost, TripleO, MAAS and Metal3 into the columns of package enroll.
//
// # Usage
//
// [Recognize] finds the [Format] of a file by the keys of its entries, and its Translate returns one [Machine] for each entry. The
// top-level keys of an entry are spelled as enroll.Key returns them, so MAAS's hostname is "name".
//
// # Concurrency
//
// All functions are pure.
//
// # Failure
//
// Values are checked later, like those of any file. A status that is not known to mean "free" counts as use. No message
// quotes a password.
package foreign
