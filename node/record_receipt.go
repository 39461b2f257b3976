// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Receipt proves that a request with an idempotency key was carried out or refused. The commit of the request stores it,
// on the condition that no other request has stored one with its ID meanwhile (R6). It is immutable.
type Receipt struct {
	ID      string // a digest of the caller and the key
	Account string // the project or user against whose share of all receipts it counts
	Content string // what the API needs to recognize and answer a repeat

	Replaces Rev `json:",omitzero"` // the refusal that the request has found under its key; 0 = none
}
