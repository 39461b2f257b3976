// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package textfile reads the files that users write for Ferrite, as their editors save them.
//
// # Usage
//
//	text, err := textfile.Read("cluster.key")         // without a byte-order mark, UTF-16 as UTF-8
//	text, err := textfile.ReadUTF8("ferrite.yaml")    // and every letter is what was typed, or the line is named
//	pair, err := textfile.KeyPair("c.pem", "k.pem")   // for crypto/tls, with the cause if they do not fit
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
