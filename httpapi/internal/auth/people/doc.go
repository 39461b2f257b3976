// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package people keeps what the log knows of the company sign-in: one setting record for each person, one with the blocks, and one with
// the digest of each conductor's rules. It knows no request and no credential: package auth decides what a person may do.
//
// A Registry is safe for concurrent use. It reads the local replica, so a caller that needs the present confirms that first (R1).
package people
