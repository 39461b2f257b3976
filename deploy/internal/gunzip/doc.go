// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package gunzip reads gzip files as the gzip program does: through all members, and without what follows the last one.
//
// Tape and block tools pad a file with zeros, and vendors append signatures. Each member has its own checksum, and a file that ends inside
// a member is an error.
package gunzip
