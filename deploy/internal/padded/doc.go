// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package padded reads gzip and bzip2 files that have other bytes after their last member, as the programs gzip and bzip2 do.
//
// Tape and block tools pad a file with zeros, and vendors append signatures. Unlike those programs, the package refuses a tail that may
// be a member with a damaged beginning, because the content would be cut short without an error.
package padded
