// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package hostnames finds the addresses of BMCs that are given by name, for all protocols.
//
// A Resolver is safe for concurrent use. A name keeps its last addresses until DNS says that it has none or others.
package hostnames
