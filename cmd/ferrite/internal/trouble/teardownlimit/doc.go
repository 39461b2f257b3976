// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package teardownlimit is the command "ferrite teardown-limit", which shows and lifts the hourly limit on tearing down machines in use.
package teardownlimit
