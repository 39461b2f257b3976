// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bench implements "ferrite bench": the flags of the benchmarks, and the saving and comparing of their results.
package bench
