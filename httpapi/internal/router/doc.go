// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package router finds the route for a request's method and path in a tree of path segments.
//
// A pattern's segment in braces is a variable, and a literal segment takes precedence over it. The package does not know what a route is.
// A Tree may be read from any number of goroutines after its last Add, and a lookup allocates nothing if params has room.
package router
