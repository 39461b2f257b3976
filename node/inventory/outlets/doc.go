// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package outlets finds the nodes of driver programs that name one outlet in different ways (S15).
//
// A PDU shows no identity, so only the addresses can tell. A missing port may be any port, and 03 is 3. Any other
// system is compared whole, unless its program has said that commas separate outlets. The user of an Index guards it
// against concurrent changes.
package outlets
