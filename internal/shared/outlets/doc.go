// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package outlets finds the nodes of driver programs that name one outlet in different ways (S15).
//
// A PDU shows no identity, so only the addresses can tell. A missing port may be any port, a system may be a list of
// outlets, and 03 is 3. The user of an Index guards it against concurrent changes.
package outlets
