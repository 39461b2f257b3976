// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package harm corrupts files for tests. After any damage, the code under test must either start with the original data or refuse and name
// the location.
//
//	for _, h := range harm.All {
//		what := harm.Do(t, path, h, rng)
//		...
//	}
package harm
