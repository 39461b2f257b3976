// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package registrytest is a small OCI registry for tests, without a dependency on the client.
//
// # Usage
//
//	reg := registrytest.New("user:password")          // "" = open to all
//	server := httptest.NewServer(reg)
//	manifest := reg.Disk("9", data)                    // oci://HOST/ANY/NAME:9
//	reg.Index("all", registrytest.Entry(manifest, "amd64", "raw"))
//
// # Concurrency
//
// A Registry may be changed while it serves.
//
// # Failure
//
// It answers 401 to another login, and 404 for what it lacks.
package registrytest
