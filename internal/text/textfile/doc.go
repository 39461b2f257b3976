// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package textfile reads the files that users write for Ferrite, as their editors save them.
//
// # Usage
//
//	text, err := textfile.Read("cluster.key")         // UTF-8, or UTF-16 that begins with a byte-order mark
//	text, err := textfile.ReadUTF8("ferrite.yaml")    // and every letter is what was typed, or the line is named
//	pair, err := textfile.KeyPair("c.pem", "k.pem")   // for crypto/tls
//	roots, err := textfile.Roots("ca.pem")
//	users, remarks, err := textfile.ReadUsers("htpasswd")
//
// # Concurrency
//
// Functions only; nothing is shared.
//
// # Failure
//
// An error names the file, the line where there is one, and what to do. Skipped lines of an otherwise valid file are returned as remarks
// for the caller to report: nothing is skipped silently.
package textfile
