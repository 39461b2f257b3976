// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package clusterversion lists the versions of a cluster, and the features that need them (L1, ADR 68).
//
// The log holds one version. It only rises, and only when every member knows the new one. From then on older members are kept out, so
// the code of a feature never has to consider them.
//
// # Usage
//
//	if err := store.Versions.Require(ctx, feature); err != nil {
//		return err // a request gets this refusal
//	}
//	if store.ClusterVersion().Has(feature) {
//		// an automatic rule; until then it behaves as in the release before
//	}
//
// # Concurrency and failure
//
// The package holds only values, and nothing in it fails.
package clusterversion
