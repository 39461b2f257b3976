// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package verdict decides whose data is right when the digests of the log's members differ (L9). It is pure.
//
// Running digests only raise a suspicion (Suspect). Judge decides by what the members have read from their disks at one revision, so a
// mistake in keeping the running digest cannot make anyone discard data.
package verdict
