// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package people keeps what the log knows of the company sign-in: one setting record for each person, one with the blocks, and one with
// the digest of each conductor's rules. It knows no request and no credential: package auth decides what a person may do.
//
// A Registry is safe for concurrent use. It reads the local replica, so a caller that needs the present confirms that first (R1).
//
// # Design
//
// If each credential had its own copy of a person's groups, a demoted admin could create tokens from an older session. So the newest
// sign-in counts for all (A9, A10), and group names are in backups. Claims about the manner of a sign-in stay in the session, or a later
// second factor would raise a session that had none. An issuer's access token is judged by its own claims, because programs must not cause
// commits.
//
// Blocks have their own record, because they outlive a person's and apply to programs too. The rules stay a file, so that they can be
// changed without a quorum. After a restore or doubt a new sign-in is enough, because somebody must bring the machines back after a power
// cut.
package people
