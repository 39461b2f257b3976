// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package web holds the dashboard's files. The pages use only the public API.
//
// The sources are in src, the libraries in third_party, and the embedded result of "go run ./httpapi/web/bundle" in dist. File returns one
// file with its HTTP headers, and the API server sends it below /ui/. File is safe for concurrent use.
//
// # Design
//
// The dashboard must filter and draw 50,000 live nodes, also without a GPU, and its first page may take 150 KB. So it reads the fleet once,
// follows one watch, and writes the map into an ImageData. With pages from the server, every keystroke would be a request, and it would use
// little of a library for grids, routes or plots.
package web
