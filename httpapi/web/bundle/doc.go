// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Command bundle builds httpapi/web/dist from httpapi/web/src and httpapi/web/third_party with esbuild. Run it from the root of the repository:
//
//	go run ./httpapi/web/bundle
//
// Each HTML file in httpapi/web/src is a page. Its one script element names the entry point, and is replaced by links to the built script
// and style sheet. The output depends only on the sources, so a test can compare it with the committed files.
package main
