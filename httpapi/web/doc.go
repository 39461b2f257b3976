// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package web holds the dashboard's files. The pages use only the public API.
//
// The sources are in src, the libraries in third_party, and the embedded result of "go run ./httpapi/web/bundle" in dist. File returns one
// file with its HTTP headers, and the API server sends it below /ui/. File is safe for concurrent use.
package web
