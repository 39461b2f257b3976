// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package join gives new conductors their keys and settings: as files for the first hosts, and in exchange for a token later.
//
// # Usage
//
//	err := join.Plan{Hosts: hosts, User: "admin"}.Write("ferrite-cluster") // a new cluster
//	httpapi.Config{Joins: &join.Sponsor{...}}                             // a member
//	omitted, err := join.Newcomer{URL: url, Token: token, ...}.Join(ctx)  // a new host
//
// A token identifies the API's certificate, and works only while its creator may create one (A4). The newcomer keeps its copies
// in joined/ in its data folder, and its own settings override them. inherit.go lists the settings that are not copied.
//
// # Concurrency
//
// A Sponsor is safe for concurrent use. The log decides which of two requests gets a token (A4).
//
// # Failure
//
// Folders appear whole or not at all, and never replace another. A refused request leaves the token valid. If the answer is lost,
// the token is spent and the operator creates another. No error contains a token or a key.
package join
