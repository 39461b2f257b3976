// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package secrets implements "ferrite secrets", which rotates the cluster key.
package secrets
