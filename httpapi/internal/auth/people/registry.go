// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package people

import (
	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/persistence/fact"
)

// Registry reads and changes the records.
type Registry struct {
	persons fact.Many[Record]
	blocks  fact.One[blockList]
	rules   fact.One[digests]
	lineage func() apitoken.Lineage
	late    lateSignIns
}

// NewRegistry returns the registry in a store. It reads nothing yet.
func NewRegistry(store apitoken.Store, lineage func() apitoken.Lineage) *Registry {
	return &Registry{
		persons: fact.Many[Record]{Store: store, Row: fact.Persons, MaxBytes: maxRecordBytes},
		blocks:  fact.One[blockList]{Store: store, Key: fact.Blocks.Key(), MaxBytes: maxBlocksBytes},
		rules:   fact.One[digests]{Store: store, Key: fact.SignInRules.Key(), MaxBytes: maxRulesBytes},
		lineage: lineage,
	}
}
