// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package apitoken keeps the records of API tokens in the log, one setting record for each token. It knows no request and no user:
// package auth decides what a token may do.
//
// A Registry is safe for concurrent use. It reads the local replica, so a caller that needs the present confirms that first (R1).
package apitoken
