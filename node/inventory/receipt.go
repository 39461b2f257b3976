// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"time"

	"ferrite/node"
)

// Receipt is a stored node.Receipt. It is a resource so that the store seals its content (L3): the digest of a request
// would let a reader of the disk test guesses of the passwords in it.
type Receipt struct {
	UUID    string // its ID, which is a digest
	Account string
	Sealed  map[string]any // the content, under one secret key

	CreatedAt, UpdatedAt time.Time
	Rev, Created         node.Rev // filled by the store
}

// ReceiptRules are empty: no request changes a Receipt.
var ReceiptRules = resource(Resource[Receipt]{
	Object: "receipt", Title: "Receipt",
	Head: func(x *Receipt) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
})
