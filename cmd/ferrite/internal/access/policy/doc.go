// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package policy implements "ferrite policy", which explains the access policy.
package policy
