// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package apitoken keeps the records of API tokens in the log, one setting record for each token. It knows no request and no user:
// package auth decides what a token may do.
//
// A Registry is safe for concurrent use. It reads the local replica, so a caller that needs the present confirms that first (R1).
//
// # Design
//
// A token is a record, so that it can be revoked alone (A7, A8). Its secret is random, so a plain SHA-256 is safe to store, and needs no
// key that could rotate. It notes the cluster's ID, the last recovery and the last doubt, so no restore has to rewrite tokens to hold them.
// With Keystone there are no tokens, because Ferrite cannot look up a creator's present roles there.
package apitoken
