// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package stream defines what travels between a serial console and its viewers: events, commands and recorded output.
//
// The hubs, the API and the client share these types. A [Filter] makes a machine's output safe for a terminal, and [Lines] turns it
// into plain text. The package does no IO.
package stream
