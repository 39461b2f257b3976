// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package httprange asks for a part of a file without relying on the server's support for ranges.
//
// A server without that support should send the whole file, but some refuse the request. [Do] makes those look like the former, so its
// callers must expect status 200. It keeps no state, and sends at most two requests.
package httprange
